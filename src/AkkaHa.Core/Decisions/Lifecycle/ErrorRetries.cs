using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Lifecycle;

/// <summary>Decides when a guest in error is tried again: after its pause, or once a host has been repaired.</summary>
internal static class ErrorRetries
{
    public static bool IsDue(ResourceRecord guest, DateTimeOffset due, Observations seen)
    {
        var longest = guest.IsGivenUp ? StartFailures.MaxRetryDelay : Suspects.LongestPause;
        var wasClockSetBack = due - seen.Clock > longest;
        return due <= seen.Clock || wasClockSetBack || (guest.IsGivenUp && HasHostRecovered(guest, seen));
    }

    // A host whose checks flap must not make the guest start without a pause.
    private static bool HasHostRecovered(ResourceRecord guest, Observations seen) =>
        seen.Clock - guest.FailedAt is { } downFor && downFor >= StartFailures.FirstRetryDelay
        && seen.Now - seen.RepairedAt < downFor;
}
