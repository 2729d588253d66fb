using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>The result of a health check.</summary>
internal enum HealthStep
{
    /// <summary>It passed, as before.</summary>
    Well,

    /// <summary>It passed for the first time since a start or reset. Dependent guests may start.</summary>
    Ready,

    /// <summary>It passed again after it had failed.</summary>
    Recovered,

    /// <summary>It failed, and the guest may still be booting, or was paused when the check began.</summary>
    Booting,

    /// <summary>It failed after a success, which does not yet mean that the guest is hung.</summary>
    Failing,

    /// <summary>It failed again, but not often enough for the guest to count as hung.</summary>
    StillFailing,

    /// <summary>The guest cannot be checked at the moment, and counts as neither healthy nor hung.</summary>
    Postponed,

    /// <summary>The guest can never be checked, so nothing must wait for it.</summary>
    Unchecked,

    /// <summary>The guest is hung and must be reset.</summary>
    Reset,

    /// <summary>The guest is hung and has used up its resets. It must be killed here and started elsewhere.</summary>
    GiveUp,
}

/// <summary>A running guest's health. Decides on resets and kills, from check results and the time alone.</summary>
/// <param name="Since">When the guest was started, adopted or reset, on the monotonic clock.</param>
internal sealed record GuestHealth(TimeSpan Since)
{
    /// <summary>Whether a check has passed since then.</summary>
    public bool HasPassed { get; init; }

    public int Failures { get; init; }

    /// <summary>When it was reset, newest last.</summary>
    public ImmutableList<TimeSpan> Resets { get; init; } = [];

    // If the last check was skipped, whether the cause may be transient; otherwise null.
    private bool? IsSkipTransient { get; init; }

    // Whether the guest was paused when the last check ended. The next may begin before it is resumed.
    private bool WasPaused { get; init; }

    /// <summary>
    /// A check failed while the guest is paused. Earlier failures may have had the same cause, and a paused guest does
    /// not boot, so both the count and the grace period restart.
    /// </summary>
    public (GuestHealth Next, HealthStep? Step) Paused(TimeSpan now) =>
        (this with { Since = now, Failures = 0, WasPaused = true }).Skipped(isTransient: true);

    /// <summary>The check was skipped for a reason outside the guest. The step is null if that is no change.</summary>
    public (GuestHealth Next, HealthStep? Step) Skipped(bool isTransient) =>
        (this with { IsSkipTransient = isTransient }, IsSkipTransient == isTransient ? null : isTransient ? HealthStep.Postponed : HealthStep.Unchecked);

    /// <summary>
    /// A check failed, and the hypervisor was queried (<paramref name="guest"/> is null without an answer). A healthy
    /// guest that reboots gets a new grace period; one in a reboot loop gets it only once. So does a guest that was held,
    /// whose connections and storage need time to recover.
    /// </summary>
    public (GuestHealth Next, HealthStep? Step) Failed(HealthCheck check, RunningGuest? guest, TimeSpan now) =>
        guest is { Standstill: Standstill.Held } ? (this with { HasPassed = false }).Paused(now)
        : guest is not null && IsPausedExternally(guest) ? Paused(now)
        : HasPassed && guest?.SinceReboot is { } since && since < check.Grace
            ? (new GuestHealth(now - since) { Resets = Resets }, HealthStep.Booting)
        : After(check, hasPassed: false, now);

    /// <summary>
    /// Whether to query the hypervisor if a check fails now. Not while the guest boots, since that may cost a command
    /// for each guest on the node.
    /// </summary>
    public bool AsksHypervisor(HealthCheck check, TimeSpan now) =>
        WasPaused || After(check, hasPassed: false, now).Step != HealthStep.Booting;

    /// <summary>
    /// Whether an operator, an operation, a migration or a disk error has paused the guest, which is then not hung.
    /// </summary>
    public static bool IsPausedExternally(RunningGuest guest) => guest
        is { SeemsPaused: true }
        or { Operation.Rule.SuspendsHealthCheck: true }
        or { State: RunState.Paused, Standstill: not (Standstill.Watchdog or Standstill.Asleep) };

    public (GuestHealth Next, HealthStep Step) After(HealthCheck check, bool hasPassed, TimeSpan now)
    {
        if (hasPassed)
            return (
                this with { HasPassed = true, Failures = 0, IsSkipTransient = null, WasPaused = false },
                !HasPassed ? HealthStep.Ready : Failures > 0 ? HealthStep.Recovered : HealthStep.Well);
        if (WasPaused || (!HasPassed && now - Since < check.Grace))
            return (this with { IsSkipTransient = null, WasPaused = false }, HealthStep.Booting);
        var failures = Failures + 1;
        if (failures < check.Failures)
            return (this with { Failures = failures, IsSkipTransient = null }, Failures == 0 ? HealthStep.Failing : HealthStep.StillFailing);
        var recent = Resets.RemoveAll(at => now - at >= check.Window);
        return recent.Count < check.Resets
            ? (new GuestHealth(now) { Resets = recent.Add(now) }, HealthStep.Reset)
            : (this with { Failures = failures, Resets = recent, IsSkipTransient = null }, HealthStep.GiveUp);
    }
}
