using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// What the committed state asks of the world. Level-triggered: an order stands until a report answers it, so a lost message or a new CRM
/// changes nothing but the time it takes.
/// </summary>
internal static class Orders
{
    /// <summary>The orders that members have not answered yet.</summary>
    public static ImmutableList<Order> Outstanding(ClusterState committed, Observations seen)
    {
        var orders = ImmutableList.CreateBuilder<Order>();
        var nodes = new NodeSights(committed, seen);
        var strange = Strangers.Guests(committed, seen);
        foreach (var (_, resource) in committed.Resources)
        {
            // Disarmed, HA only ends the migrations that are under way.
            if (!committed.IsArmed && !IsBetweenNodes(resource, nodes))
                continue;
            // Nearly all stand as ordered, and their nodes have said so.
            if (resource.Actual != ActualState.Migrating && resource.MayRun.Count == 1 && resource.Owner is { } session
                && nodes.Of(session)?.Report?.Of(resource.Id) is { } answered && answered.Token >= resource.Token)
                continue;
            foreach (var order in Asked(committed, seen, resource).Concat(Copies.Orders(committed, resource, nodes)))
            {
                // Its start was committed before somebody said that the guest lives elsewhere.
                if (order is Order.Start { IsConfirmation: false } && strange.Contains(order.Id))
                    continue;
                if (order.Token <= Token.None || !IsOpen(committed, seen, order.Session, out var node))
                    continue;
                if (seen.ReportOf(node)?.Of(order.Id) is not { } known || known.Token < order.Token)
                    orders.Add(order);
                // A second copy writes on until it has ended, and a migration that was given up hides every copy on its destination: a kill that failed is no answer.
                else if (order is Order.Stop stop && (resource.IsSplit || resource.Migration is { Phase: MigrationPhase.Aborting }) && !known.IsReleased)
                    orders.Add(stop with { IsRepeated = true });
            }
        }

        return orders.ToImmutable();
    }

    // After one that was given up, the guest may still stand still on its node.
    private static bool IsBetweenNodes(ResourceRecord resource, NodeSights nodes) => resource.Actual == ActualState.Migrating
        || (resource is { Actual: ActualState.Started, Owner: { } session } && nodes.Of(session)?.Report?.Of(resource.Id) is { State: GuestState.Sending or GuestState.AtSwitchOver });

    private static IEnumerable<Order> Asked(ClusterState committed, Observations seen, ResourceRecord resource)
    {
        if (resource is { Migration: not null, Actual: ActualState.Migrating })
            return MigrationOrders.Of(committed, resource, seen);
        if (resource.Owner is not { } session)
            return [];
        return resource.Actual switch
        {
            // What is not wanted any more is not started, though its start was committed before (S6). While a copy may be alive elsewhere nothing is started either,
            // but whether it runs there must be answered: else nobody takes the other one over.
            ActualState.Starting when resource is { Requested: RequestedState.Started, Removed: false } =>
                [resource.MayStartOn(session.Boot) ? new Order.Start(session, resource.Running, resource.Token) : new Order.Attest(session, resource.Id, resource.Token)],
            ActualState.Started when resource is { Requested: RequestedState.Started, Removed: false } && resource.MayStartOn(session.Boot) =>
                [new Order.Start(session, resource.Running, resource.Token) { IsConfirmation = true, ClaimsDisks = !resource.IsStartInDoubt }],
            // It runs there, but a migration away may have left it standing still.
            ActualState.Started => [new Order.Resume(session, resource.Id, resource.Token) { RunsAs = resource.IsStartInDoubt || !resource.MayStartOn(session.Boot) ? null : resource.Running }],
            ActualState.Stopping or ActualState.Relocating => [StopOf(resource, session)],
            _ => [],
        };
    }

    private static Order.Stop StopOf(ResourceRecord resource, Session session)
    {
        var guest = resource.Running;
        var hasLostStorage = resource.LostStorage is not null;
        // Its administrator prefers a fenced node to a guest that waits for a hung kill.
        var isFencedIfHung = hasLostStorage && guest.OnStopFailure == StopFailurePolicy.Fence;
        return new Order.Stop(session, resource.Id, resource.Token)
        {
            Within = hasLostStorage
                ? TimeSpan.Zero
                : resource.StopWithin ?? PlatformStartup.StopTimeoutOf(resource.Definition),
            MemoryMib = guest.MemoryMib,
            KillTimeout = isFencedIfHung ? GuestTimeouts.KillOnLostStorage(guest.MemoryMib) : GuestTimeouts.Kill(guest),
        };
    }

    private static bool IsOpen(ClusterState committed, Observations seen, Session session, out NodeRecord node) =>
        committed.Nodes.TryGetValue(session.Node, out node!) && node.Session == session && node.IsOnline && seen.Members.Contains(node.Name);

    /// <summary>
    /// The nodes to be asked what runs there, with the index of the newest committed entry: those whose report is of another boot than the
    /// admitted one and may be from before it, those whose boot was lost or proven dead since they reported, those that have not answered yet for a resource that HA did not watch, and members that have not reported yet.
    /// </summary>
    public static ImmutableSortedSet<NodeName> ToBeAsked(ClusterState committed, Observations seen)
    {
        // A member that has said nothing yet may not know where the CRM is.
        var nodes = seen.Members.Where(n => !seen.Reports.ContainsKey(n)).ToImmutableSortedSet().ToBuilder();
        foreach (var report in seen.Reports.Values)
        {
            if (seen.Members.Contains(report.Session.Node) && committed.Nodes.TryGetValue(report.Session.Node, out var node)
                && (node.Admitted != report.Session.Boot ? report.AsOf < node.AdmittedIndex
                    : node.Fence is { Open: true } || node.OutlivesProof ? report.AsOf < node.DenialIndex
                    : node.Condition == NodeCondition.Offline && !node.IsProvenBefore(report)))
                nodes.Add(report.Session.Node);
        }

        var oldest = long.MaxValue;
        foreach (var (_, report) in seen.Reports)
            oldest = Math.Min(oldest, report.AsOf);
        foreach (var (_, resource) in committed.Resources)
        {
            if (resource.Unheard.IsEmpty || resource.UnheardSince <= oldest)
                continue;
            foreach (var boot in resource.Unheard)
            {
                if (committed.Nodes.TryGetValue(boot.Node, out var node) && AnsweringReport(node, boot, seen) is { } report && report.AsOf < resource.UnheardSince)
                    nodes.Add(boot.Node);
            }
        }

        return nodes.ToImmutable();
    }

    // A boot that is back while it is being fenced must answer too: where its device fails, its own word is the only proof.
    private static NodeReport? AnsweringReport(NodeRecord node, Boot boot, Observations seen) =>
        node.IsOnline ? seen.ReportOf(node)
        : node.Fence is { Open: true } && seen.Members.Contains(node.Name) && seen.Reports.TryGetValue(node.Name, out var report) && report.Session.Boot == boot ? report
        : null;

    /// <summary>The fence attempts that are open.</summary>
    public static ImmutableList<FenceTask> OpenFences(ClusterState committed) =>
        [.. from node in committed.Nodes.Values
            where committed.IsArmed && node is { Condition: NodeCondition.Lost, Fence.Open: true, DenialIndex: not null }
            select new FenceTask(node.Fence!, node.DenialIndex!.Value)
            {
                Witnesses = Witnesses(committed, node),
                Lost = Others(committed, node, NodeCondition.Lost),
                Offline = Others(committed, node, NodeCondition.Offline),
            }];

    private static ImmutableSortedSet<NodeName> Others(ClusterState committed, NodeRecord fenced, NodeCondition condition) =>
        [.. from node in committed.Nodes.Values where node != fenced && node.Condition == condition select node.Name];

    private static ImmutableSortedSet<NodeName> Witnesses(ClusterState committed, NodeRecord fenced) =>
        [.. from node in committed.Nodes.Values
            where node != fenced && (node.Condition == NodeCondition.Online
                || (node.DenialIndex > fenced.Fence!.StartedIndex && node.Proof is not { Kind: ProofKind.CleanLeave }))
            select node.Name];

    /// <summary>The lost boots whose death the passing of time can prove: those that were admitted with an armed watchdog, and go by their leases.</summary>
    public static ImmutableList<BoundCase> OpenBounds(ClusterState committed) =>
        [.. from node in committed.Nodes.Values
            where node is { Condition: NodeCondition.Lost, DenialIndex: not null, Admitted: not null }
            let hasAreas = node is { Freeze.Areas.IsEmpty: false, LeaseFreeSince: null }
            where LostNodes.EndsByTime(node) || hasAreas
            select new BoundCase(node.Admitted!.Value, node.DenialIndex!.Value, node.Terms) { HasAreas = hasAreas }];

    /// <summary>
    /// Members that report in a session that was given up: only a new one is believed, so their LRMs are asked to open one.
    /// </summary>
    public static ImmutableList<Session> ToBeReopened(ClusterState committed, Observations seen) =>
        [.. from report in seen.Reports.Values
            where seen.Members.Contains(report.Session.Node) && !report.IsLeaving
                && committed.Nodes.TryGetValue(report.Session.Node, out var node) && node.Session == report.Session
                && node.Identity == report.Identity && node.Condition != NodeCondition.Online
                && (node.Condition == NodeCondition.Offline || node.Fence is not null || node.OutlivesProof)
            select report.Session];

    /// <summary>Sessions whose clean leave is committed and that still say that they leave: they wait to be told.</summary>
    public static ImmutableList<Session> Left(ClusterState committed, Observations seen) =>
        [.. from report in seen.Reports.Values
            where report.IsLeaving && committed.Nodes.TryGetValue(report.Session.Node, out var node) && node.Session == report.Session
                && node is { Condition: NodeCondition.Offline, Proof.Kind: ProofKind.CleanLeave } && node.Proof.Boot == report.Session.Boot
            select report.Session];
}
