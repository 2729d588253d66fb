using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>
/// Follows the orderly stop of a daemon. It is an operator's act and no failure: its boot is disarmed, and so are the
/// boots that it leaves without quorum. They are armed again when the daemons are back.
/// </summary>
internal static class DaemonStops
{
    // A stopping daemon repeats its request until it may exit, and leaves the membership a few seconds later.
    private static readonly TimeSpan RequestLifetime = TimeSpan.FromSeconds(10);

    /// <summary>Remembers a stop that the log cannot show, because its node has no open session.</summary>
    public static Observations WithRequest(Observations seen, StopDaemon request, TimeSpan now) =>
        request.Session is null ? seen with { StopRequests = seen.StopRequests.SetItem(request.Node, now) } : seen;

    /// <summary>The entry that a stopping daemon still needs; null if there is none.</summary>
    public static StopDaemon? Proposal(ClusterState projected, StopDaemon request, Observations seen)
    {
        var others = LeftWithoutQuorum(projected, request.Node, seen).Where(node => !node.MayBeStopped)
            .Select(node => node.Admitted!.Value).ToImmutableSortedSet();
        var isUnlogged = request.Session is { } session && projected.IsOpen(session)
            && !projected.Nodes[session.Node].IsStopped;
        return isUnlogged || !others.IsEmpty ? request with { Others = others } : null;
    }

    /// <summary>Why the daemon may not exit yet, as a phrase; null if it may.</summary>
    public static string? WaitsFor(ClusterState committed, StopDaemon request, Observations seen)
    {
        var awaited = LeftWithoutQuorum(committed, request.Node, seen);
        if (request.Session is { } session)
        {
            if (!committed.IsOpen(session) || committed.Nodes[session.Node] is not { IsStopped: true } own)
                return "its stop is not committed";
            if (UnderWay(committed, session.Node) is [_, ..] guests)
                return $"{string.Join(", ", guests)} is being started or moved";
            awaited = awaited.Append(own);
        }

        var armed = awaited.Where(node => !HasFollowed(node, seen)).Select(node => node.Name).ToList();
        return armed.Count == 0 ? null : $"the guests on {string.Join(", ", armed)} still depend on leases";
    }

    /// <summary>The guests that would stay down or paused if the node's daemon exited now.</summary>
    public static List<ResourceId> UnderWay(ClusterState state, NodeName node) =>
    [
        .. from guest in state.Resources.Values
           where guest.Migration is { } migration
               ? migration.Source.Node == node || migration.Target.Node == node
               : guest.Owner?.Node == node && guest.Actual is ActualState.Starting or ActualState.Relocating
           select guest.Id,
    ];

    /// <summary>Whether a boot must keep running without a lease, although the cluster is armed.</summary>
    public static bool StaysDisarmed(ClusterState state, NodeRecord node, Observations seen) =>
        node.IsStopped || (node.MayBeStopped && !KeepsQuorum(state, seen, without: null));

    /// <summary>Whether the node's daemon has stopped in an orderly way, or is presumed to have.</summary>
    public static bool IsAway(NodeRecord node, Observations? seen) =>
        node.IsOnline && (node.IsStopped || (node.MayBeStopped && seen?.Members.Contains(node.Name) == false));

    /// <summary>Whether its daemon is away, and its host shows signs of life.</summary>
    public static bool RunsWithoutDaemon(NodeRecord node, Observations seen) =>
        IsAway(node, seen) && seen.LifeSigns.GetValueOrDefault(node.Name).IsAlive;

    public static IEnumerable<Problem> Problems(ClusterState state, Observations? seen)
    {
        foreach (var node in state.Nodes.Values.Where(node => IsAway(node, seen)))
        {
            yield return new(ProblemKinds.DaemonStopped, node.Name.Value, Describe(state, node))
            {
                Remedy = new("systemctl start akkaha", $"on {node.Name}"),
            };
            var isSilent = seen is not null && seen.LifeSigns.TryGetValue(node.Name, out var signs) && !signs.IsAlive;
            if (!isSilent || GuestsOn(state, node) is not { Length: > 0 } guests)
                continue;
            var text = $"{node.Name} does not answer at its address, and no fence device reads it as off. "
                + $"If it is down, {guests} will start elsewhere only after a new boot or a confirmation, "
                + "because its daemon was stopped";
            yield return new(ProblemKinds.StoppedHostSilent, node.Name.Value, text)
            {
                Remedy = new(Confirmation(node.Name), "only after verifying that it is powered off"),
            };
        }
    }

    /// <summary>The alert for a committed stop.</summary>
    public static string Announce(ClusterState after, StopDaemon stop)
    {
        var own = stop.Session is null
            ? $"the daemon on {stop.Node} is stopped"
            : Describe(after, after.Nodes[stop.Node]);
        return stop.Others.IsEmpty
            ? own
            : $"{own}. That costs quorum: the guests on {string.Join(", ", stop.Others.Select(boot => boot.Node))} "
                + "keep running, unprotected, until enough daemons are back";
    }

    private static string Describe(ClusterState state, NodeRecord node)
    {
        var what = $"the daemon on {node.Name} {(node.IsStopped ? "is stopped" : "has not returned since a stop")}";
        return GuestsOn(state, node) is { Length: > 0 } guests
            ? $"{what}, so nothing protects {guests}. After a power cut, guests fail over only if a fence device "
                + $"reads {node.Name} as off, or after: {Confirmation(node.Name)}"
            : what;
    }

    private static string Confirmation(NodeName node) => $"akkaha fence confirm {node} --i-know-it-is-off";

    private static string GuestsOn(ClusterState state, NodeRecord node) =>
        string.Join(", ", state.Resources.Values.Where(r => r.Owner?.Boot == node.Admitted).Select(r => r.Id));

    // The nodes that must be disarmed with the stopping one. Two kinds are left out: a restarting node has its longer
    // lease, and one that was armed at an index beyond a restored log would ignore the disarming.
    private static IEnumerable<NodeRecord> LeftWithoutQuorum(
        ClusterState state, NodeName stopping, Observations seen) =>
        KeepsQuorum(state, seen, stopping) ? [] :
        from node in state.Nodes.Values
        where node is { IsOnline: true, Terms.IsRestarting: false } && node.Name != stopping
            && seen.Reached.Contains(node.Name) && !(seen.ReportOf(node)?.ArmedAt > state.AppliedIndex + 1)
        select node;

    private static bool KeepsQuorum(ClusterState state, Observations seen, NodeName? without)
    {
        return state.Configuration?.IsMajority(seen.Reached.Where(node => node != without && !IsGoing(node))) == true;

        bool IsGoing(NodeName node) =>
            (state.Nodes.GetValueOrDefault(node) is { IsOnline: true } host
                && (host.IsStopped || host.Terms.IsRestarting))
            || (seen.StopRequests.TryGetValue(node, out var at) && seen.Now - at < RequestLifetime);
    }

    // A session that is leaving runs nothing, and refuses to go lease-free.
    private static bool HasFollowed(NodeRecord node, Observations seen) =>
        node.MayBeStopped && seen.ReportOf(node) is { } report
        && (report.IsLeaving || report.LeaseFreeSince >= node.LeaseFreeSince);
}
