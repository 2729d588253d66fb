using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Protection;

/// <summary>Decides whether guests would come back if a set of nodes failed.</summary>
/// <param name="state">The committed state.</param>
/// <param name="seen">The evidence.</param>
/// <param name="settings">The settings.</param>
/// <param name="silentVotes">The members whose votes do not count.</param>
internal sealed class Verdicts(
    ClusterState state, Observations seen, ManagerSettings settings, ImmutableSortedSet<NodeName>? silentVotes = null)
{
    /// <summary>A node reports every second. An older report is no evidence.</summary>
    public static readonly TimeSpan MaxReportAge = TimeSpan.FromSeconds(10);

    /// <summary>The answers that all guests of a failed host share. One that waits for a node has no host.</summary>
    private sealed record HostAnswers(Answer Managed, Answer Quorum, Answer? Fencing, ILookup<string, Problem> Changes);

    /// <summary>The verdict of each guest if only its own node failed.</summary>
    public IEnumerable<GuestVerdict> OfEachNode(TargetForecast forecast)
    {
        var hosts = state.Nodes.Values.ToDictionary(node => node.Name, node => OfHost(node, [node.Name]));
        var zones = state.Nodes.Values.Where(node => state.Zones.Of(node.Name) is not null).ToDictionary(
            node => node.Name, node => OfHost(node, state.Zones.Around(node.Name), losesDevices: true));
        foreach (var guest in state.Resources.Values)
        {
            if (guest is not { IsWanted: true, Owner.Node: var host }
                || guest.Actual is ActualState.Error or ActualState.Fence)
            {
                if (LeftAlone(guest) is { } verdict)
                    yield return verdict;
                continue;
            }

            GuestVerdict Judge(HostAnswers answers, IReadOnlyDictionary<ResourceId, CheckedTarget> targets)
            {
                var target = targets.GetValueOrDefault(guest.Id);
                return Of(guest, answers, target?.Forecast.From == host ? target : null, seen.Now - forecast.At);
            }

            var own = Judge(hosts[host], forecast.Targets);
            yield return state.Zones.Of(host) is { } zone
                ? own with { Zone = new(zone, Judge(zones[host], forecast.ZoneTargets).Objection) }
                : own;
        }
    }

    /// <summary>The verdicts of the guests that need a new node if all of these fail at once.</summary>
    /// <param name="names">Nodes, and zones. A zone takes its nodes' fence devices down too.</param>
    public FailurePlan If(ImmutableSortedSet<NodeName> names)
    {
        var dark = names.Where(state.Zones.IsZone).SelectMany(state.Zones.Resolve).ToHashSet();
        ImmutableSortedSet<NodeName> failed = [.. names.SelectMany(state.Zones.Resolve)];
        var hosts = state.Nodes.Values.Where(node => failed.Contains(node.Name))
            .ToDictionary(node => node.Name, node => OfHost(node, failed, dark.Contains(node.Name)));
        var nowhere = OfHost(null, failed);
        var moves =
            from target in new TargetCheck(state, seen, settings.Placement).If(failed)
            let host = target.Forecast.From is { } node ? hosts[node] : nowhere
            let verdict = Of(state.Resources[target.Forecast.Id], host, target, TimeSpan.Zero)
            select new PlannedMove(verdict, verdict.Objection?.Text ?? target.Forecast.Decision!.Why);
        var abandoned =
            from verdict in state.Resources.Values.Where(guest => !guest.IsWanted).Select(LeftAlone)
            where verdict is { Host: { } host } && failed.Contains(host)
            select new PlannedMove(verdict, verdict.Problem);
        return new(nowhere.Quorum.Reason == Reasons.SpareVote, [.. moves, .. abandoned]);
    }

    private GuestVerdict Of(ResourceRecord guest, HostAnswers host, CheckedTarget? target, TimeSpan forecastAge)
    {
        var fencing = host.Fencing;
        if (fencing is not null && fencing.Reason != Reasons.DeviceAndWatchdog && fencing.Reason != Reasons.ZoneWatchdog
            && StorageFences.InstanceOf(state, guest, settings) is not null)
            fencing = new(Reasons.StorageFence, seen.ReportAge(guest.Owner!.Value.Node));
        var (standby, start, room) = OfTarget(guest, target, forecastAge);
        if (Suspects.ProblemOf(guest, seen.Clock) is { } suspect)
            start = Now(Reasons.Blocked, suspect.Text);
        ImmutableArray<Answer> answers = fencing is null
            ? [host.Managed, host.Quorum, standby, start, room]
            : [host.Managed, host.Quorum, fencing, standby, start, room, OfIdentity(guest, host)];
        // A single host has never promised a failover, and a manual fence device is the way to accept the wait.
        var mayStayDown = guest.Definition is { IsExpendable: true } or { IsCanary: true };
        var verdict = new GuestVerdict(guest.Id, guest.Owner?.Node, answers)
        {
            Placed = target?.Forecast.Target,
            Displaced = target?.Forecast.Displaced ?? [],
        };
        var isManual = verdict.Objection?.Reason == Reasons.NeedsOperator && verdict.Shortage is null;
        return mayStayDown || isManual || state.Nodes.Count < 2 ? verdict with { IsWaived = true } : verdict;
    }

    /// <summary>The verdict of a guest that no failover would cover; null if it is off, as requested.</summary>
    private GuestVerdict? LeftAlone(ResourceRecord guest)
    {
        if (guest.IsWanted)
            return new(guest.Id, guest.Owner?.Node, [Now(Reasons.NotRunning)]);
        if (guest.Removed || guest.Requested == RequestedState.Stopped)
            return null;
        // The log does not track such a guest: after a manual migration, only a node's report shows where it is.
        var host = seen.Reports.Values.FirstOrDefault(report => report.Of(guest.Id) is { IsReleased: false })
            ?.Session.Node ?? guest.Owner?.Node;
        return guest.Requested == RequestedState.Ignored ? new(guest.Id, host, [Now(Reasons.Ignored)])
            : host is null ? null
            : new(guest.Id, host, [Now(Reasons.Disabled)]) { IsWaived = true };
    }

    private HostAnswers OfHost(NodeRecord? host, ImmutableSortedSet<NodeName> failed, bool losesDevices = false)
    {
        // A host reports 'no-failover' for its own guest when that has a change which the other nodes lack.
        var changes = (host is null ? null : seen.ReportOf(host))?.Problems
            .Where(problem => problem.Kind == ProblemKinds.NoFailover) ?? [];
        return new(
            OfManagement(host), OfQuorum(failed),
            host is null ? null
                : losesDevices ? FenceCover.WithoutDevices(host, seen)
                : FenceCover.Of(state, host, failed, seen, settings),
            changes.ToLookup(problem => problem.Subject));
    }

    private Answer OfManagement(NodeRecord? host) =>
        !state.IsArmed ? Now(Reasons.Disarmed)
        : state.Shutdown is not null ? Now(Reasons.ShuttingDown, BeginShutdown.InProgress)
        : host is { IsStopped: true } ? Now(Reasons.DaemonStopped, $"the daemon on {host.Name} is stopped")
        : host is { MayBeStopped: true } ? Now(Reasons.DaemonStopped, $"{host.Name} is not armed again yet")
        : Now(Reasons.Armed);

    private Answer OfQuorum(ImmutableSortedSet<NodeName> failed)
    {
        var stopping = state.Nodes.Values.Where(node => node.IsStopped).Select(node => node.Name);
        return RemainingVotes.AreMajority(state, seen, failed.Union(stopping).Union(silentVotes ?? []))
            ? Now(Reasons.SpareVote)
            : Now(Reasons.NoQuorum, $"the cluster would lose quorum without {string.Join(", ", failed)}");
    }

    // The committed state and the membership are always current.
    private static Answer Now(Reason reason, string detail = "") => new(reason, TimeSpan.Zero, detail);

    private (Answer Standby, Answer Start, Answer Room) OfTarget(
        ResourceRecord guest, CheckedTarget? target, TimeSpan forecastAge)
    {
        var node = target?.Forecast.Target;
        var age = forecastAge + (node is { } name ? seen.ReportAge(name) : null) ?? forecastAge;
        var refusal = target?.Refusal is { } found ? found with { Age = age } : null;
        Answer Asking(Question question, Answer otherwise) =>
            refusal?.Reason.Question == question ? refusal : otherwise;

        var fits = target?.Forecast.ReliesOnUse == true ? Reasons.Overcommit : Reasons.Fits;
        var isStartKnown = node is not null || refusal?.Reason.Question == Question.Room;
        var checkAge = node is null ? null : seen.Reports.GetValueOrDefault(node.Value)?.Standby.CheckAge;
        return (
            Asking(Question.Standby, node is null ? new(Reasons.StandbyOnline, age) : OfStandby(guest, node.Value)),
            Asking(Question.Start, isStartKnown ? new(Reasons.ChecksPassed, age + checkAge ?? age)
                : new(target is null ? Reasons.NotPlaced : Reasons.StartUnasked, null)),
            Asking(Question.Room, node is null ? new(Reasons.RoomUnasked, null) : new(fits, age)));
    }

    private Answer OfStandby(ResourceRecord guest, NodeName target)
    {
        if (FreshReport(target) is not { } report)
            return new(Reasons.StandbySilent, seen.ReportAge(target), $"its target {target} has no recent report");
        return report.ProofFor(guest.Definition) switch
        {
            null => new(Reasons.StandbyOnline, seen.ReportAge(target)),
            { Age: var age } when age < StartProof.MaxAge => new(Reasons.TrialPassed, age),
            { Age: var age } => new(Reasons.TrialOverdue, age, $"its target {target} has no recent trial start"),
        };
    }

    private Answer OfIdentity(ResourceRecord guest, HostAnswers answers)
    {
        var host = guest.Owner!.Value.Node;
        var age = seen.ReportAge(host);
        if (answers.Changes.Count > 0 && answers.Changes[$"{guest.Id}"].FirstOrDefault() is { } change)
            return new(Reasons.NotReplicated, age, change.Text);
        if (FreshReport(host) is null)
            return new(Reasons.HostSilent, age, $"{host} has no recent report");
        return guest.Definition.Driver is { AcceptsDataLoss: true }
            ? new(Reasons.ReplicaLags, age, ReplicaLag.Describe(guest, seen) ?? "")
            : new(Reasons.Replicated, age);
    }

    private NodeReport? FreshReport(NodeName node) =>
        seen.ReportAge(node) < MaxReportAge && !seen.Unreachable.Contains(node)
        && state.Nodes.GetValueOrDefault(node) is { IsOnline: true } record
            ? seen.ReportOf(record)
            : null;
}

/// <summary>What would happen if nodes failed now.</summary>
internal sealed record FailurePlan(bool KeepsQuorum, ImmutableList<PlannedMove> Moves);

/// <summary>A guest's verdict, and why it would go to its target or stay down.</summary>
internal sealed record PlannedMove(GuestVerdict Verdict, string Why);
