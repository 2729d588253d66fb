namespace AkkaHa.Core.Model;

/// <summary>The stage of a migration, as its source reports it.</summary>
public enum MigrationStage
{
    /// <summary>There is no migration. The guest may or may not run here.</summary>
    None,

    /// <summary>Memory is being copied; the guest runs here.</summary>
    Copying,

    /// <summary>
    /// The guest is paused and all but its final state is copied, so the new owner can be committed. If the source
    /// process has already exited, the complete guest waits at the destination.
    /// </summary>
    AtSwitchOver,

    /// <summary>The destination has everything and may resume. This copy never resumes by itself.</summary>
    Completed,

    /// <summary>It failed or was cancelled, and the guest keeps running here.</summary>
    Failed,

    /// <summary>The source's process is gone or does not answer: nothing is known.</summary>
    Unknown,
}

/// <summary>The status of a migration.</summary>
/// <param name="Stage">The stage.</param>
/// <param name="Detail">A sentence naming guest and cause.</param>
public sealed record MigrationOutcome(MigrationStage Stage, string Detail);

/// <summary>The progress of a migration.</summary>
/// <param name="TransferredBytes">Memory sent so far.</param>
/// <param name="RemainingBytes">Memory still to send, as of now.</param>
/// <param name="TotalBytes">The guest's memory.</param>
public sealed record MigrationProgress(long TransferredBytes, long RemainingBytes, long TotalBytes)
{
    /// <summary>The pass over the guest's memory, from 1. Each further pass sends what has changed meanwhile.</summary>
    public long Pass { get; init; }

    /// <summary>How much of the guest's CPU time auto-converge takes away.</summary>
    public long ThrottlePercent { get; init; }

    /// <summary>The allowed downtime, once it has been raised.</summary>
    public TimeSpan? RaisedDowntime { get; init; }

    /// <summary>What is being done to make the migration converge; null while nothing is.</summary>
    public string? Tuning => (ThrottlePercent, RaisedDowntime?.TotalMilliseconds) switch
    {
        (0, null) => null,
        (var cpu, null) => FormattableString.Invariant($"CPU throttled by {cpu} %"),
        (0, var ms) => FormattableString.Invariant($"downtime raised to {ms:0} ms"),
        var (cpu, ms) => FormattableString.Invariant($"CPU throttled by {cpu} %, downtime raised to {ms:0} ms"),
    };
}

/// <summary>A destination that waits for its guest.</summary>
/// <param name="Outcome">How its start ended.</param>
/// <param name="Address">Where the source must send the guest; null if the start failed.</param>
public sealed record IncomingOutcome(StartOutcome Outcome, string? Address = null);
