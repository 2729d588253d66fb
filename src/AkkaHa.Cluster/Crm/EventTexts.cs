using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Outages;
using AkkaHa.Core.State.Resources;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Translates committed entries into events for operators.</summary>
internal static class EventTexts
{
    public static IEnumerable<RecordEvent> Of(LogEntry entry, ClusterState before, ClusterState after) =>
        new[] { OfCommand(entry, before, after), SlowRecovery(entry, before, after), Reset(entry, before) }
            .OfType<RecordEvent>()
            .Concat(AbortedMigrations(entry, before, after));

    private static RecordEvent? OfCommand(LogEntry entry, ClusterState before, ClusterState after)
    {
        var epoch = entry.Epoch;
        return entry.Command switch
        {
            AdmitBoot c when !after.Nodes[c.Report.Session.Node].IsOnline => new RecordEvent(
                EventKinds.NodeLost,
                c.Report.Session.Node.Value,
                $"{c.Report.Session.Boot} is not admitted but reports running guests; "
                + "they will not start elsewhere until they stop there or the node is proven off",
                epoch),
            AdmitBoot c => new RecordEvent(
                EventKinds.NodeAdmitted,
                c.Report.Session.Node.Value,
                $"boot {c.Report.Session.Boot} may run guests",
                epoch),
            LoseNode c => new RecordEvent(
                EventKinds.NodeLost,
                c.Boot.Node.Value,
                $"{c.Reason}; its guests wait for proof that it is off",
                epoch),
            StartFence c => new RecordEvent(EventKinds.FenceStarted, c.Boot.Node.Value, $"{c.Boot} is being fenced", epoch),
            ProveBoot { Proof: { Kind: ProofKind.EmptyBoot } proof } => new RecordEvent(
                EventKinds.FenceConfirmed,
                proof.Boot.Node.Value,
                $"{proof.Boot} is back and reports no running guests; fencing is cancelled",
                epoch),
            ProveBoot c => new RecordEvent(
                EventKinds.FenceConfirmed, c.Proof.Boot.Node.Value, $"{c.Proof.Boot} is proven off by {c.Proof.By}", epoch),
            ConfirmStorageFence c => new RecordEvent(
                EventKinds.FenceConfirmed, c.Id.ToString(), $"Ceph has blocklisted {c.Id} on {c.Boot}", epoch),
            ApproveFencing c => new RecordEvent(
                EventKinds.FenceApproved,
                c.Node.Value,
                $"fencing of {c.Node} is approved although many nodes were lost at once",
                epoch),
            JudgeDevice c => new RecordEvent(
                c.IsBelieved ? EventKinds.FenceTestPassed : EventKinds.FenceTestFailed, c.Node.Value,
                $"fence device '{c.Device}' is {(c.IsBelieved ? "trusted again" : "no longer trusted")}: {c.Why}",
                epoch),
            SwitchPower c => new RecordEvent(
                EventKinds.PowerOrdered,
                c.Node.Value,
                $"{c.Node} is to be switched {(c.On ? "on" : "off")}: {c.Why}",
                epoch),
            NoticePower c => new RecordEvent(
                EventKinds.PowerReturned, c.Node.Value,
                $"{c.Node} was off, "
                + $"but {(c.Device == NoticePower.ByNetwork ? "its host responds" : $"'{c.Device}' reports it as on")}"
                + " now; guests that may have been started there wait for its daemon",
                epoch),
            EndPower c => new RecordEvent(EventKinds.PowerEnded, c.Node.Value, c.Result, epoch),
            CondemnNode c => new RecordEvent(
                EventKinds.NodeCondemned, c.Session.Node.Value,
                $"{c.Id} cannot be stopped on {c.Session.Node} ({c.Reason}) and its on-stop-failure is fence: "
                + "the node will be evacuated, then fenced",
                epoch),
            PardonNode c => new RecordEvent(
                EventKinds.NodeCondemned,
                c.Node.Value,
                $"fencing of {c.Node} is cancelled: the guest that failed to stop has now stopped",
                epoch),
            RearmBoot c => new RecordEvent(
                EventKinds.Armed,
                c.Session.Node.Value,
                $"the guests on {c.Session.Node} depend on its lease again",
                epoch),
            StopDaemon c => new RecordEvent(EventKinds.NoFailover, c.Node.Value, DaemonStops.Announce(after, c), epoch),
            LeaveNode c => new RecordEvent(
                EventKinds.NodeLeft,
                c.Report.Session.Node.Value,
                $"{c.Report.Session.Node} left cleanly with no running guests",
                epoch),
            RecordIncident c => new RecordEvent(EventKinds.Incident, c.Subject, c.Text, epoch),
            PlaceStart c => new RecordEvent(
                EventKinds.ResourcePlaced, c.Id.ToString(),
                $"{c.Id} is placed on {c.Session.Node} because {c.Why}", epoch),
            ConfirmStart c => new RecordEvent(
                EventKinds.ResourceStarted, c.Id.ToString(), $"{c.Id} runs on {c.Session.Node}", epoch),
            RetryError c => new RecordEvent(
                EventKinds.ResourceRetried,
                c.Id.ToString(),
                $"retrying {c.Id}: the cause of the failure may have cleared",
                epoch),
            EndRequest c => new RecordEvent(
                EventKinds.RequestEnded,
                c.Id.ToString(),
                $"{c.Id} is no longer ignored: the time limit expired",
                epoch),
            ReleaseGuest c when after.Resources.TryGetValue(c.Id, out var failed)
                && failed.Actual == ActualState.Error =>
                new RecordEvent(EventKinds.ResourceError, c.Id.ToString(), $"{c.Id}: {failed.Reason}", epoch),
            ReleaseGuest { Cause: ReleaseCause.Stopped } c when IsMigrationTarget(before.Resources[c.Id], c.Session) =>
                new RecordEvent(
                    EventKinds.ResourceReleased,
                    c.Id.ToString(),
                    $"{c.Session.Node} no longer waits for the migration of {c.Id}{Because(c.Reason)}",
                    epoch),
            WithdrawStop c => new RecordEvent(
                EventKinds.ResourceStarted,
                c.Id.ToString(),
                $"{c.Id} stays on {after.Resources[c.Id].LastNode}: "
                + (before.Resources[c.Id].LostStorage is null ? "its stop is withdrawn" : "its storage works again"),
                epoch),
            ReleaseGuest c => new RecordEvent(
                EventKinds.ResourceReleased,
                c.Id.ToString(),
                $"{c.Id} {ReleaseText(c.Cause)} {c.Session.Node}{Because(c.Reason)}",
                epoch),
            MoveResource c => new RecordEvent(
                EventKinds.ResourceMoving, c.Id.ToString(), $"{c.Id} moves to {c.Target}: {c.Why}", epoch),
            MarkPausedSource c => new RecordEvent(
                EventKinds.ResourceMoving,
                c.Id.ToString(),
                c.IsPaused
                    ? $"a manual migration paused {c.Id} on {c.Session.Node}"
                    : $"{c.Id} runs on {c.Session.Node} again",
                epoch),
            LeaveStorage c => new RecordEvent(
                EventKinds.StorageFailed,
                c.Id.ToString(),
                $"{c.Id} failed: {after.Resources[c.Id].Reason}; it is killed there and {AfterKill(c, after)}",
                epoch),
            HandOver c => new RecordEvent(
                EventKinds.ResourceHandedOver,
                c.Id.ToString(),
                $"{c.Id} is paused and handed over to {after.Resources[c.Id].Migration?.Target.Node}",
                epoch),
            AbortMigration c => new RecordEvent(
                EventKinds.ResourceMoveFailed,
                c.Id.ToString(),
                $"the migration of {c.Id} was aborted: {c.Reason}",
                epoch),
            AdoptGuest c when HasJustFailedOn(before.Resources[c.Id], c.Session.Node) => new RecordEvent(
                EventKinds.ResourceAdopted,
                c.Id.ToString(),
                $"{c.Id} runs on {c.Session.Node} after all, and is adopted there",
                epoch),
            AdoptGuest c when IsJustAdded(before.Resources[c.Id]) => new RecordEvent(
                EventKinds.ResourceAdopted,
                c.Id.ToString(),
                $"{c.Id} runs on {c.Session.Node}, and is managed from now on",
                epoch),
            AdoptGuest c => new RecordEvent(
                EventKinds.ResourceAdopted,
                c.Id.ToString(),
                $"{c.Id} was started on {c.Session.Node} outside HA and is adopted there",
                epoch),
            DeclareSplit c => new RecordEvent(EventKinds.SplitBrain, c.Id.ToString(), after.Resources[c.Id].Reason ?? "", epoch),
            SetMaintenance c => new RecordEvent(
                EventKinds.NodeMaintenance,
                c.Node.Value,
                c.Enable
                    ? $"{c.Node} is in maintenance: evacuating its guests"
                    : $"the maintenance of {c.Node} has ended",
                epoch),
            BeginLeave c => new RecordEvent(
                EventKinds.NodeLeaving,
                c.Node.Value,
                $"{c.Node} is about to {c.Kind.Word()}; policy {after.Nodes[c.Node].Leaving?.Policy.Word()}",
                epoch),
            CancelLeave c => new RecordEvent(
                EventKinds.NodeLeaving, c.Node.Value, $"the shutdown or reboot of {c.Node} was cancelled", epoch),
            ReleaseNode c => new RecordEvent(EventKinds.NodeReleased, c.Node.Value, $"{c.Node} is out of quarantine", epoch),
            ReplaceMachine c =>
                new RecordEvent(EventKinds.NodeReleased, c.Node.Value, $"another machine may replace {c.Node}", epoch),
            SetShutdownPolicy c => new RecordEvent(
                EventKinds.PolicyChanged, "cluster", $"the shutdown policy is {c.Policy.Word()}", epoch),
            SetArmed c => new RecordEvent(
                EventKinds.Armed,
                "cluster",
                c.Armed ? "the cluster is armed" : $"the cluster is disarmed: {c.Why}",
                epoch),
            BeginShutdown c when before.Shutdown is null => new RecordEvent(
                EventKinds.ClusterShutdown, "cluster", $"{BeginShutdown.InProgress} by {c.At + c.Within:u}", epoch),
            EndShutdown c => new RecordEvent(
                EventKinds.ClusterShutdown,
                "cluster",
                $"{(c.IsCancelled ? "the shutdown was cancelled" : "the cluster is back")}; its guests may start again",
                epoch),
            OrderStop { YieldsTo: { } other } c => new RecordEvent(
                EventKinds.GuestDisplaced, $"{c.Id}", $"{c.Id} is shut down to make room for {other}", epoch),
            BeginRolling or AdvanceRolling or StopRolling => OfRolling(after.Rolling!, epoch),
            BeginDrill c => new RecordEvent(
                EventKinds.Drill, c.Node.Value, $"drill started: {DrillTexts.Name(c.Kind)} of {c.Node}", epoch),
            RehearsalCommand c => RehearsalEvents.Of(c, epoch),
            StepDrill c => OfDrill(c, after.Drills[^1], epoch),
            SkipDrill c => new RecordEvent(
                EventKinds.DrillFailed,
                c.Node.Value,
                $"scheduled drill skipped: {DrillTexts.Name(c.Kind)} of {c.Node}: {c.Why}",
                epoch),
            StopDrill c =>
                new RecordEvent(EventKinds.Drill, after.Drills[^1].Node.Value, $"stopping the drill: {c.Why}", epoch),
            Thaw c => new RecordEvent(EventKinds.ResourceThawed, c.Id.ToString(), $"{c.Id} may run again", epoch),
            ParkResource c => new RecordEvent(EventKinds.ResourceError, c.Id.ToString(), c.Reason, epoch),
            _ => after.Incidents.LastOrDefault() is { } incident && incident.Index == entry.Index
                ? new RecordEvent(EventKinds.Incident, incident.Subject, incident.Text, epoch)
                : null,
        };
    }

    private static bool IsMigrationTarget(ResourceRecord guest, Session session) =>
        guest.Migration is { Phase: MigrationPhase.Aborting } migration && migration.Target.Boot == session.Boot
        && guest.Owner?.Boot != session.Boot;

    private static bool IsJustAdded(ResourceRecord guest) => guest is { IsNewlyWanted: true, StartedAt: null }
        && guest.Token == Token.None;

    private static string AfterKill(LeaveStorage command, ClusterState state) =>
        command.Target is { } target ? $"started on {target}"
        : state.Resources[command.Id].Definition.OnStorageFailure == StorageFailurePolicy.Stop ? "waits for an operator"
        : "started again";

    // A hypervisor that was restarting can complete a start that it did not confirm.
    private static bool HasJustFailedOn(ResourceRecord guest, NodeName node) =>
        guest is { Actual: ActualState.Recovery, FailedAt: not null }
        && (guest.FailedNodes.Contains(node) || (guest.FailedStarts > 0 && guest.LastNode == node));

    private static RecordEvent OfRolling(RollingRun run, Epoch epoch) => run switch
    {
        { Problem: { } why } =>
            new(EventKinds.RollingStopped, run.Node.Value, $"rolling maintenance stopped at {run.Node}: {why}", epoch),
        { IsActive: true } =>
            new(EventKinds.Rolling, run.Node.Value, $"rolling maintenance of {run.Node}: {run.Phase.Word()}", epoch),
        _ => new(EventKinds.Rolling, "cluster", "rolling maintenance finished", epoch),
    };

    /// <summary>The drill's current action or its result. What it merely observed has events of its own.</summary>
    private static RecordEvent? OfDrill(StepDrill step, Drill drill, Epoch epoch) =>
        !drill.IsOpen ? drill.HasPassed
            ? new RecordEvent(
                EventKinds.Drill,
                drill.Node.Value,
                $"drill passed: {DrillTexts.Name(drill.Kind)} of {drill.Node}",
                epoch)
            : new RecordEvent(
                EventKinds.DrillFailed,
                drill.Node.Value,
                $"drill failed: {DrillTexts.Name(drill.Kind)} of {drill.Node}: "
                + string.Join("; ", drill.Issues.Append(drill.Interrupted).OfType<string>()),
                epoch)
        : step.Interrupted is { } why
            ? new RecordEvent(EventKinds.Drill, drill.Node.Value, $"drill interrupted: {why}", epoch)
        : step.Moments.FindLast(m => m.Event == EventKinds.Drill) is { } moment
            ? new RecordEvent(EventKinds.Drill, drill.Node.Value, moment.Text, epoch)
        : null;

    /// <summary>The migrations aborted by the loss of a node. No other entry reports them.</summary>
    private static IEnumerable<RecordEvent> AbortedMigrations(LogEntry entry, ClusterState before, ClusterState after) =>
        entry.Command is not LoseNode lost ? [] :
        from resource in after.Resources.Values
        where resource.Migration is { Phase: MigrationPhase.Aborting }
            && before.Resources[resource.Id].Migration is { Phase: MigrationPhase.Preparing }
        select new RecordEvent(
            EventKinds.ResourceMoveFailed,
            resource.Id.ToString(),
            $"the migration of {resource.Id} was aborted: {lost.Boot.Node} was lost",
            entry.Epoch);

    /// <summary>A host that was reset while running guests, and came back before it was declared lost.</summary>
    private static RecordEvent? Reset(LogEntry entry, ClusterState before)
    {
        if (entry.Command is not AdmitBoot admission || !OutageBeginnings.IsUnexpectedReboot(before, admission))
            return null;
        var node = before.Nodes[admission.Report.Session.Node];
        var guests = before.Resources.Values.Where(r => r.Owner?.Boot == node.Admitted).Select(r => r.Id).ToList();
        var text = $"{node.Name} rebooted unexpectedly (power, kernel or watchdog) while running "
            + string.Join(", ", guests);
        return new RecordEvent(EventKinds.NodeLost, node.Name.Value, text, entry.Epoch);
    }

    /// <summary>A recovery that took longer than promised.</summary>
    private static RecordEvent? SlowRecovery(LogEntry entry, ClusterState before, ClusterState after) =>
        Recovered(entry.Command, before) is { } id && RtoViolations.OfLast(after.Resources[id]) is { } slow
            ? new RecordEvent(EventKinds.RecoverySlow, id.ToString(), slow, entry.Epoch)
            : null;

    private static ResourceId? Recovered(LogCommand command, ClusterState before) => command switch
    {
        ConfirmStart start when before.Resources[start.Id].AwaySince is not null => start.Id,
        ConfirmHealthy healthy => healthy.Id,
        _ => null,
    };

    private static string ReleaseText(ReleaseCause cause) => cause switch
    {
        ReleaseCause.StartFailed => "did not start on",
        ReleaseCause.Stopped => "was stopped on",
        ReleaseCause.Departed => "has left",
        _ => "exited on",
    };

    private static string Because(string? reason) => reason is null ? "" : $": {reason}";
}
