using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Derives orders from the committed state. They are level-triggered: an order stands until a report answers it, so a
/// lost message or a new CRM only causes a delay.
/// </summary>
internal static class Orders
{
    public static ImmutableList<Order> Outstanding(ClusterState committed, Observations seen)
    {
        var orders = ImmutableList.CreateBuilder<Order>();
        var nodes = new NodeViews(committed, seen);
        var unadmitted = Strangers.Guests(committed, seen);
        foreach (var (_, resource) in committed.Resources)
        {
            // Disarmed, HA only finishes running migrations.
            if (!committed.IsArmed && !IsBetweenNodes(resource, nodes))
                continue;
            // The common case: the owner has already answered the newest order.
            if (resource.Actual != ActualState.Migrating && resource.MayRun.Count == 1 && resource.Owner is { } session
                && nodes.Of(session)?.Report?.Of(resource.Id) is { } answered && answered.Token >= resource.Token)
                continue;
            foreach (var order in Asked(committed, seen, resource).Concat(Copies.Orders(committed, resource, nodes)))
            {
                // The start was committed before an unadmitted node reported the guest.
                if (order is Order.Start { IsConfirmation: false } && unadmitted.Contains(order.Id))
                    continue;
                if (order.Token <= Token.None || !IsOpen(committed, seen, order.Session, out var node))
                    continue;
                if (seen.ReportOf(node)?.Of(order.Id) is not { } known || known.Token < order.Token)
                    orders.Add(order);
                // Repeat a failed kill: a second copy keeps writing, and an aborting migration hides any copy on its
                // target.
                else if (order is Order.Stop stop
                    && (resource.IsSplit || resource.Migration is { Phase: MigrationPhase.Aborting })
                    && !known.IsReleased)
                    orders.Add(stop with { IsRepeated = true });
            }
        }

        return orders.ToImmutable();
    }

    // After an aborted migration the guest may still be paused on its source.
    private static bool IsBetweenNodes(ResourceRecord resource, NodeViews nodes) =>
        resource.Actual == ActualState.Migrating
        || (resource is { Actual: ActualState.Started, Owner: { } session }
            && nodes.Of(session)?.Report?.Of(resource.Id) is { State: GuestState.Sending or GuestState.AtSwitchOver });

    private static IEnumerable<Order> Asked(ClusterState committed, Observations seen, ResourceRecord resource)
    {
        if (resource is { Migration: not null, Actual: ActualState.Migrating })
            return MigrationOrders.Of(committed, resource, seen);
        if (resource.Owner is not { } session)
            return [];
        return resource.Actual switch
        {
            // A committed start is not sent once the guest is no longer wanted. Nor is it sent while a copy may be
            // alive elsewhere, but the owner must then attest, or the other copy is never adopted.
            ActualState.Starting when resource is { Requested: RequestedState.Started, Removed: false } =>
                [resource.MayStartOn(session.Boot)
                    ? new Order.Start(session, resource.Running, resource.Token)
                    {
                        MayRestoreMemory = resource.HasSavedMemory,
                    }
                    : new Order.Attest(session, resource.Id, resource.Token)],
            ActualState.Started when resource is { Requested: RequestedState.Started, Removed: false }
                && resource.MayStartOn(session.Boot) =>
                [new Order.Start(session, resource.Running, resource.Token)
                {
                    IsConfirmation = true,
                    ClaimsDisks = !resource.IsStartInDoubt,
                }],
            // An outgoing migration may have left it paused.
            ActualState.Started =>
                [new Order.Resume(session, resource.Id, resource.Token)
                {
                    RunsAs = resource.Evidence.RunsAsLoggedOn(session.Boot) ? resource.Running : null,
                }],
            ActualState.Stopping or ActualState.Relocating => [StopOf(committed, resource, session)],
            _ => [],
        };
    }

    private static Order.Stop StopOf(ClusterState committed, ResourceRecord resource, Session session)
    {
        var guest = resource.Running;
        var hasLostStorage = resource.LostStorage is not null;
        // Its administrator prefers a fenced node to a guest that waits for a hung kill.
        var isFencedIfHung = hasLostStorage && guest.OnStopFailure == StopFailurePolicy.Fence;
        var maySpare = resource is { IsWanted: true, IsSplit: false, MayRun.Count: 1 };
        return new Order.Stop(session, resource.Id, resource.Token)
        {
            Within = hasLostStorage
                ? TimeSpan.Zero
                : resource.StopWithin ?? PlatformStartup.StopTimeoutOf(resource.Definition),
            IsPowerOff = resource.StopWithin == TimeSpan.Zero && !hasLostStorage && !resource.IsSplit,
            MemoryMib = guest.MemoryMib,
            KillTimeout = isFencedIfHung ? GuestTimeouts.KillOnLostStorage(guest.MemoryMib) : GuestTimeouts.Kill(guest),
            LostStorage = maySpare ? resource.LostStorage : null,
        };
    }

    private static bool IsOpen(ClusterState committed, Observations seen, Session session, out NodeRecord node) =>
        committed.Nodes.TryGetValue(session.Node, out node!)
        && node.Session == session && node.IsOnline && seen.Members.Contains(node.Name);

    /// <summary>
    /// The nodes to ask for a new report as of the newest committed entry: those whose report is from another boot and
    /// may predate the admission, those declared lost or proven dead since they reported, those that owe an answer for
    /// an unwatched resource or a drill, and members that have not reported.
    /// </summary>
    public static ImmutableSortedSet<NodeName> ToBeAsked(ClusterState committed, Observations seen)
    {
        // A member that has not reported may not know where the CRM is.
        var nodes = seen.Members.Where(n => !seen.Reports.ContainsKey(n)).ToImmutableSortedSet().ToBuilder();
        foreach (var report in seen.Reports.Values)
        {
            if (seen.Members.Contains(report.Session.Node)
                && committed.Nodes.TryGetValue(report.Session.Node, out var node) && IsStale(node, report))
                nodes.Add(report.Session.Node);
        }

        foreach (var host in committed.OpenDrill?.PerHost() ?? [])
        {
            if (DrillRefusals.AwaitsScan(committed, host, seen))
                nodes.Add(host.Node);
        }

        var oldest = long.MaxValue;
        foreach (var (_, report) in seen.Reports)
            oldest = Math.Min(oldest, report.AsOf);
        foreach (var (_, resource) in committed.Resources)
        {
            if (resource.Unheard.IsEmpty || !resource.Evidence.IsOutdated(oldest))
                continue;
            foreach (var boot in resource.Unheard)
            {
                if (committed.Nodes.TryGetValue(boot.Node, out var node)
                    && AnsweringReport(node, boot, seen) is { } report && resource.Evidence.IsOutdated(report.AsOf))
                    nodes.Add(boot.Node);
            }
        }

        return nodes.ToImmutable();
    }

    private static bool IsStale(NodeRecord node, NodeReport report) =>
        node.Admitted != report.Session.Boot ? report.AsOf < node.AdmittedIndex
        : node.Fence is { Open: true } || node.OutlivesProof ? report.AsOf < node.DenialIndex
        : node.Condition == NodeCondition.Offline && !node.IsProvenBefore(report);

    // A boot that returns during its fence must answer too: if its device fails, its report is the only proof.
    private static NodeReport? AnsweringReport(NodeRecord node, Boot boot, Observations seen) =>
        node.IsOnline ? seen.ReportOf(node)
        : node.Fence is { Open: true } && seen.Members.Contains(node.Name)
            && seen.Reports.TryGetValue(node.Name, out var report) && report.Session.Boot == boot ? report
        : null;

    public static ImmutableList<FenceTask> OpenFences(ClusterState committed) =>
        [.. from node in committed.Nodes.Values
            where committed.IsArmed && node is { Condition: NodeCondition.Lost, Fence.Open: true, DenialIndex: not null }
            select new FenceTask(node.Fence!, node.DenialIndex!.Value)
            {
                Observers = Observers(committed, node),
                Lost = Others(committed, node, NodeCondition.Lost),
                Offline = Others(committed, node, NodeCondition.Offline),
            }];

    private static ImmutableSortedSet<NodeName> Others(ClusterState committed, NodeRecord fenced, NodeCondition condition) =>
        [.. from node in committed.Nodes.Values where node != fenced && node.Condition == condition select node.Name];

    private static ImmutableSortedSet<NodeName> Observers(ClusterState committed, NodeRecord fenced) =>
        [.. from node in committed.Nodes.Values
            where node != fenced && (node.Condition == NodeCondition.Online
                || (node.DenialIndex > fenced.Fence!.StartedIndex && node.Proof is not { Kind: ProofKind.CleanLeave }))
            select node.Name];

    /// <summary>
    /// The lost boots that time can prove dead: those with an armed watchdog whose guests obey the lease.
    /// </summary>
    public static ImmutableList<BoundCase> OpenBounds(ClusterState committed) =>
        [.. from node in committed.Nodes.Values
            where node is { Condition: NodeCondition.Lost, DenialIndex: not null, Admitted: not null }
            let hasAreas = node is { Freeze.Areas.IsEmpty: false, LeaseFreeSince: null }
            where LostNodes.EndsByTime(node) || hasAreas
            select new BoundCase(node.Admitted!.Value, node.DenialIndex!.Value, node.Terms) { HasAreas = hasAreas }];

    /// <summary>
    /// Members that report in an abandoned session. Only a new session is accepted, so their LRMs must open one.
    /// </summary>
    public static ImmutableList<Session> ToBeReopened(ClusterState committed, Observations seen) =>
        [.. from report in seen.Reports.Values
            where seen.Members.Contains(report.Session.Node) && !report.IsLeaving
                && committed.Nodes.TryGetValue(report.Session.Node, out var node) && node.Session == report.Session
                && node.Identity == report.Identity && node.Condition != NodeCondition.Online
                && (node.Condition == NodeCondition.Offline || node.Fence is not null || node.OutlivesProof)
            select report.Session];

    /// <summary>Sessions whose clean leave is committed, and that still wait to be notified.</summary>
    public static ImmutableList<Session> Left(ClusterState committed, Observations seen) =>
        [.. from report in seen.Reports.Values
            where report.IsLeaving
                && committed.Nodes.TryGetValue(report.Session.Node, out var node) && node.Session == report.Session
                && node is { Condition: NodeCondition.Offline, Proof.Kind: ProofKind.CleanLeave }
                && node.Proof.Boot == report.Session.Boot
            select report.Session];
}
