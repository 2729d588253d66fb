using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// The time that a CRM writes into the log. It is the host's clock, except while something is being timed: then it goes
/// on from its earlier readings, or from the previous CRM's, so that a step or another host's clock falsifies no
/// duration.
/// </summary>
/// <param name="Origin">Its reading at the monotonic time zero; null to follow the host's clock.</param>
/// <param name="DiffersSince">Since when it has differed from the host's clock.</param>
internal sealed record ClusterClock(DateTimeOffset? Origin = null, TimeSpan? DiffersSince = null)
{
    // Below this, the host's clock is more accurate than a reading that has crossed the network.
    private static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(250);

    // A guest may wait for days, and schedules must follow a clock that was corrected meanwhile.
    private static readonly TimeSpan LongestDifference = TimeSpan.FromHours(1);

    public DateTimeOffset Read(DateTimeOffset host, TimeSpan now) =>
        Origin + now is { } own && (own - host).Duration() > Tolerance ? own : host;

    public ClusterClock Tick(DateTimeOffset host, TimeSpan now, ClusterState state) =>
        Read(host, now) != host && !(now - DiffersSince > LongestDifference) && IsTiming(state)
            ? this with { DiffersSince = DiffersSince ?? now }
            : new(host - now);

    // The log holds the start of a duration whose end is still to come.
    private static bool IsTiming(ClusterState state) =>
        state.OpenDrill is not null || state.Rehearsals.Open is not null || state.Shutdown is not null
        || state.Resources.Values.Any(guest => guest.IsWanted && IsRecovering(guest));

    private static bool IsRecovering(ResourceRecord guest) => guest.UnhealthySince is not null
        || guest is { AwaySince: not null, Actual: not (ActualState.Started or ActualState.Error) };
}
