namespace AkkaHa.Core.Log;

/// <summary>The limits of the log protocol. All times are monotonic durations.</summary>
/// <param name="MaxEntriesPerMessage">The most entries in one message, and so the batch size for catching up.</param>
/// <param name="MaxUncommittedEntries">The most uncommitted entries. Proposals beyond that are refused.</param>
/// <param name="MaxOpenRounds">The most unanswered rounds whose send times a leader keeps.</param>
/// <param name="HeartbeatInterval">How often an idle leader starts a round.</param>
/// <param name="RetryAfter">How long a leader waits for a reply before the first retry.</param>
/// <param name="RetryAfterMax">The limit of that wait, which doubles while a voter stays silent.</param>
/// <param name="MaxFetchAttempts">
/// How often a candidate requests the most recent log before it tries another majority.
/// </param>
internal sealed record LogSettings(
    int MaxEntriesPerMessage,
    int MaxUncommittedEntries,
    int MaxOpenRounds,
    TimeSpan HeartbeatInterval,
    TimeSpan RetryAfter,
    TimeSpan RetryAfterMax,
    int MaxFetchAttempts)
{
    /// <summary>The number of entries after which replicas take a snapshot and the leader compacts its log.</summary>
    public int SnapshotEvery { get; init; } = 4096;

    /// <summary>How often journals are checked for damage, and states compared; null for never.</summary>
    public TimeSpan? CheckEvery { get; init; }

    /// <summary>The defaults; the round interval is a quarter of the default <c>authority-ttl</c>.</summary>
    public static LogSettings Default { get; } = new(
        MaxEntriesPerMessage: 2048,
        MaxUncommittedEntries: 16384,
        MaxOpenRounds: 256,
        HeartbeatInterval: TimeSpan.FromMilliseconds(500),
        RetryAfter: TimeSpan.FromMilliseconds(200),
        RetryAfterMax: TimeSpan.FromSeconds(2),
        MaxFetchAttempts: 5);
}
