using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Replays a failure on a copy of the state, and asks the start check about it.</summary>
internal sealed class WhatIf(ClusterState state, Observations seen)
{
    // About how long a proof by time or the grace of a dead daemon takes. The forecast assumes this delay, because a
    // late start has more blockers.
    private static readonly TimeSpan SlowFailover = TimeSpan.FromMinutes(1);

    private readonly bool _areAllHostsHeard = seen.Hosts.Addressable.Except(state.Roster.Removed)
        .Union(state.Nodes.Keys)
        .All(name => state.Nodes.GetValueOrDefault(name) is { IsOnline: true } node && seen.ReportOf(node) is not null);

    private readonly HashSet<ResourceId> _withFindings =
    [
        .. from report in seen.Reports.Values
           from guest in report.Guests.Values
           where guest.DiskWriter is not null || guest.Overlay is not null
           select guest.Id,
    ];

    /// <summary>The blockers that would keep these guests down until an operator acts, or may do so.</summary>
    public Dictionary<ResourceId, StartBlocker> Blockers(
        ImmutableSortedSet<NodeName> failed, IEnumerable<ResourceRecord> guests)
    {
        var doubtful = guests.Where(MayBeBlocked).ToImmutableSortedDictionary(guest => guest.Id, guest => guest);
        if (doubtful.IsEmpty)
            return [];
        // Each replayed entry costs a pass over the guests, so the replay has only those that may be blocked.
        var (after, left) = After(state with { Resources = doubtful }, seen, failed);
        var check = new StartCheck(after, left);
        bool Lasts(StartBlocker blocker) => blocker.Host is not { } host
            ? blocker.Remedy is not null
            : !failed.Contains(host) && (blocker.Remedy is not null
                || (blocker.Kind == BlockerKind.NodeAbsent && after.Nodes[host].MayBeStopped));

        // An outlet that is on again makes a late start wait for its host, even if that never boots.
        bool MayLast(StartBlocker blocker) =>
            blocker is { Kind: BlockerKind.PowerUnknown, Host: { } host } && !failed.Contains(host);
        return (
            from guest in after.Resources.Values
            where guest.Actual is ActualState.Recovery or ActualState.Fence
            let all = check.BeforePlacement(guest).Concat(UnseenOverlays.BeforeStart(after, left, guest))
                .Concat(check.BeforeStart(guest)).ToList()
            let blocker = all.Find(Lasts) ?? all.Find(MayLast)
            where blocker is not null
            select (guest.Id, blocker)).ToDictionary();
    }

    /// <summary>The state and the observations once the nodes are lost and proven off.</summary>
    public static (ClusterState State, Observations Seen) After(
        ClusterState state, Observations seen, ImmutableSortedSet<NodeName> failed)
    {
        var left = seen with { Members = seen.Members.Except(failed), Reports = seen.Reports.RemoveRange(failed) };
        var armed = state with { DisarmedSince = null, Shutdown = null };
        return (WithAnswers(failed.Aggregate(armed, (next, name) => Fence(next, name, seen.Clock)), left), left);
    }

    // The end of a migration settles its copies, whichever node fails.
    private bool MayBeBlocked(ResourceRecord guest) => guest.Migration is null
        && (!_areAllHostsHeard || guest.Owner is null || !guest.Evidence.IsUndisputed
            || _withFindings.Contains(guest.Id));

    // The entries of a real failover, so that the forecast cannot differ from one.
    private static ClusterState Fence(ClusterState state, NodeName name, DateTimeOffset now)
    {
        if (state.Nodes.GetValueOrDefault(name) is not { Admitted: { } boot })
            return state;
        var since = now - SlowFailover;
        var loss = new LoseNode(boot, "planned failure") { At = since, Since = since, HoldsStrangers = true };
        var lost = Apply(state, loss);
        return lost.Nodes[name].ProvableIndex is { } denial
            ? Apply(lost, new ProveBoot(new Proof(boot, ProofKind.Device, "plan", denial)))
            : lost;
    }

    public static ClusterState Apply(ClusterState state, LogCommand command) =>
        ClusterStateMachine.Apply(state, new LogEntry(state.AppliedIndex + 1, Epoch.None, command)).State;

    // Members that are asked for a guest, and report no copy of it now, will answer that they have none.
    private static ClusterState WithAnswers(ClusterState state, Observations seen)
    {
        foreach (var guest in state.Resources.Values.Where(guest => !guest.Unheard.IsEmpty))
        {
            var answering = guest.Unheard.Where(boot => state.Nodes[boot.Node] is { IsOnline: true } node
                && seen.ReportOf(node) is { } report
                && report.Of(guest.Id) is not { IsReleased: false });
            state = state.With(answering.Aggregate(guest, (next, boot) => next.Evidence.Released(boot)));
        }

        return state;
    }
}
