using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>Compares the node reports with the log to find guests that run where they should not.</summary>
internal static class Copies
{
    /// <summary>
    /// The resources that more than one node reports as alive. A copy that waits for an incoming migration does not
    /// count, but a source at the switch-over does.
    /// </summary>
    public static ImmutableSortedSet<ResourceId> Twice(ClusterState state, Observations seen)
    {
        if (seen.Reports.Count < 2)
            return [];
        HashSet<ResourceId>? once = null;
        ImmutableSortedSet<ResourceId> twice = [];
        foreach (var (_, guest) in seen.OnlineReports(state).SelectMany(report => report.Guests))
        {
            if (state.Resources.ContainsKey(guest.Id) && IsAlive(guest) && !(once ??= []).Add(guest.Id))
                twice = twice.Add(guest.Id);
        }

        return twice;
    }

    /// <summary>The commands for confirmed duplicates and for unexpected guests.</summary>
    internal static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen)
    {
        foreach (var id in seen.Duplicated)
        {
            var alive = Alive(state, id, seen);
            if (IsSplit(state, id, alive, seen) && state.Resources[id] is var resource && !IsDeclared(resource, alive))
                yield return new DeclareSplit(id, alive) { EndsMigration = resource.Migration is not null };
        }

        foreach (var incident in OnOneNode(seen))
            yield return incident;
        if (seen.Unexpected.IsEmpty)
            yield break;
        var nodes = new NodeViews(state, seen);
        foreach (var id in seen.Unexpected)
        {
            if (state.Resources.TryGetValue(id, out var resource) && IsUnowned(resource)
                && ManualAdoptions(resource, nodes) is [var adoption])
                yield return adoption;
        }
    }

    /// <summary>One message for each second copy that was ordered to stop and has not.</summary>
    public static IEnumerable<string> Problems(ClusterState state, Observations seen) =>
        FindProblems(state, seen).Select(problem => problem.Text);

    internal static IEnumerable<Problem> FindProblems(ClusterState state, Observations seen) =>
        from resource in state.Resources.Values
        where resource.IsSplit
        from session in NonOwnerSessions(state, resource)
        let copy = seen.ReportOf(state.Nodes[session.Node])?.Of(resource.Id)
        where copy is not { IsReleased: true }
        let why = copy is { State: GuestState.StopFailed, Reason: { } reason } ? $" ({reason.TrimEnd('.')})" : ""
        let text = $"the second copy of {resource.Id} on {session.Node} has not stopped yet and may write to its "
            + $"disks{why}. If this persists, kill it manually, or power off the node: "
            + $"akkaha fence off {session.Node}"
        select new Problem(ProblemKinds.SecondCopy, $"{resource.Id}", text) { Node = session.Node };

    /// <summary>A disarmed cluster stops no copy, but still reports it: manual starts are likely then.</summary>
    internal static IEnumerable<RecordIncident> WhileDisarmed(ClusterState state, Observations seen) =>
        (from id in seen.Duplicated
         let alive = Alive(state, id, seen)
         where IsSplit(state, id, alive, seen)
         // No text is recorded twice, so the log index distinguishes this incident from an earlier disarming's.
         select RecordIncident.OfSecondCopy(id,
             $"split-brain: {id} ran on {string.Join(" and ", alive.Select(session => session.Node))} at once while the cluster was disarmed (by entry {state.DisarmedSince}), so HA ended neither copy. Both have written its disks: stop them, and check the disks."))
        .Take(ClusterState.MaxIncidents / 2).Concat(OnOneNode(seen));

    private static bool IsDeclared(ResourceRecord resource, ImmutableList<Session> alive) =>
        resource.IsSplit && alive.All(s => resource.Evidence.StateOf(s.Boot) == CopyState.Held);

    // A migration handles its own two copies, and aborts if there is a third. Once its source has reported that it runs
    // again, the third copy is a split brain.
    private static bool IsSplit(ClusterState state, ResourceId id, ImmutableList<Session> alive, Observations seen) =>
        alive.Count > 1 && (state.Resources[id].Migration is not { } migration
            || (migration.Phase == MigrationPhase.Aborting
                && alive.Contains(migration.Source) && alive.Exists(copy => !migration.Involves(copy.Boot))
                && seen.Reports[migration.Source.Node].Of(id) is { State: GuestState.Running } source
                && source.Token >= state.Resources[id].Token));

    // The state keeps a limited number of incidents. More would evict each other and be recorded again forever.
    private static IEnumerable<RecordIncident> OnOneNode(Observations seen) =>
        (from report in seen.Reports.Values
         from copy in report.SecondCopies
         select RecordIncident.OfSecondCopy(copy.Id, FormattableString.Invariant(
             $"split-brain: {copy.Id} ran twice on {report.Session.Node}; the copy that HA knows goes on, and the other one, the process {copy.ProcessId}, is killed unless the cluster is disarmed. Both have written its disks: stop {copy.Id}, and check them.")))
        .Take(ClusterState.MaxIncidents / 2);

    /// <summary>
    /// An adoption for each node that runs the resource without an order, after a manual start or migration. A single
    /// copy is adopted. If there are several, none is until the auditor has polled all nodes again.
    /// </summary>
    internal static IReadOnlyList<AdoptGuest> ManualAdoptions(ResourceRecord resource, NodeViews nodes)
    {
        List<AdoptGuest>? found = null;
        foreach (var view in nodes.Alive(resource.Id))
        {
            // A lower token marks a stale report only if the boot has an unanswered order, which keeps it in may-run.
            if (view is { Node: { IsOnline: true, Session: { } session } }
                && view.Report!.Of(resource.Id) is { State: GuestState.Running } guest
                && (guest.Token >= resource.Token || !resource.MayRun.Contains(session.Boot))
                && resource.MayStartOn(session.Boot))
                (found ??= []).Add(nodes.Adoption(resource, session, guest));
        }

        return found ?? (IReadOnlyList<AdoptGuest>)[];
    }

    /// <summary>The resources that run although HA has not started them. Such a manual start may be harmless.</summary>
    public static ImmutableSortedSet<ResourceId> Unexpected(ClusterState state, Observations seen) =>
        [.. from report in seen.OnlineReports(state)
            from guest in report.Guests.Values
            where guest.State == GuestState.Running
                && state.Resources.TryGetValue(guest.Id, out var resource) && IsUnowned(resource)
            select guest.Id];

    private static bool IsUnowned(ResourceRecord resource) => resource is
    {
        Owner: null,
        Removed: false,
        Actual: ActualState.Recovery or ActualState.Stopped,
        Requested: RequestedState.Started or RequestedState.Stopped,
    };

    /// <summary>Releases the next non-owner boot that has reported its copy gone; null if there is none.</summary>
    internal static LogCommand? Released(ClusterState state, ResourceRecord resource, Observations seen)
    {
        if (HasNoNonOwnerCopies(resource))
            return null;
        foreach (var session in NonOwnerSessions(state, resource))
        {
            var guest = seen.ReportOf(state.Nodes[session.Node])?.Of(resource.Id);
            if (guest is { IsReleased: true } && guest.Token >= resource.Token && resource.Token > Token.None)
            {
                return new ReleaseGuest(resource.Id, session, guest.Token, ReleaseCause.Stopped, guest.Reason)
                {
                    MayLiveOn = resource is { IsSplit: false, Owner: null, MayRun.Count: 1 },
                };
            }
        }

        return null;
    }

    /// <summary>
    /// The orders for the non-owner boots in may-run: stop the copy if the resource is split or the copy is an orphaned
    /// migration target, otherwise report whether there is one.
    /// </summary>
    internal static IEnumerable<Order> Orders(ClusterState state, ResourceRecord resource, NodeViews nodes)
    {
        List<Session> waiting = !resource.IsStartInDoubt ? [] :
            [.. from view in nodes.Alive(resource.Id)
                let report = view.Report!
                where report.Session.Boot != resource.Owner?.Boot && IsOrphanedTarget(resource, report)
                select report.Session];
        foreach (var session in waiting.Union(NonOwnerSessions(state, resource)))
        {
            yield return resource.IsSplit || waiting.Contains(session)
                ? new Order.Stop(session, resource.Id, resource.Token) { Within = TimeSpan.Zero }
                : new Order.Attest(session, resource.Id, resource.Token);
        }
    }

    /// <summary>
    /// Whether a copy on that node waits for a migration that a restored log lacks, so that nothing would resume or
    /// kill it. A target that HA ordered has an address until its daemon restarts; after that, the node's first report
    /// has listed it.
    /// </summary>
    internal static bool IsOrphanedTarget(ResourceRecord resource, NodeReport report) =>
        resource is { IsStartInDoubt: true, Migration: null }
        && report.Of(resource.Id) is { State: GuestState.Incoming } guest
        && (resource.Evidence.StateOf(report.Session.Boot), guest.Address) is (CopyState.Held, _)
            or (CopyState.Unheard, not null);

    // A fast path: this runs for thousands of resources, and is nearly always true.
    private static bool HasNoNonOwnerCopies(ResourceRecord resource) =>
        resource.Evidence.IsUndisputed || resource.Migration is not null;

    private static IEnumerable<Session> NonOwnerSessions(ClusterState state, ResourceRecord resource) =>
        HasNoNonOwnerCopies(resource) ? [] :
            from boot in resource.Evidence.Holders
            let session = state.Nodes.GetValueOrDefault(boot.Node) is { IsOnline: true } node ? node.Session : null
            where boot != resource.Owner?.Boot && session?.Boot == boot
            select session!.Value;

    private static ImmutableList<Session> Alive(ClusterState state, ResourceId id, Observations seen) =>
        [.. from report in seen.OnlineReports(state)
            where report.Of(id) is { } guest && state.Resources.ContainsKey(id) && IsAlive(guest)
            select report.Session];

    // During a manual migration both nodes have a process, but one is paused and writes nothing. A copy that is paused
    // for another reason counts: it would resume and overwrite what the other has written.
    internal static bool IsAlive(GuestReport guest) =>
        guest is not { State: GuestState.Sending, IsHandedOver: true }
        && !guest.KnowsNoCopy && (!guest.IsStill || PauseReasons.IsResumable(guest.Standstill))
        && guest.State is GuestState.Running or GuestState.Stopping or GuestState.StopFailed
            or GuestState.Sending or GuestState.AtSwitchOver;
}
