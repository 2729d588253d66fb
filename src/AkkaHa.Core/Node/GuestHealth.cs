using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>What a check leads to.</summary>
public enum HealthStep
{
    /// <summary>It passed, as before.</summary>
    Well,

    /// <summary>It passed for the first time since the guest was started or reset: what waits for the guest may start.</summary>
    Ready,

    /// <summary>It passed again after it had failed.</summary>
    Recovered,

    /// <summary>It failed, and the guest may still be booting, or was paused when the check began.</summary>
    Booting,

    /// <summary>It failed for the first time in a row, which does not say that the guest hangs.</summary>
    Failing,

    /// <summary>It failed again, still not often enough to say so.</summary>
    StillFailing,

    /// <summary>It cannot be asked for the moment: it is neither well nor hung.</summary>
    Postponed,

    /// <summary>It can never be asked, and nobody is to wait for it.</summary>
    Unchecked,

    /// <summary>The guest hangs and is to be reset.</summary>
    Reset,

    /// <summary>The guest hangs and was reset as often as it may be: it is to be ended here and started elsewhere.</summary>
    GiveUp,
}

/// <summary>What is known of a running guest's health. Resetting and giving up are decided here, from answers and the time alone.</summary>
/// <param name="Since">When the guest was started, adopted or reset, on the monotonic clock.</param>
internal sealed record GuestHealth(TimeSpan Since)
{
    /// <summary>Whether a check has passed since.</summary>
    public bool HasPassed { get; init; }

    /// <summary>Failed checks in a row.</summary>
    public int Failures { get; init; }

    /// <summary>When it was reset, newest last.</summary>
    public ImmutableList<TimeSpan> Resets { get; init; } = [];

    // Why it could not be asked the last time: whether that may pass. Null where it was asked.
    private bool? Excuse { get; init; }

    // Whether it was paused when the last check ended: the next one may begin before it is resumed.
    private bool WasPaused { get; init; }

    /// <summary>A check has failed while the guest is paused. The failures before it may have had the same cause, and a guest does not boot meanwhile.</summary>
    /// <param name="now">The monotonic time.</param>
    public (GuestHealth Next, HealthStep? Step) Paused(TimeSpan now) => (this with { Since = now, Failures = 0, WasPaused = true }).Excused(mayPass: true);

    /// <summary>The guest could not be asked for a reason that is not its own.</summary>
    /// <param name="mayPass">Whether the reason may pass by itself.</param>
    /// <returns>What follows; null where it was so before.</returns>
    public (GuestHealth Next, HealthStep? Step) Excused(bool mayPass) =>
        (this with { Excuse = mayPass }, Excuse == mayPass ? null : mayPass ? HealthStep.Postponed : HealthStep.Unchecked);

    /// <summary>A check has failed, and the hypervisor was asked. A guest that was well and reboots has its grace again; one that reboots in a loop has it once.</summary>
    /// <param name="check">How the guest is looked after.</param>
    /// <param name="guest">What the hypervisor says of it; null where it says nothing.</param>
    /// <param name="now">The monotonic time.</param>
    public (GuestHealth Next, HealthStep? Step) Failed(HealthCheck check, RunningGuest? guest, TimeSpan now) =>
        guest is not null && IsExcused(guest) ? Paused(now)
        : HasPassed && guest?.SinceReboot is { } since && since < check.Grace ? (new GuestHealth(now - since) { Resets = Resets }, HealthStep.Booting)
        : After(check, hasPassed: false, now);

    /// <summary>Whether the hypervisor is asked when a check fails now. Not while a guest boots: that may cost a command for each guest of the node.</summary>
    public bool AsksHypervisor(HealthCheck check, TimeSpan now) => WasPaused || After(check, hasPassed: false, now).Step != HealthStep.Booting;

    /// <summary>Whether a guest fails its check because a person, a migration or its disk has paused it. It does not hang then.</summary>
    public static bool IsExcused(RunningGuest guest) => guest is { SeemsPaused: true } or { State: RunState.Paused, Standstill: not (Standstill.Watchdog or Standstill.Asleep) };

    /// <summary>What a further answer leads to.</summary>
    /// <param name="check">How the guest is looked after.</param>
    /// <param name="hasPassed">The answer.</param>
    /// <param name="now">The monotonic time of the answer.</param>
    public (GuestHealth Next, HealthStep Step) After(HealthCheck check, bool hasPassed, TimeSpan now)
    {
        if (hasPassed)
            return (this with { HasPassed = true, Failures = 0, Excuse = null, WasPaused = false }, !HasPassed ? HealthStep.Ready : Failures > 0 ? HealthStep.Recovered : HealthStep.Well);
        if (WasPaused || (!HasPassed && now - Since < check.Grace))
            return (this with { Excuse = null, WasPaused = false }, HealthStep.Booting);
        var failures = Failures + 1;
        if (failures < check.Failures)
            return (this with { Failures = failures, Excuse = null }, Failures == 0 ? HealthStep.Failing : HealthStep.StillFailing);
        var recent = Resets.RemoveAll(at => now - at >= check.Window);
        return recent.Count < check.Resets
            ? (new GuestHealth(now) { Resets = recent.Add(now) }, HealthStep.Reset)
            : (this with { Failures = failures, Resets = recent, Excuse = null }, HealthStep.GiveUp);
    }
}
