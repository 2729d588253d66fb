using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>
/// Commits what a recovery must know about a running guest, because the CRM may die with the guest's host. Each note
/// is written to every voter's disk, so they are rare.
/// </summary>
internal static class UsageNotes
{
    private const int MarginMib = 16;

    // A guest that has just booted has not touched most of its memory yet.
    private static readonly TimeSpan WarmUp = TimeSpan.FromHours(1);

    public static IEnumerable<NoteData> Decide(ClusterState state, Observations seen)
    {
        if (state.FeatureLevel < FeatureLevel.Release07)
            yield break;
        var replicas = seen.Reports.Values.Where(report => !report.Replicas.IsEmpty).ToList();
        foreach (var host in seen.OnlineReports(state))
        {
            if (host.Standby.Memory is null && replicas.Count == 0)
                continue;
            foreach (var (id, report) in host.Guests)
            {
                if (!report.IsSeenRunning || state.Resources.GetValueOrDefault(id) is not { } guest
                    || guest.Actual != ActualState.Started || guest.Owner != host.Session)
                    continue;
                var needed = NeededMemory(guest, host.Standby.Memory, seen.Clock);
                var ranAt = ReplicaLag.IsNoteDue(guest, replicas, seen.Clock) ? seen.Clock : guest.Data.RanAt;
                if (needed != guest.Data.NeededMemoryMib || ranAt != guest.Data.RanAt)
                    yield return new NoteData(id, guest.Data with { NeededMemoryMib = needed, RanAt = ranAt });
            }
        }
    }

    /// <summary>The note on a guest's memory after this measurement of its host.</summary>
    public static int? NeededMemory(ResourceRecord guest, MemoryUse? memory, DateTimeOffset now)
    {
        var noted = guest.Data.NeededMemoryMib;
        if (memory is null || !memory.GuestsMib.TryGetValue(guest.Id, out var used))
            return noted;
        var canGrowBy = Math.Max(0, guest.Definition.MemoryMib - used);
        var needed = used + Math.Min((used / 8) + MarginMib, canGrowBy);
        var hasShrunk = 2 * needed < noted && !(now - guest.StartedAt < WarmUp);
        return noted is null || used > noted || hasShrunk ? needed : noted;
    }
}
