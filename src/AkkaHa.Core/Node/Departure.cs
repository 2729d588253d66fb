using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Node;

/// <summary>
/// What a node's vote is still needed for when its daemon is stopped. Guests live by leases that a majority of the voters renews: one that goes and leaves no
/// majority behind ends healthy guests on other nodes, unless those hold leases for a restart as well.
/// </summary>
/// <param name="Dependents">The nodes with guests whose leases could be renewed no more.</param>
/// <param name="MayGoAtOnce">False where others that are being stopped may still need the vote to get their longer leases, or where it counts on an arbiter to stay.</param>
internal sealed record Departure(ImmutableSortedSet<NodeName> Dependents, bool MayGoAtOnce)
{
    /// <summary>Nobody needs it.</summary>
    public static Departure Free { get; } = new([], MayGoAtOnce: true);

    /// <summary>
    /// Whether a disarmed node with a watchdog would be left without a majority. Its guests need none. But its daemon may be stopped next, and then needs one for the lease of its restart.
    /// </summary>
    public bool MayBeNeeded { get; init; }

    /// <summary>
    /// Judges by the log. Of voters that are stopped at the same time each counts on those that the log names after itself, and not on those before it. So two
    /// never go because each takes the other one to stay, and never wait for each other.
    /// </summary>
    /// <param name="committed">The committed state; where the log is to tell that the node goes, a state that does.</param>
    /// <param name="members">The members that are heard, with the node itself.</param>
    /// <param name="self">The node.</param>
    public static Departure Of(ClusterState committed, ImmutableSortedSet<NodeName> members, NodeName self)
    {
        if (committed.Configuration is not { } votes || votes.VoterOn(self) is null || !votes.IsMajority(members))
            return Free;
        if (!committed.IsArmed && !committed.Nodes.Values.Any(HasWatchdog))
            return Free;
        var own = GoesSince(committed, self) ?? long.MaxValue;
        var staying = members.Where(node => node != self && !(GoesSince(committed, node) < own)).ToList();
        // The log does not tell that an arbiter goes, and it may have decided so a moment ago.
        if (votes.IsMajority(staying))
            return Free with { MayGoAtOnce = votes.IsMajority(staying.Where(committed.Nodes.ContainsKey)) };
        var hosts = committed.Resources.Values.SelectMany(resource => resource.MayRun).ToHashSet();
        var others = committed.Nodes.Values.Where(
            node => node.Name != self && node is { Condition: NodeCondition.Online, Admitted: { } boot } && hosts.Contains(boot) && (GoesByLease(node) || HasWatchdog(node))).ToList();
        return new Departure(
            [.. others.Where(node => GoesByLease(node) && !node.Terms.IsRestarting).Select(node => node.Name)],
            !others.Exists(node => node.Terms.IsRestarting && members.Contains(node.Name)))
        {
            MayBeNeeded = others.Exists(node => !GoesByLease(node) && !node.Terms.IsRestarting && members.Contains(node.Name)),
        };

        bool GoesByLease(NodeRecord node) =>
            committed.IsArmed && node is { LeaseFreeSince: null, Freeze: not { KeepsGuests: true } };

        static bool HasWatchdog(NodeRecord node) => node.Terms.WatchdogTimeout > TimeSpan.Zero;
    }

    /// <summary>The entry by which the log knows that a node's daemon is being stopped, or is away; null for one that stays.</summary>
    public static long? GoesSince(ClusterState committed, NodeName name) => committed.Nodes.GetValueOrDefault(name) switch
    {
        { Condition: NodeCondition.Online, Terms.IsRestarting: true } node => node.TermsIndex,
        { Condition: NodeCondition.Offline, Proof: { Kind: ProofKind.CleanLeave } proof } => proof.DenialIndex,
        _ => null,
    };
}
