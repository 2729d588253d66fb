using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Drills;

/// <summary>The committed state of rehearsals.</summary>
internal sealed record RehearsalBook
{
    public const int MaxRuns = 10;

    public static RehearsalBook Empty { get; } = new();

    /// <summary>Oldest first; only the last one can be open.</summary>
    public ImmutableList<RehearsalRun> Runs { get; init; } = [];

    public ImmutableList<RehearsalSchedule> Schedules { get; init; } = [];

    /// <summary>Each guest's results that no later one has replaced, oldest first. They outlast their runs.</summary>
    public ImmutableSortedDictionary<ResourceId, ImmutableList<RehearsalResult>> Standing { get; init; } =
        ImmutableSortedDictionary<ResourceId, ImmutableList<RehearsalResult>>.Empty;

    public RehearsalRun? Open => Runs is [.., { IsOpen: true } run] ? run : null;

    public bool HasFailed(ResourceId guest, NodeName node) =>
        Standing.TryGetValue(guest, out var results) && HasFailed(results, node);

    /// <summary>Whether the last copy that ran did not boot, on whichever node.</summary>
    public bool DoesNotBoot(ResourceId guest) =>
        Standing.GetValueOrDefault(guest)?.FindLast(result => result.Outcome.HasRun) is { HasFailed: true };

    public RehearsalBook WithOpen(RehearsalRun run) => this with { Runs = Runs.SetItem(Runs.Count - 1, run) };

    public RehearsalSchedule? ScheduleOf(ResourceId? guest) => Schedules.Find(each => each.Request.Guest == guest);

    public RehearsalBook With(RehearsalSchedule schedule) =>
        this with { Schedules = WithoutSchedule(schedule.Request.Guest).Schedules.Add(schedule) };

    public RehearsalBook WithoutSchedule(ResourceId? guest) =>
        this with { Schedules = Schedules.RemoveAll(each => each.Request.Guest == guest) };

    /// <summary>Drops what is known of a removed guest, because another one may get its id.</summary>
    public static Applied Forget(Applied removal, ResourceId guest)
    {
        var book = removal.State.Rehearsals;
        var rest = book.WithoutSchedule(guest) with { Standing = book.Standing.Remove(guest) };
        return removal.Refusal is null ? removal.State with { Rehearsals = rest } : removal;
    }

    // Separate, so that placement allocates no closure for guests without results.
    private static bool HasFailed(ImmutableList<RehearsalResult> results, NodeName node) =>
        results.Exists(result => result.HasFailed && result.Node == node);
}
