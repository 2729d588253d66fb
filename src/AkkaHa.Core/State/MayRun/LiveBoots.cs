using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>The boots that are not proven dead: made once for the same nodes, so that thousands of resources which wait for them share one set.</summary>
internal static class LiveBoots
{
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<NodeName, NodeRecord>, ImmutableSortedSet<Boot>> _known = [];
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<NodeName, NodeRecord>, ImmutableSortedSet<Boot>> _online = [];

    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<NodeName, NodeRecord>, ImmutableSortedSet<Boot>> _taking = [];
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<NodeName, NodeRecord>, ImmutableSortedSet<Boot>> _silent = [];

    /// <summary>Those that may run a guest which HA did not watch.</summary>
    public static ImmutableSortedSet<Boot> Of(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _known.GetValue(nodes, static all => Find(all, node => node.Condition != NodeCondition.Offline || node.HostMayBeOn));

    /// <summary>Those of them that can be asked.</summary>
    public static ImmutableSortedSet<Boot> Online(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _online.GetValue(nodes, static all => Find(all, node => node.IsOnline));

    /// <summary>Those of them that somebody can have moved a running guest to: also a host whose daemon is stopped, and none that was lost.</summary>
    public static ImmutableSortedSet<Boot> TakingIn(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _taking.GetValue(nodes, static all => Find(all, node => node.TakesMovedGuests && (node.IsOnline || node is { HostMayBeOn: true, Proof.Kind: ProofKind.CleanLeave, Leaving: null, Power: null })));

    /// <summary>The hosts that may be on, and whose daemons answer nobody. Not one that time has proven dead: it was reset, and nothing but a person would end the wait for it.</summary>
    public static ImmutableSortedSet<Boot> Silent(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _silent.GetValue(nodes, static all => Find(all, node => node.HostMayBeOn && (node.IsOnAgain || node.Proof!.Kind == ProofKind.CleanLeave)));

    /// <summary>Those of a resource's <see cref="ResourceRecord.AwaitedHosts"/> that may be on and answer nobody.</summary>
    public static IEnumerable<Boot> Awaited(ImmutableSortedDictionary<NodeName, NodeRecord> nodes, ResourceRecord resource) =>
        resource.AwaitedHosts.Where(boot => nodes.GetValueOrDefault(boot.Node) is { } node && node.Admitted == boot && (node.Condition == NodeCondition.Lost || node.HostMayBeOn));

    private static ImmutableSortedSet<Boot> Find(ImmutableSortedDictionary<NodeName, NodeRecord> nodes, Func<NodeRecord, bool> isMeant) =>
        [.. from node in nodes.Values where node.Admitted is not null && isMeant(node) select node.Admitted!.Value];
}
