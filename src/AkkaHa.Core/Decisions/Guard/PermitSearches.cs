using System.Collections.Immutable;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Guard;

/// <summary>
/// Has the other members search for writers of a stopped guest's disks before a permit. Nothing else shows a disk that
/// was hot-plugged into an unmanaged guest.
/// </summary>
internal static class PermitSearches
{
    /// <summary>A hung member must not forbid all manual starts. The guard itself waits twice as long.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    // Requests take different times to arrive, and the search for the first one must count for the second.
    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(100);

    /// <summary>The searches that have no answer from after the guard's first request.</summary>
    public static ImmutableArray<GuestSearch> Open(
        ClusterState state, ResourceRecord guest, PermitRequest request, Observations seen)
    {
        if (guest.Owner is not null || request.Waited is not { } waited || waited >= Timeout)
            return [];
        var began = seen.Now - waited - Jitter;
        return
        [
            .. from report in seen.OnlineReports(state)
               where report.HidesStrangers && report.Session.Node != request.Boot.Node
               let answer = report.Of(guest.Id)
               where answer is null
                   || (answer.IsReleased && !SearchRound.FromNumber(answer.SearchRound).WasAskedSince(began, seen))
               select new GuestSearch(report.Session, [], [guest.Recognized], state.AppliedIndex)
               {
                   Round = SearchRound.Of(seen).Number,
               },
        ];
    }
}
