using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A recurring drill.</summary>
/// <param name="Kind">The injected fault.</param>
/// <param name="Node">The target node. A CRM drill uses the CRM's current node instead.</param>
/// <param name="Cron">When, as a cron expression in UTC.</param>
internal sealed record DrillSchedule(DrillKind Kind, NodeName Node, string Cron)
{
    /// <summary>How long a due drill may wait for the cluster to be healthy.</summary>
    public TimeSpan Window { get; init; } = TimeSpan.FromHours(2);

    /// <summary>The recovery time objective.</summary>
    public TimeSpan Rto { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether all of the node's guests are at risk.</summary>
    public bool RisksAll { get; init; }

    /// <inheritdoc cref="BeginDrill.AllowsDowntime" />
    public bool AllowsDowntime { get; init; }

    /// <summary>When it was scheduled, or last run or skipped. Only later times are due.</summary>
    public DateTimeOffset After { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Why the last drill was skipped; null if it ran.</summary>
    public string? Skipped { get; init; }
}

/// <summary>Schedules a drill, replacing a schedule with the same kind and node.</summary>
internal sealed record ScheduleDrill(DrillSchedule Schedule) : LogCommand;

/// <summary>Removes the schedule with this kind and node.</summary>
internal sealed record UnscheduleDrill(DrillKind Kind, NodeName Node) : LogCommand;

/// <summary>Skips a due drill, because the cluster was not healthy within its window.</summary>
/// <param name="Kind">The kind of drill.</param>
/// <param name="Node">The node.</param>
/// <param name="At">When it was skipped, on the CRM's wall clock.</param>
/// <param name="Why">Why, as a sentence.</param>
internal sealed record SkipDrill(DrillKind Kind, NodeName Node, DateTimeOffset At, string Why) : LogCommand;
