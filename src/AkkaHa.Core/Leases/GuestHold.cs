using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>The phases of a <see cref="GuestHold"/>.</summary>
internal enum HoldPhase
{
    /// <summary>The guests execute nothing, and none of their writes can reach a shared storage.</summary>
    Holding,

    /// <summary>The same, but the guests are to be killed.</summary>
    Ending,

    /// <summary>Nothing is held, and nothing will be before the next lease.</summary>
    Over,

    /// <summary>A lease has released the guests, and some of them are still paused.</summary>
    Resuming,
}

/// <summary>Why guests are not held, or no longer.</summary>
internal enum HoldEnd
{
    NotPermitted,
    Denied,
    LogGap,
    TimedOut,
    DaemonDown,
    NoGuest,
    Failed,
}

/// <summary>
/// What has become of a node's guests since its lease and its storage heartbeat ended. Time may prove such a boot dead
/// although the guests exist, so they continue only under a new lease. Times are CLOCK_BOOTTIME.
/// </summary>
/// <param name="Phase">Its phase.</param>
/// <param name="Since">When it began.</param>
/// <param name="Until">When the guests are killed at the latest.</param>
/// <param name="GapEpoch">The <see cref="FreezeState.GapEpoch"/> when it began.</param>
/// <param name="Guests">The guests that are held; none if it covers only guests in a migration.</param>
internal sealed record GuestHold(
    HoldPhase Phase, TimeSpan Since, TimeSpan Until, long GapEpoch, ImmutableSortedSet<ResourceId> Guests)
{
    /// <summary>Why it is ending or over; null in the other phases.</summary>
    public HoldEnd? End { get; init; }

    /// <summary>The error behind <see cref="HoldEnd.Failed"/>.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether guests are frozen, or writes are held back.</summary>
    public bool IsInPlace => Phase is HoldPhase.Holding or HoldPhase.Ending;

    /// <summary>Whether it is in place only for guests that are to be killed, and for their writes.</summary>
    public bool AwaitsOnlyKills => Phase == HoldPhase.Ending || (Phase == HoldPhase.Holding && Guests.IsEmpty);

    /// <summary>A hold that has no guests yet.</summary>
    public static GuestHold Begin(FreezeState? state, TimeSpan now) =>
        new(HoldPhase.Holding, now, now + (state?.Proposed.HoldLimit ?? TimeSpan.Zero), state?.GapEpoch ?? 0, []);

    /// <summary>Why the guests must be killed; null if they may wait for a lease.</summary>
    public HoldEnd? WhyEnds(FreezeState? state, TimeSpan now) => End ?? state switch
    {
        { DeniedAsOf: not null } => HoldEnd.Denied,
        not { MayHold: true } => HoldEnd.NotPermitted,
        // The log has lost entries, which may have started the guests elsewhere. No voter would then deny this boot.
        _ when state.GapEpoch != GapEpoch => HoldEnd.LogGap,
        _ when now >= Until => HoldEnd.TimedOut,
        _ => null,
    };

    /// <summary>Why the guests were killed, as a phrase; null if that has nothing to do with a hold.</summary>
    public string? Describe(HoldEnd? end) => end switch
    {
        HoldEnd.LogGap => "the state log was restored or quorum was forced, so held guests may have run elsewhere",
        HoldEnd.TimedOut => FormattableString.Invariant(
            $"quorum has not returned within {(Until - Since).TotalSeconds:0} s (akkaha.lease.hold)"),
        HoldEnd.DaemonDown => "its daemon was down for too long",
        HoldEnd.Failed => $"its guests could not be held: {Error}",
        HoldEnd.NotPermitted or HoldEnd.Denied or HoldEnd.NoGuest or null => null,
        _ => throw new InvariantViolation($"{end} is no known end of a hold"),
    };
}
