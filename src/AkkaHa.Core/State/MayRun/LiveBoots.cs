using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// Sets of boots that are not proven dead. They are cached for each node table, so that thousands of waiting resources
/// share one set.
/// </summary>
internal static class LiveBoots
{
    private static readonly
        ConditionalWeakTable<ImmutableSortedDictionary<NodeName, NodeRecord>, ImmutableSortedSet<Boot>>
        _live = [], _migrationTargets = [], _silent = [];

    /// <summary>The boots that may run a guest that HA did not monitor.</summary>
    public static ImmutableSortedSet<Boot> Of(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _live.GetValue(
            nodes, static all => Find(all, node => node.Condition != NodeCondition.Offline || node.HostMayBeOn));

    /// <summary>
    /// The boots that can have received a manual migration. This includes a host whose daemon is stopped, but no lost
    /// node.
    /// </summary>
    public static ImmutableSortedSet<Boot> MigrationTargets(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _migrationTargets.GetValue(
            nodes, static all => Find(all, node => node.TakesMovedGuests && (node.IsOnline || IsDaemonStopped(node))));

    /// <summary>
    /// The hosts that may be on while their daemons do not answer. A host that time has proven dead is excluded: it was
    /// reset, and only an operator could end the wait for it.
    /// </summary>
    public static ImmutableSortedSet<Boot> Silent(ImmutableSortedDictionary<NodeName, NodeRecord> nodes) =>
        _silent.GetValue(nodes, static all => Find(
            all, node => node.HostMayBeOn && (node.IsOnAgain || node.Proof!.Kind == ProofKind.CleanLeave)));

    /// <summary>The <see cref="ResourceRecord.AwaitedHosts"/> that may be on and do not answer.</summary>
    public static IEnumerable<Boot> Awaited(
        ImmutableSortedDictionary<NodeName, NodeRecord> nodes, ResourceRecord resource) =>
        resource.AwaitedHosts.Where(boot => nodes.GetValueOrDefault(boot.Node) is { } node && node.Admitted == boot
            && (node.Condition == NodeCondition.Lost || node.HostMayBeOn));

    /// <summary>The admitted boots of the matching nodes. Not cached.</summary>
    public static ImmutableSortedSet<Boot> Find(
        ImmutableSortedDictionary<NodeName, NodeRecord> nodes, Func<NodeRecord, bool> predicate) =>
        [.. from node in nodes.Values where node.Admitted is not null && predicate(node) select node.Admitted!.Value];

    private static bool IsDaemonStopped(NodeRecord node) =>
        node is { HostMayBeOn: true, Proof.Kind: ProofKind.CleanLeave, Leaving: null, Power: null };
}
