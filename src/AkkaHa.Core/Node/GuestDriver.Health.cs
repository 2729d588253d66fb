using AkkaHa.Core.Model;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Node;

/// <content>
/// Resets a hung guest, and finally kills it so that it starts elsewhere. Also kills instances that can never run
/// again, since they keep the disks locked.
/// </content>
internal sealed partial record GuestDriver
{
    /// <summary>Whether this node can run health checks.</summary>
    public bool ChecksHealth { get; init; }

    /// <summary>Whether the hypervisor can reset guests.</summary>
    public bool Resets { get; init; }

    private HealthCheck? Check { get; init; }

    private (int Process, HealthCheck Check)? LookedAfter { get; init; }

    private bool IsStartingUp { get; init; }

    /// <summary>Sets the guest's health check.</summary>
    public GuestStep Guard(HealthCheck? check)
    {
        if (Check == check)
            return Do();
        var step = (this with { Check = check }).LookAfter();
        return step.Next.IsStartingUp == IsStartingUp ? step : step.Then(g => g.TellNow());
    }

    /// <summary>The guest in that process passed its check for the first time.</summary>
    public GuestStep Ready(int process) =>
        process == Process && LookedAfter is not null && IsStartingUp
            ? (this with { IsStartingUp = false }).TellNow()
            : Do();

    /// <summary>The guest in that process is hung. An order in progress takes precedence.</summary>
    /// <param name="process">The process id.</param>
    /// <param name="givesUp">Whether it has used up its resets.</param>
    /// <param name="reason">How the check failed.</param>
    public GuestStep Hang(int process, bool givesUp, string reason) =>
        IsBusy || LookedAfter is null || process != Process || Stand != GuestState.Running ? Do()
        // The check came with an order that was in progress during the disarm. The CRM sets it again after arming.
        : IsDisarmed ? Guard(null)
        : givesUp ? GiveUp(reason)
        : !Resets ? GiveUp($"{reason}; the hypervisor cannot reset it")
        : Do(new GuestEffect.Warn($"{Id} is hung and is being reset: {reason}")).Then(g => g.Ask<string?>(
            new GuestEffect.Reset(),
            (g, problem) => problem is null
                ? (g with { IsStartingUp = true }).Done(g.Process, GuestState.Running, null)
                : g.GiveUp($"{reason}; {problem}"),
            (g, why) => g.GiveUp($"{reason}; {why}")));

    /// <summary>
    /// The guest has stopped executing without an order. If it was shut down, panicked or was migrated away manually,
    /// it never runs again by itself, and its process is killed. If it is only paused, it may be waiting for a
    /// migration whose daemon died and lost its records, so it is resumed.
    /// </summary>
    public GuestStep StandStill(RunningGuest guest)
    {
        if (IsBusy || Stand != GuestState.Running || Process != guest.ProcessId)
            return Do();
        if (guest.State == RunState.Paused)
            return RunOn(null);
        var next = this with { Cause = FailureCause.Guest };
        return Migrates && Standstills.MayHaveLeft(guest.Standstill)
            ? next.Ask<MigrationOutcome>(
                new GuestEffect.AskStage(),
                (g, outcome) => g.EndStill(guest.Standstill, outcome.Stage == MigrationStage.Completed),
                (g, _) => g.EndStill(guest.Standstill, false))
            : next.EndStill(guest.Standstill, false);
    }

    private GuestStep EndStill(Standstill standstill, bool isHandedOver) => Kill(
        (g, _) => g.Done(
            null,
            isHandedOver ? GuestState.Departed : GuestState.Stopped,
            $"{Id} {Standstills.Ended(standstill)} on {Node}; the leftover instance was removed"),
        (g, left) => g.Done(g.Process, isHandedOver ? GuestState.Departed : GuestState.StopFailed, left));

    /// <summary>
    /// Kills a copy that a start spawned and never resumed. It never counted as a guest, so its exit is not reported.
    /// If it survives, the next scan finds it again.
    /// </summary>
    public GuestStep EndLeftOver()
    {
        static GuestStep GoOn(GuestDriver g, string how) =>
            (g with { Next = null, EndedMeanwhile = g.EndedMeanwhile.Clear() }).Proceed();
        return IsBusy || Process is not null ? Do() : Kill(GoOn, GoOn);
    }

    private GuestStep GiveUp(string reason) => (this with { Cause = FailureCause.Hung }).Kill(
        (g, _) => g.Done(null, GuestState.Failed, $"{Id} hung: {reason}"),
        (g, left) => g.Done(g.Process, GuestState.StopFailed, $"{Id} hung: {reason}. {left}"));

    /// <summary>Starts, continues or stops the health checks to match the guest's state.</summary>
    private GuestStep LookAfter()
    {
        (int Process, HealthCheck Check)? wanted =
            Stand == GuestState.Running && Process is { } process && Check is { } check ? (process, check) : null;
        if (wanted == LookedAfter)
            return Do();
        // A changed check alone does not mean that the guest is starting up again.
        var isNewGuest = wanted?.Process != LookedAfter?.Process;
        var isStartingUp = ChecksHealth && wanted is not null && (isNewGuest || IsStartingUp);
        return (this with { LookedAfter = wanted, IsStartingUp = isStartingUp }).Do(new GuestEffect.LookAfter(wanted));
    }

    private GuestStep TellNow() => IsBusy ? Do() : Tell(Stand);
}
