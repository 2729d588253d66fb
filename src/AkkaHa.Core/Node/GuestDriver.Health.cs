using AkkaHa.Core.Model;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Core.Node;

/// <content>A guest that hangs is reset, then ended here, so that it is started elsewhere. What never runs again is ended, since it keeps the disks locked for all.</content>
internal sealed partial record GuestDriver
{
    /// <summary>Whether this node can ask guests whether they are well.</summary>
    public bool ChecksHealth { get; init; }

    /// <summary>Whether the hypervisor resets guests.</summary>
    public bool Resets { get; init; }

    private HealthCheck? Check { get; init; }

    private (int Process, HealthCheck Check)? LookedAfter { get; init; }

    private bool IsStartingUp { get; init; }

    /// <summary>The guest is to be looked after in this way from now on.</summary>
    public GuestStep Guard(HealthCheck? check)
    {
        if (Check == check)
            return Do();
        var step = (this with { Check = check }).LookAfter();
        return step.Next.IsStartingUp == IsStartingUp ? step : step.Then(g => g.TellNow());
    }

    /// <summary>The guest in that process passed its check for the first time.</summary>
    public GuestStep Ready(int process) =>
        process == Process && LookedAfter is not null && IsStartingUp ? (this with { IsStartingUp = false }).TellNow() : Do();

    /// <summary>The guest in that process hangs. An order under way decides what becomes of it.</summary>
    /// <param name="process">The process.</param>
    /// <param name="givesUp">Whether it was reset as often as it may be.</param>
    /// <param name="reason">What it failed.</param>
    public GuestStep Hang(int process, bool givesUp, string reason) =>
        IsBusy || LookedAfter is null || process != Process || Stand != GuestState.Running ? Do()
        // An order that was under way at the disarming has brought the check. The CRM gives it again after the arming.
        : IsDisarmed ? Guard(null)
        : givesUp ? GiveUp(reason)
        : !Resets ? GiveUp($"{reason}; the hypervisor cannot reset it")
        : Do(new GuestEffect.Warn($"{Id} is hung and is being reset: {reason}")).Then(g => g.Ask<string?>(
            new GuestEffect.Reset(),
            (g, problem) => problem is null ? (g with { IsStartingUp = true }).Done(g.Process, GuestState.Running, null) : g.GiveUp($"{reason}; {problem}"),
            (g, why) => g.GiveUp($"{reason}; {why}")));

    /// <summary>
    /// Nobody has ordered it to stand still. One that somebody shut down or migrated away by hand, or that panicked, never runs again by itself, and what is
    /// left of it is ended. One that is only paused may wait for the end of a migration whose daemon died and lost its records: it runs on.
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
                new GuestEffect.AskStage(), (g, outcome) => g.EndStill(guest.Standstill, outcome.Stage == MigrationStage.Completed), (g, _) => g.EndStill(guest.Standstill, false))
            : next.EndStill(guest.Standstill, false);
    }

    private GuestStep EndStill(Standstill standstill, bool isHandedOver) => Kill(
        (g, _) => g.Done(
            null,
            isHandedOver ? GuestState.Departed : GuestState.Stopped,
            $"{Id} {Standstills.Ended(standstill)} on {Node}; the leftover instance was removed"),
        (g, left) => g.Done(g.Process, isHandedOver ? GuestState.Departed : GuestState.StopFailed, left));

    /// <summary>A start has left a copy that nobody lets run. It was no guest to anybody, so its end is no news; the next look finds it again if it is still there.</summary>
    public GuestStep EndLeftOver()
    {
        static GuestStep GoOn(GuestDriver g, string how) => (g with { Next = null, EndedMeanwhile = g.EndedMeanwhile.Clear() }).Proceed();
        return IsBusy || Process is not null ? Do() : Kill(GoOn, GoOn);
    }

    private GuestStep GiveUp(string reason) => (this with { Cause = FailureCause.Hung }).Kill(
        (g, _) => g.Done(null, GuestState.Failed, $"{Id} hung: {reason}"),
        (g, left) => g.Done(g.Process, GuestState.StopFailed, $"{Id} hung: {reason}. {left}"));

    /// <summary>Begins, goes on with or ends the checks, as the guest stands now.</summary>
    private GuestStep LookAfter()
    {
        (int Process, HealthCheck Check)? wanted = Stand == GuestState.Running && Process is { } process && Check is { } check ? (process, check) : null;
        if (wanted == LookedAfter)
            return Do();
        // A guest that was asked in another way before is no newer for it.
        var isNewGuest = wanted?.Process != LookedAfter?.Process;
        return (this with { LookedAfter = wanted, IsStartingUp = ChecksHealth && wanted is not null && (isNewGuest || IsStartingUp) }).Do(new GuestEffect.LookAfter(wanted));
    }

    private GuestStep TellNow() => IsBusy ? Do() : Tell(Stand);
}
