namespace AkkaHa.Client;

/// <summary>A request to shut the whole cluster down.</summary>
/// <param name="WithinSeconds">The time for everything. A fifth, but at most a minute, is kept for the hosts.</param>
/// <param name="PowerOff">Whether the hosts shut down after the guests.</param>
public sealed record NewClusterShutdown(double WithinSeconds = 300, bool PowerOff = false);

/// <summary>Guests that stop at the same time.</summary>
/// <param name="Guests">Their ids.</param>
/// <param name="StartsBySeconds">When they stop even if earlier guests still run.</param>
/// <param name="TimeoutSeconds">The longest of their stop timeouts.</param>
/// <param name="Finished">Whether they and all earlier guests have stopped.</param>
public sealed record ClusterShutdownStage(
    IReadOnlyList<string> Guests, double StartsBySeconds, double TimeoutSeconds, bool Finished);

/// <summary>The timetable of a cluster shutdown. Times count from its start.</summary>
/// <param name="StartedAt">When it began, or would begin; null if there is no shutdown.</param>
/// <param name="WithinSeconds">Its deadline.</param>
/// <param name="KillAfterSeconds">When the remaining guests are killed.</param>
/// <param name="NeededSeconds">How long the stages take if every guest uses its whole stop timeout.</param>
/// <param name="PowerOff">Whether the hosts shut down after the guests.</param>
/// <param name="Stages">The stages, in order.</param>
public sealed record ClusterShutdown(
    DateTimeOffset? StartedAt,
    double WithinSeconds,
    double KillAfterSeconds,
    double NeededSeconds,
    bool PowerOff,
    IReadOnlyList<ClusterShutdownStage> Stages);
