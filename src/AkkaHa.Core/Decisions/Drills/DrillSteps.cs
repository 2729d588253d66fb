using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>
/// Advances the open drill: guests migrate away, the fault is committed, observed and removed, and guests return.
/// Drills come after all other decisions and delay none of them.
/// </summary>
internal static class DrillSteps
{
    /// <summary>How long guests may take to migrate away, and to return.</summary>
    public static readonly TimeSpan MoveLimit = TimeSpan.FromMinutes(15);

    /// <summary>How long a forced drill waits for guests that may fit on no other node.</summary>
    public static readonly TimeSpan ForcedMoveLimit = TimeSpan.FromMinutes(2);

    /// <summary>How long after its beginning a drill waits for the other nodes to compare a new guest's data.</summary>
    private static readonly TimeSpan ComparisonLimit = TimeSpan.FromMinutes(1);

    /// <summary>How long the recovery is observed beyond its RTO.</summary>
    public static readonly TimeSpan WatchLimit = TimeSpan.FromMinutes(2);

    /// <summary>How long a node may take to come back: servers test their memory first.</summary>
    public static readonly TimeSpan BackLimit = TimeSpan.FromMinutes(20);

    public static bool MustResign(ClusterState committed, Epoch own) =>
        committed.OpenDrill is { Kind: DrillKind.Crm, Phase: DrillPhase.Struck, Interrupted: null } drill
        && drill.StruckIn == own;

    internal static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
    {
        if (state.OpenDrill is not { } drill)
            return DrillCalendar.Decide(state, seen, settings);
        var progress = DrillRestarts.Observed(state, drill, DrillProgress.NewEvents(state, drill, seen));
        // Healing would power the node on, and it could form the old majority.
        if (drill is { TakesNodeDown: true, Phase: DrillPhase.Struck or DrillPhase.Healing }
            && state.LeftOut.Intersect(drill.Hosts) is [var leftOut, ..])
        {
            var why = $"{leftOut} was named as dead by 'akkaha quorum expected', so the drill does not switch it on";
            var interrupted = Interrupt(drill, progress, why);
            return [interrupted with { Phase = DrillPhase.Ended, Conflicts = CanaryDuties.Conflicts(drill, seen) }];
        }

        if (drill.Interrupted is null && Interruption(state, drill, seen) is { } interruption)
            return [Interrupt(drill, progress, interruption)];
        if (drill is { Phase: DrillPhase.Preparing, Interrupted: null }
            && CanaryMove(state, drill, seen, settings) is { } canaryMove)
            return [canaryMove];
        // A drill that is stopped early heals while its node is still online. The fault continues, and the node is
        // fenced later.
        if (drill is { Phase: DrillPhase.Healing, TakesNodeDown: true, UsesWatchdog: false } && state.IsArmed
            && Hosts(state, drill).Find(host => host is { Condition: NodeCondition.Offline, Power: null }) is { } off)
            return [new SwitchPower(off.Name, On: true, "the drill is over")];
        if (Next(state, drill, seen, settings) is { } next)
        {
            // The evacuation takes minutes, so a voter may have failed since the drill began.
            if (next == DrillPhase.Struck && DrillRefusals.CostsMajority(state, drill.Kind, drill.Node, seen))
                return [Interrupt(drill, progress, $"without {drill.Target} the cluster would have no majority of the votes any more")];
            if (next == DrillPhase.Struck && DrillRefusals.Bystanders(state, drill, seen) is { } bystanders)
                return [Interrupt(drill, progress, bystanders)];
            if (next == DrillPhase.Struck && DrillRefusals.WithoutFailover(state, drill, seen, settings) is { } stranded)
                return [Interrupt(drill, progress, stranded)];
            if (next == DrillPhase.Struck && DrillRefusals.NothingToTest(state, drill) is { } nothing)
                return [Interrupt(drill, progress, nothing)];
            // The state machine refuses to power the node on before it is proven off.
            var step = Ending(state, drill, progress, seen) with { Phase = next };
            if (ClusterStateMachine.Refusal(state, step) is null)
                return [step with { Moments = step.Moments.AddRange(DrillTexts.Beginning(state, drill, next, seen.Clock)) }];
            if (drill.Interrupted is null && seen.Clock - drill.PhaseSince > RecoveryTimeout(drill))
                return [Interrupt(drill, progress, DrillTexts.NotRecovered(state, drill, RecoveryTimeout(drill)))];
            if (seen.Clock - drill.PhaseSince > RecoveryTimeout(drill) + BackLimit)
            {
                var issue =
                    $"{drill.Target} was not proven off, and so was not switched on again; 'akkaha status' tells how it stands";
                return [step with { Phase = DrillPhase.Ended, Issues = step.Issues.Add(issue) }];
            }
        }

        return progress.HasNews ? [progress] : [];
    }

    /// <summary>The next phase; null while the current one continues.</summary>
    private static DrillPhase? Next(ClusterState state, Drill drill, Observations seen, ManagerSettings settings)
    {
        var isInterrupted = drill.Interrupted is not null;
        var lasts = seen.Clock - drill.PhaseSince;
        return drill.Phase switch
        {
            DrillPhase.Preparing => isInterrupted ? DrillPhase.Returning
                : (drill.PerHost().All(host => IsEmptied(state, host, seen))
                        || (drill.IsForced && lasts > ForcedMoveLimit))
                    && CanaryDuties.IsRead(state, drill, seen)
                    && !drill.PerHost().Any(host => DrillRefusals.AwaitsScan(state, host, seen))
                    && (lasts > ComparisonLimit || !DrillRefusals.AwaitsComparison(state, drill, seen, settings))
                    ? DrillPhase.Struck
                : null,
            DrillPhase.Struck =>
                isInterrupted || HasRecovered(state, drill, seen) || lasts > RecoveryTimeout(drill)
                    ? DrillPhase.Healing
                    : null,
            // The drill cannot bring back a node that failed for another reason, but still reports on its guests.
            DrillPhase.Healing =>
                (AreBack(state, drill, seen) || lasts > BackLimit
                    || HasFailedOtherwise(state, drill))
                && (AreUp(state, drill) || lasts > drill.Rto + WatchLimit) ? DrillPhase.Returning : null,
            DrillPhase.Returning =>
                (!Away(state, drill).Any() && CanaryDuties.IsRead(state, drill, seen)) || lasts > MoveLimit
                    ? DrillPhase.Ended
                    : null,
            _ => throw new InvariantViolation($"the drill of {drill.Node} is open in the unknown phase {drill.Phase}"),
        };
    }

    /// <summary>Adds the results of the ending phase to the step.</summary>
    private static StepDrill Ending(ClusterState state, Drill drill, StepDrill progress, Observations seen)
    {
        var step = progress with { Conflicts = CanaryDuties.Conflicts(drill, seen) };
        switch (drill.Phase)
        {
            case DrillPhase.Struck when HasRecovered(state, drill, seen):
                var recovered = Recovering(drill, step, seen);
                var unfenced = drill.PerHost().SelectMany(host => DrillProgress.FenceIssues(state, host));
                return recovered with { Issues = [.. recovered.Issues, .. unfenced] };
            case DrillPhase.Struck when drill.Interrupted is null:
                var silent = CanaryDuties.AwaitedWriters(state, drill, seen)
                    .Select(canary => $"{canary.Id} runs, but has not written to its disk");
                var late = DrillTexts.NotRecovered(state, drill, RecoveryTimeout(drill));
                return step with { Issues = [.. step.Issues, late, .. silent] };
            case DrillPhase.Healing:
                var healed = drill is { RecoveredAt: null, Guests.IsEmpty: false } && AllRun(state, drill, seen)
                    ? Recovering(drill, step, seen)
                    : drill.Interrupted is null || AreUp(state, drill) ? step
                    : step with
                    {
                        Issues = step.Issues.Add(
                            DrillTexts.NotRecovered(state, drill, seen.Clock - drill.StruckAt!.Value)),
                    };
                var unreset = drill.PerHost().SelectMany(host => DrillProgress.WatchdogIssues(state, host));
                healed = healed with { Issues = [.. healed.Issues, .. unreset] };
                var isNodeAccountedFor =
                    AreBack(state, drill, seen) || HasFailedOtherwise(state, drill);
                return isNodeAccountedFor ? healed : healed with
                {
                    Issues = healed.Issues.Add(FormattableString.Invariant(
                        $"{drill.Target} did not come back within {BackLimit.TotalMinutes:0} minutes; 'akkaha status' tells how it stands")),
                };
            case DrillPhase.Returning:
                var away = Away(state, drill).Select(r => r.Id).ToList();
                var isLostAgain = drill.PerHost().Any(
                    host => drill.Timeline.Exists(m => m.Event == "node-admitted" && m.Subject == host.Node.Value)
                        && !DrillProgress.IsBack(state.Nodes[host.Node], host, seen));
                return step with
                {
                    Recovered = step.Recovered.AddRange(
                        drill.Guests.Where(g => g.RunsAt is null && RunsOn(state, g))
                            .Select(g => g with { To = g.From })),
                    Issues =
                    [
                        .. step.Issues,
                        .. isLostAgain ? (string[])[$"{drill.Target} came back, and was lost again"] : [],
                        .. away.Count == 0 ? [] : (string[])[$"{string.Join(", ", away)} did not come back to {drill.Target}"],
                        .. CanaryDuties.Issues(state, drill, seen),
                        .. DrillProgress.IdleIssues(drill, step),
                    ],
                };
            default:
                return step;
        }
    }

    /// <summary>Adds the time at which all affected guests ran again.</summary>
    private static StepDrill Recovering(Drill drill, StepDrill progress, Observations seen)
    {
        // An interruption is committed first, so the new CRM may have been active since before this step.
        var recovered = drill.Guests.Select(g => progress.Recovered.Find(r => r.Id == g.Id) ?? g).Max(g => g.RunsAt)
            ?? drill.Timeline.Find(m => m.Event == "crm-active")?.At
            ?? seen.Clock;
        var took = recovered - drill.StruckAt!.Value;
        return progress with
        {
            RecoveredAt = recovered,
            Issues = drill.Interrupts && took > drill.Rto
                ? progress.Issues.Add(DrillTexts.Late(drill, took))
                : progress.Issues,
        };
    }

    /// <summary>
    /// A live migration gets longer: its duration depends on the guest's memory, and it causes no downtime.
    /// </summary>
    private static TimeSpan RecoveryTimeout(Drill drill) => drill.Interrupts ? drill.Rto + WatchLimit : MoveLimit;

    /// <summary>Why the drill must be interrupted, such as a real failure; null if it may continue.</summary>
    private static string? Interruption(ClusterState state, Drill drill, Observations seen)
    {
        foreach (var node in state.Nodes.Values)
        {
            var isStruck = drill.Hits(node.Name) && drill is { TakesNodeDown: true, StruckAt: not null };
            if (isStruck || !(node.DenialIndex > drill.Index || node.Proof?.DenialIndex > drill.Index))
                continue;
            if (node.Condition != NodeCondition.Online)
                return $"{node.Name} went meanwhile, and not for the drill: {node.Reason}";
            // It returned before it could be declared lost, as when there was no quorum.
            if (node.Proof is { Kind: ProofKind.NewBoot })
                return $"{node.Name} went meanwhile, and not for the drill: it has booted anew";
        }

        if (seen.DrillProblem is { } problem && problem.Drill == drill.Index)
            return problem.Problem;
        return drill.Phase == DrillPhase.Preparing && seen.Clock - drill.PhaseSince > MoveLimit
            ? FormattableString.Invariant(
                $"what runs on {drill.Target} could not be moved away within {MoveLimit.TotalMinutes:0} minutes")
            : null;
    }

    private static StepDrill Interrupt(Drill drill, StepDrill progress, string why) => progress with
    {
        Interrupted = why,
        Moments = progress.Moments.Add(new DrillMoment(progress.At, "drill", drill.Node.Value, $"interrupted: {why}")),
    };

    private static List<NodeRecord> Hosts(ClusterState state, Drill drill) =>
        [.. drill.Hosts.Select(host => state.Nodes[host])];

    private static bool AreBack(ClusterState state, Drill drill, Observations seen) =>
        drill.PerHost().All(host => DrillProgress.IsBack(state.Nodes[host.Node], host, seen));

    private static bool HasFailedOtherwise(ClusterState state, Drill drill) =>
        !drill.TakesNodeDown && state.Nodes[drill.Node].Condition != NodeCondition.Online;

    /// <summary>Migrates a canary to the node if it has none, so that the drill has a guest to test.</summary>
    private static MoveResource? CanaryMove(ClusterState state, Drill drill, Observations seen, ManagerSettings settings)
    {
        if (!drill.EmptiesNode && drill.Kind != DrillKind.Migrate)
            return null;
        var canaries = CanaryDuties.Canaries(state).ToList();
        if (canaries.Any(r => drill.Hits(r.Owner?.Node) || drill.Hosts.Any(host => Moves(r, host))))
            return null;
        return canaries
            .Where(r => !seen.DelaysMoveOf(r.Id))
            .SelectMany(r => drill.Hosts.Select(
                host => new MoveResource(r.Id, host, MoveKind.Migrate, $"a drill is running on {host}")
                {
                    IsLiveOnly = true,
                }))
            .FirstOrDefault(move => MoveChecks.Refusal(state, move, seen, settings.Placement) is null);
    }

    /// <summary>Whether the node runs only guests that the drill may risk, and no migration involves it.</summary>
    private static bool IsEmptied(ClusterState state, Drill drill, Observations seen) => !state.Resources.Values.Any(r =>
        r.IsWanted && r.Actual != ActualState.Error
        && (Moves(r, drill.Node) || IsStillSent(state, r, drill.Node, seen)
            || (r.Owner?.Node == drill.Node && (drill.KeepsOff(r, drill.Node) || r.Actual != ActualState.Started))));

    // The log releases a migration's source when the target confirms, a moment before the source's process exits.
    private static bool IsStillSent(ClusterState state, ResourceRecord resource, NodeName node, Observations seen) =>
        seen.ReportOf(state.Nodes[node])?.Of(resource.Id) is { State: GuestState.Sending or GuestState.AtSwitchOver };

    private static bool Moves(ResourceRecord resource, NodeName node) =>
        resource.Migration is { } migration && (migration.Source.Node == node || migration.Target.Node == node);

    private static bool HasRecovered(ClusterState state, Drill drill, Observations seen) => drill.Kind switch
    {
        DrillKind.Maintenance => Evacuations.Left(state, state.Nodes[drill.Node]).Count == 0 && AllRun(state, drill, seen),
        DrillKind.Migrate or DrillKind.Storage => AllRun(state, drill, seen),
        DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop =>
            drill.PerHost().All(host => state.Nodes[host.Node].Condition == NodeCondition.Offline
                || DrillProgress.IsBack(state.Nodes[host.Node], host, seen))
            && AllRun(state, drill, seen),
        DrillKind.Crm => seen.Epoch != drill.StruckIn,
        _ => throw new InvariantViolation($"the drill of {drill.Node} is of the unknown kind {drill.Kind}"),
    };

    private static bool AllRun(ClusterState state, Drill drill, Observations seen) =>
        drill.Guests.All(g => !state.Resources.TryGetValue(g.Id, out var resource) || !resource.IsWanted
            || DrillProgress.HasRecovered(resource, drill))
        && !CanaryDuties.AwaitedWriters(state, drill, seen).Any();

    /// <summary>Whether no affected guest still waits to run, on any node.</summary>
    private static bool AreUp(ClusterState state, Drill drill) =>
        drill.Guests.All(g => !state.Resources.TryGetValue(g.Id, out var resource) || !resource.IsWanted
            || resource.Actual is ActualState.Started or ActualState.Error);

    /// <summary>
    /// Whether a guest still runs on its original node: a real failure may end a drill before any move.
    /// </summary>
    private static bool RunsOn(ClusterState state, DrillGuest guest) =>
        state.Resources.TryGetValue(guest.Id, out var resource)
        && resource is { Actual: ActualState.Started, Owner: { } owner } && owner.Node == guest.From;

    /// <summary>The guests that have yet to return to the node.</summary>
    private static IEnumerable<ResourceRecord> Away(ClusterState state, Drill drill) =>
        state.Resources.Values.Where(
            r => r is { IsWanted: true, ReturnTo: { } home } && drill.Hits(home) && state.Nodes[home].IsOnline);
}
