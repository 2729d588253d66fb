using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>The nodes that ever had to be proven dead while resources were bound to them.</summary>
internal sealed class FencedNodes(SimulatedWorld world)
{
    private readonly SortedSet<NodeName> _names = [];

    public IReadOnlyCollection<NodeName> Names => _names;

    /// <summary>Called with every committed state.</summary>
    public void Update(ClusterState state)
    {
        foreach (var machine in world.Machines.Values)
        {
            // A node that was off from the start needs no proof, but its resources wait for it all the same.
            var isGone = state.Nodes.TryGetValue(machine.Name, out var node) ? HadToBeProven(node) : !machine.IsOn;
            if (isGone && !_names.Contains(machine.Name) && state.Resources.Values.Any(r => IsBoundTo(r, machine.Name)))
                _names.Add(machine.Name);
        }
    }

    // Excludes nodes that left on purpose or returned in time.
    private static bool HadToBeProven(NodeRecord node) => node is
    {
        Condition: NodeCondition.Offline,
        Leaving: null,
        Proof.Kind: ProofKind.Device or ProofKind.Bound or ProofKind.Operator,
    };

    /// <summary>
    /// Whether HA would recover the resource once the node is dead. That excludes resources that HA leaves alone or
    /// that were migrated away manually.
    /// </summary>
    private bool IsBoundTo(ResourceRecord resource, NodeName node) =>
        resource is { Removed: false, Actual: not ActualState.Error }
        && resource.Requested is RequestedState.Started or RequestedState.Stopped
        && (resource.Owner?.Node ?? resource.LastNode) == node
        && !world.RunningOn(resource.Id).Any(n => n != node);
}
