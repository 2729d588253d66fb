using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// Whether somebody may have started a guest by hand while it was away. Before each start, nodes that are online say whether it runs there. A host that answers nobody, because
/// its daemon is stopped, is waited for only where a person had the time.
/// </summary>
public static class HandStarts
{
    // HA takes seconds. A person who waits longer may start the guest by hand.
    private static readonly TimeSpan LateAfter = TimeSpan.FromSeconds(30);

    /// <summary>Whether a person had the time. Where the log does not tell when the guest went, or the clock was set back since, it may have been away for long.</summary>
    public static bool IsLate(ResourceRecord resource, DateTimeOffset now) =>
        resource is { Owner: null, AwaySince: null, UnseenSince: null } || IsLongAgo(resource.AwaySince, now) || IsLongAgo(resource.UnseenSince, now);

    /// <summary>Whether such hosts have to be asked before the guest is started.</summary>
    public static bool MustSeek(ClusterState state, ResourceId id, DateTimeOffset now) =>
        ((!LiveBoots.Silent(state.Nodes).IsEmpty && IsLate(state.Resources[id], now)) || LiveBoots.Awaited(state.Nodes, state.Resources[id]).Any())
        && ClusterStateMachine.Refusal(state, new SeekGuest(id)) is null;

    private static bool IsLongAgo(DateTimeOffset? since, DateTimeOffset now) => now - since >= LateAfter || now < since;
}
