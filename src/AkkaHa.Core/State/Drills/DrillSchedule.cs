using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A drill that is done again and again.</summary>
/// <param name="Kind">What it breaks.</param>
/// <param name="Node">Which node; for the CRM's drill whichever it runs on then.</param>
/// <param name="Cron">When, as a cron expression in UTC.</param>
public sealed record DrillSchedule(DrillKind Kind, NodeName Node, string Cron)
{
    /// <summary>How long after its time it may begin: it waits until the cluster is well.</summary>
    public TimeSpan Window { get; init; } = TimeSpan.FromHours(2);

    /// <summary>The recovery time that the cluster is held to.</summary>
    public TimeSpan Rto { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether all guests of the node are at stake.</summary>
    public bool RisksAll { get; init; }

    /// <summary>Only later times are due: when it was set, or when the last one was dealt with.</summary>
    public DateTimeOffset After { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>Why the last one was left out; null where it was done.</summary>
    public string? Skipped { get; init; }
}

/// <summary>Has a drill done again and again; one of the same kind and node is replaced.</summary>
/// <param name="Schedule">When, and how.</param>
public sealed record ScheduleDrill(DrillSchedule Schedule) : LogCommand;

/// <summary>Ends that.</summary>
/// <param name="Kind">The kind of drill.</param>
/// <param name="Node">The node.</param>
public sealed record UnscheduleDrill(DrillKind Kind, NodeName Node) : LogCommand;

/// <summary>A drill was due, and the cluster was not well enough for it until its window had passed.</summary>
/// <param name="Kind">The kind of drill.</param>
/// <param name="Node">The node.</param>
/// <param name="At">When it was given up, by the CRM's wall clock.</param>
/// <param name="Why">Why, as a sentence.</param>
public sealed record SkipDrill(DrillKind Kind, NodeName Node, DateTimeOffset At, string Why) : LogCommand;
