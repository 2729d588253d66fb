using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Node;

/// <summary>
/// Whether other nodes still need this node's vote while its daemon is stopping. Guests depend on leases that a
/// majority renews, so a voter that leaves no majority behind would stop healthy guests on other nodes, unless those
/// hold restart leases too.
/// </summary>
/// <param name="Dependents">The nodes with guests whose leases could no longer be renewed.</param>
/// <param name="MayGoAtOnce">
/// False if other stopping nodes may still need the vote for their restart leases, or if the remaining majority depends
/// on an arbiter.
/// </param>
internal sealed record Departure(ImmutableSortedSet<NodeName> Dependents, bool MayGoAtOnce)
{
    /// <summary>No node needs the vote.</summary>
    public static Departure Free { get; } = new([], MayGoAtOnce: true);

    /// <summary>
    /// Whether a disarmed node with a watchdog would lose its majority. Its guests need none, but its daemon may be
    /// stopped next, and then needs one for its restart lease.
    /// </summary>
    public bool MayBeNeeded { get; init; }

    /// <summary>
    /// Decides from the log. If several voters stop at once, each may rely only on those whose stop is logged after
    /// its own. So two never leave because each expects the other to stay, and never wait for each other.
    /// </summary>
    /// <param name="committed">The committed state, including this node's stop if that is to be logged.</param>
    /// <param name="members">The reachable members, including this node.</param>
    /// <param name="self">This node.</param>
    public static Departure Of(ClusterState committed, ImmutableSortedSet<NodeName> members, NodeName self)
    {
        if (committed.Configuration is not { } votes || votes.VoterOn(self) is null || !votes.IsMajority(members))
            return Free;
        if (!committed.IsArmed && !committed.Nodes.Values.Any(HasWatchdog))
            return Free;
        var own = StoppingSince(committed, self) ?? long.MaxValue;
        var staying = members.Where(node => node != self && !(StoppingSince(committed, node) < own)).ToList();
        // An arbiter's departure is not logged, and it may have just decided to leave.
        if (votes.IsMajority(staying))
            return Free with { MayGoAtOnce = votes.IsMajority(staying.Where(committed.Nodes.ContainsKey)) };
        var hosts = committed.Resources.Values.SelectMany(resource => resource.MayRun).ToHashSet();
        var others = committed.Nodes.Values.Where(
            node => node.Name != self && node is { Condition: NodeCondition.Online, Admitted: { } boot }
                && hosts.Contains(boot) && (DependsOnLease(node) || HasWatchdog(node))).ToList();
        return new Departure(
            [.. others.Where(node => DependsOnLease(node) && !node.Terms.IsRestarting).Select(node => node.Name)],
            !others.Exists(node => node.Terms.IsRestarting && members.Contains(node.Name)))
        {
            MayBeNeeded = others.Exists(node => !DependsOnLease(node)
                && node is { MayBeStopped: false, Terms.IsRestarting: false } && members.Contains(node.Name)),
        };

        bool DependsOnLease(NodeRecord node) =>
            committed.IsArmed && node is { LeaseFreeSince: null, Freeze: not { KeepsGuests: true } };

        static bool HasWatchdog(NodeRecord node) => node.Terms.WatchdogTimeout > TimeSpan.Zero;
    }

    /// <summary>The log index that records a node's daemon as stopping or stopped; null if there is none.</summary>
    public static long? StoppingSince(ClusterState committed, NodeName name) => committed.Nodes.GetValueOrDefault(name) switch
    {
        { Condition: NodeCondition.Online, IsStopped: true } node => node.LeaseFreeSince,
        { Condition: NodeCondition.Online, Terms.IsRestarting: true } node => node.TermsIndex,
        { Condition: NodeCondition.Offline, Proof: { Kind: ProofKind.CleanLeave } proof } => proof.DenialIndex,
        _ => null,
    };
}
