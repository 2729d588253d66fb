using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>Chooses the node for a guest that waits for one. The start still needs every proof.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Node">The node.</param>
/// <param name="Accepts">The obstacles there that an operator overrides, as text; empty if there are none.</param>
internal sealed record StartOnNode(ResourceId Id, NodeName Node, string Accepts) : LogCommand
{
    public string Summary => Accepts.Length == 0
        ? $"start {Id} on {Node}"
        : $"start {Id} on {Node}, accepting that {Accepts}";

    public static bool Waits(ResourceRecord guest) =>
        guest is { IsWanted: true, Actual: ActualState.Recovery, Owner: null };

    internal Applied Apply(ClusterState state) => ResourceTransitions.Change(state, Id, guest => Waits(guest)
        ? state.With(guest with { PreferredNode = Node, ForcedOn = Accepts.Length > 0 ? Node : null, FailedNodes = [] })
        : new Applied(state, $"{Id}: it does not wait for a node."));
}
