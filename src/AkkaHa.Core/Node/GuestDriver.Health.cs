using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Node;

/// <content>
/// Resets a hung guest, and finally kills it so that it starts elsewhere. Also kills instances that can never run
/// again, since they keep the disks locked.
/// </content>
internal sealed partial record GuestDriver
{
    public bool ChecksHealth { get; init; }

    public bool Resets { get; init; }

    private HealthCheck? Check { get; init; }

    private (int Process, HealthCheck Check)? Monitored { get; init; }

    private bool IsStartingUp { get; init; }

    public GuestStep SetHealthCheck(HealthCheck? check)
    {
        if (Check == check)
            return Do();
        var step = (this with { Check = check }).UpdateMonitoring();
        return step.Next.IsStartingUp == IsStartingUp ? step : step.Then(g => g.ReportIfIdle());
    }

    /// <summary>The guest in that process passed its check for the first time.</summary>
    public GuestStep Ready(int process) =>
        process == Process && Monitored is not null && IsStartingUp
            ? (this with { IsStartingUp = false }).ReportIfIdle()
            : Do();

    /// <summary>The guest in that process is hung. An order in progress takes precedence.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="isOutOfResets">Whether it has used up its resets.</param>
    /// <param name="reason">How the check failed.</param>
    public GuestStep Hang(int process, bool isOutOfResets, string reason) =>
        IsBusy || Monitored is null || process != Process || State != GuestState.Running ? Do()
        // The check came with an order that was in progress during the disarm. The CRM sets it again after arming.
        : IsDisarmed ? SetHealthCheck(null)
        : isOutOfResets ? KillHung(reason)
        : !Resets ? KillHung($"{reason}; the hypervisor cannot reset it")
        : Do(new GuestEffect.Warn($"{Id} is hung and is being reset: {reason}")).Then(g => g.Ask<string?>(
            new GuestEffect.Reset(),
            (g, problem) => problem is null
                ? (g with { IsStartingUp = true }).Done(g.Process, GuestState.Running, null)
                : g.KillHung($"{reason}; {problem}"),
            (g, why) => g.KillHung($"{reason}; {why}")));

    /// <summary>
    /// The guest has stopped executing without an order. If it was shut down, panicked or was migrated away manually,
    /// it never runs again by itself, and its process is killed. If it is only paused, it may be waiting for a
    /// migration whose daemon died and lost its records, so it is resumed.
    /// </summary>
    public GuestStep OnHalted(RunningGuest guest)
    {
        if (IsBusy || State != GuestState.Running || Process != guest.ProcessId)
            return Do();
        if (guest.State == RunState.Paused)
            return RunOn(null);
        var next = this with { Cause = FailureCause.Guest };
        return Migrates && PauseReasons.MayHaveMigratedAway(guest.Standstill)
            ? next.Ask<MigrationOutcome>(
                new GuestEffect.AskStage(),
                (g, outcome) => g.KillHalted(guest.Standstill, outcome.Stage == MigrationStage.Completed),
                (g, _) => g.KillHalted(guest.Standstill, false))
            : next.KillHalted(guest.Standstill, false);
    }

    private GuestStep KillHalted(Standstill pauseReason, bool isHandedOver) => Kill(
        (g, _) => g.Done(
            null,
            isHandedOver ? GuestState.Departed : GuestState.Stopped,
            $"{Id} {PauseReasons.FinalText(pauseReason)} on {Node}; the leftover instance was removed"),
        (g, left) => g.Done(g.Process, isHandedOver ? GuestState.Departed : GuestState.StopFailed, left));

    /// <summary>
    /// Kills a copy that a start spawned and never resumed. It never counted as a guest, so its exit is not reported.
    /// If it survives, the next scan finds it again.
    /// </summary>
    public GuestStep KillLeftOver()
    {
        static GuestStep GoOn(GuestDriver g, string how) =>
            (g with { Next = null, ExitedMeanwhile = g.ExitedMeanwhile.Clear() }).Proceed();
        return IsBusy || Process is not null ? Do() : Kill(GoOn, GoOn);
    }

    private GuestStep KillHung(string reason) => (this with { Cause = FailureCause.Hung }).Kill(
        (g, _) => g.Done(null, GuestState.Failed, $"{Id} hung: {reason}"),
        (g, left) => g.Done(g.Process, GuestState.StopFailed, $"{Id} hung: {reason}. {left}"));

    /// <summary>Starts, continues or stops the health checks to match the guest's state.</summary>
    private GuestStep UpdateMonitoring()
    {
        (int Process, HealthCheck Check)? wanted =
            State == GuestState.Running && Process is { } process && Check is { } check ? (process, check) : null;
        if (wanted == Monitored)
            return Do();
        // A changed check alone does not mean that the guest is starting up again.
        var isNewGuest = wanted?.Process != Monitored?.Process;
        var isStartingUp = ChecksHealth && wanted is not null && (isNewGuest || IsStartingUp);
        return (this with { Monitored = wanted, IsStartingUp = isStartingUp }).Do(new GuestEffect.MonitorHealth(wanted));
    }

    private GuestStep ReportIfIdle() => IsBusy ? Do() : Report(State);
}
