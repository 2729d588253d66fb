using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>Compares what the nodes report with what the log says: where guests live that should not.</summary>
public static class Copies
{
    /// <summary>
    /// The resources that more than one node reports alive. A copy that waits for a migration is none; the source of one that is at the switch-over
    /// is the guest itself.
    /// </summary>
    public static ImmutableSortedSet<ResourceId> Twice(ClusterState state, Observations seen)
    {
        if (seen.Reports.Count < 2)
            return [];
        HashSet<ResourceId>? once = null;
        ImmutableSortedSet<ResourceId> twice = [];
        foreach (var node in state.Nodes.Values)
        {
            if (!node.IsOnline || seen.ReportOf(node) is not { } report)
                continue;
            foreach (var (_, guest) in report.Guests)
            {
                if (state.Resources.ContainsKey(guest.Id) && IsAlive(guest) && !(once ??= []).Add(guest.Id))
                    twice = twice.Add(guest.Id);
            }
        }

        return twice;
    }

    /// <summary>What is to be done about copies that were found twice also when both nodes were asked again, and about guests that nobody expected.</summary>
    internal static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen)
    {
        foreach (var id in seen.Duplicated)
        {
            var alive = Alive(state, id, seen);
            if (IsSplit(state, id, alive, seen) && state.Resources[id] is var resource && !(resource.IsSplit && alive.All(s => resource.MayRun.Except(resource.Unheard).Contains(s.Boot))))
                yield return new DeclareSplit(id, alive) { EndsMigration = resource.Migration is not null };
        }

        foreach (var incident in OnOneNode(seen))
            yield return incident;
        if (seen.Unexpected.IsEmpty)
            yield break;
        var nodes = new NodeSights(state, seen);
        foreach (var id in seen.Unexpected)
        {
            if (!state.Resources.TryGetValue(id, out var resource) || !IsUnowned(resource))
                continue;
            if (ByHand(resource, nodes) is [var adoption])
                yield return adoption;
        }
    }

    /// <summary>One sentence for each second copy that was ordered to end and has not.</summary>
    public static IEnumerable<string> Problems(ClusterState state, Observations seen) =>
        from resource in state.Resources.Values
        where resource.IsSplit
        from session in Strays(state, resource)
        let copy = seen.ReportOf(state.Nodes[session.Node])?.Of(resource.Id)
        where copy is not { IsReleased: true }
        let why = copy is { State: GuestState.StopFailed, Reason: { } reason } ? $" ({reason.TrimEnd('.')})" : ""
        select $"the second copy of {resource.Id} on {session.Node} has not stopped yet and may write to its "
            + $"disks{why}. If this persists, kill it manually, or power off the node: "
            + $"akkaha fence off {session.Node}";

    /// <summary>A disarmed cluster ends no copy. It tells of them all the same: that is when people start guests by hand.</summary>
    internal static IEnumerable<RecordIncident> WhileDisarmed(ClusterState state, Observations seen) =>
        (from id in seen.Duplicated
         let alive = Alive(state, id, seen)
         where IsSplit(state, id, alive, seen)
         // The entry tells this incident from that of an earlier disarming: no text is recorded twice.
         select new RecordIncident(id.ToString(),
             $"split-brain: {id} ran on {string.Join(" and ", alive.Select(session => session.Node))} at once while the cluster was disarmed (by entry {state.DisarmedSince}), so HA ended neither copy. Both have written its disks: stop them, and check the disks."))
        .Take(ClusterState.MaxIncidents / 2).Concat(OnOneNode(seen));

    // A migration tells its two nodes apart by itself, and is given up for a third copy. Once its source has said that it runs on, a third copy is a split brain.
    private static bool IsSplit(ClusterState state, ResourceId id, ImmutableList<Session> alive, Observations seen) =>
        alive.Count > 1 && (state.Resources[id].Migration is not { } migration
            || (migration.Phase == MigrationPhase.Aborting && alive.Contains(migration.Source) && alive.Exists(copy => !migration.Involves(copy.Boot))
                && seen.Reports[migration.Source.Node].Of(id) is { State: GuestState.Running } source && source.Token >= state.Resources[id].Token));

    // The state keeps only so many incidents: more would push each other out, and be recorded again without end.
    private static IEnumerable<RecordIncident> OnOneNode(Observations seen) =>
        (from report in seen.Reports.Values
         from copy in report.SecondCopies
         select new RecordIncident(copy.Id.ToString(), FormattableString.Invariant(
             $"split-brain: {copy.Id} ran twice on {report.Session.Node}; the copy that HA knows goes on, and the other one, the process {copy.ProcessId}, is killed unless the cluster is disarmed. Both have written its disks: stop {copy.Id}, and check them.")))
        .Take(ClusterState.MaxIncidents / 2);

    /// <summary>
    /// Where nodes report that they run a resource that nobody was ordered to run: somebody started it, or moved it there, by hand. One is adopted;
    /// of several none, until the auditor has asked them all again.
    /// </summary>
    internal static IReadOnlyList<AdoptGuest> ByHand(ResourceRecord resource, NodeSights nodes)
    {
        List<AdoptGuest>? found = null;
        foreach (var sight in nodes.Alive(resource.Id))
        {
            // An order that the node has not answered yet keeps its boot in may-run; only then a lower token is an old word.
            if (sight is { Node: { IsOnline: true, Session: { } session } } && sight.Report!.Of(resource.Id) is { State: GuestState.Running } guest
                && (guest.Token >= resource.Token || !resource.MayRun.Contains(session.Boot)) && resource.MayStartOn(session.Boot))
                (found ??= []).Add(nodes.Adoption(resource, session, guest));
        }

        return found ?? (IReadOnlyList<AdoptGuest>)[];
    }

    /// <summary>The resources that a node runs although HA has started them nowhere: somebody else's hand did, and nothing need speak against it.</summary>
    public static ImmutableSortedSet<ResourceId> Unexpected(ClusterState state, Observations seen)
    {
        var found = ImmutableSortedSet.CreateBuilder<ResourceId>();
        foreach (var node in state.Nodes.Values)
        {
            if (!node.IsOnline || seen.ReportOf(node) is not { } report)
                continue;
            foreach (var (_, guest) in report.Guests)
            {
                if (guest.State == GuestState.Running && state.Resources.TryGetValue(guest.Id, out var resource) && IsUnowned(resource))
                    found.Add(guest.Id);
            }
        }

        return found.ToImmutable();
    }

    private static bool IsUnowned(ResourceRecord resource) => resource is
    {
        Owner: null,
        Removed: false,
        Actual: ActualState.Recovery or ActualState.Stopped,
        Requested: RequestedState.Started or RequestedState.Stopped,
    };

    /// <summary>The next answer about a copy that is not the owner's; null while none is awaited or has come.</summary>
    internal static LogCommand? Released(ClusterState state, ResourceRecord resource, Observations seen)
    {
        if (HasNoStrays(resource))
            return null;
        foreach (var session in Strays(state, resource))
        {
            var guest = seen.ReportOf(state.Nodes[session.Node])?.Of(resource.Id);
            if (guest is { IsReleased: true } && guest.Token >= resource.Token && resource.Token > Token.None)
                return new ReleaseGuest(resource.Id, session, guest.Token, ReleaseCause.Stopped, guest.Reason) { MayLiveOn = resource is { IsSplit: false, Owner: null, MayRun.Count: 1 } };
        }

        return null;
    }

    /// <summary>
    /// What is asked of boots in may-run that are not the owner's: to stop their copy if the resource is split or the copy waits in vain, else to say whether they have one.
    /// </summary>
    internal static IEnumerable<Order> Orders(ClusterState state, ResourceRecord resource, NodeSights nodes)
    {
        List<Session> waiting = !resource.IsStartInDoubt ? [] :
            [.. from sight in nodes.Alive(resource.Id)
                let report = sight.Report!
                where report.Session.Boot != resource.Owner?.Boot && WaitsInVain(resource, report)
                select report.Session];
        foreach (var session in waiting.Union(Strays(state, resource)))
            yield return resource.IsSplit || waiting.Contains(session) ? new Order.Stop(session, resource.Id, resource.Token) { Within = TimeSpan.Zero } : new Order.Attest(session, resource.Id, resource.Token);
    }

    /// <summary>
    /// Whether a copy waits on that node for a migration that a restored log lacks: nobody would let it run, or end it. One that HA has ordered has an address, until its daemon
    /// is restarted; then the node's first report has named it.
    /// </summary>
    internal static bool WaitsInVain(ResourceRecord resource, NodeReport report) =>
        resource is { IsStartInDoubt: true, Migration: null } && resource.MayRun.Contains(report.Session.Boot)
        && report.Of(resource.Id) is { State: GuestState.Incoming } guest && (guest.Address is not null || !resource.Unheard.Contains(report.Session.Boot));

    // Thousands are asked about in a row, and nearly none has any.
    private static bool HasNoStrays(ResourceRecord resource) =>
        resource.MayRun.Count == resource.Unheard.Count || resource.Migration is not null || (resource.MayRun.Count == 1 && resource.MayRun[0] == resource.Owner?.Boot);

    private static IEnumerable<Session> Strays(ClusterState state, ResourceRecord resource)
    {
        if (HasNoStrays(resource))
            yield break;
        foreach (var boot in resource.MayRun)
        {
            if (boot != resource.Owner?.Boot && !resource.Unheard.Contains(boot)
                && state.Nodes.TryGetValue(boot.Node, out var node) && node is { IsOnline: true, Session: { } session } && session.Boot == boot)
                yield return session;
        }
    }

    private static ImmutableList<Session> Alive(ClusterState state, ResourceId id, Observations seen) =>
        [.. from node in state.Nodes.Values
            where node.IsOnline
            let guest = seen.ReportOf(node)?.Of(id)
            where guest is not null && state.Resources.ContainsKey(id) && IsAlive(guest)
            select node.Session!.Value];

    // What stands still writes nothing: while somebody migrates a guest by hand, both nodes have a process of it, and one of them runs.
    // But a copy that is only paused would go on, over what the other one has written.
    internal static bool IsAlive(GuestReport guest) =>
        guest is not { State: GuestState.Sending, IsHandedOver: true }
        && !guest.KnowsNoCopy && (!guest.IsStill || Standstills.GoesOn(guest.Standstill))
        && guest.State is GuestState.Running or GuestState.Stopping or GuestState.StopFailed or GuestState.Sending or GuestState.AtSwitchOver;
}
