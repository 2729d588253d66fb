namespace AkkaHa.Client;

/// <summary>One failure of a node or a guest, from its beginning to its end.</summary>
public sealed record Outage
{
    /// <summary>The log entry that began it.</summary>
    public required long Id { get; init; }

    /// <summary>lost, rebooted or powered-off for a node; crashed or storage for a guest.</summary>
    public required string Cause { get; init; }

    /// <summary>The node or guest that failed.</summary>
    public required string Subject { get; init; }

    /// <summary>The node that failed, or on which the guest did.</summary>
    public required string Node { get; init; }

    /// <summary>The id of the drill that caused it; null for a real failure.</summary>
    public long? Drill { get; init; }

    /// <summary>What was observed.</summary>
    public required string Reason { get; init; }

    /// <summary>The last sign of life or, if that is unknown, when the failure was detected.</summary>
    public required DateTimeOffset BeganAt { get; init; }

    /// <summary>When the failure was detected.</summary>
    public required DateTimeOffset DetectedAt { get; init; }

    /// <summary>When the node was proven off; null if it was not.</summary>
    public DateTimeOffset? ProvenAt { get; init; }

    /// <summary>What proved the node off; null if nothing did.</summary>
    public string? ProvenBy { get; init; }

    /// <summary>When the last guest stopped waiting or, without guests, the node's proof; null until then.</summary>
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>When the node was admitted again or removed; null until then, and if only a guest failed.</summary>
    public DateTimeOffset? BackAt { get; init; }

    /// <summary>What failed and how far the recovery is, as a sentence.</summary>
    public required string Summary { get; init; }

    /// <summary>What is still open, as sentences.</summary>
    public required IReadOnlyList<string> Open { get; init; }

    /// <summary>The guests that it took down.</summary>
    public required IReadOnlyList<OutageGuest> Guests { get; init; }
}

/// <summary>A guest in an outage.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Name">Its name at the time.</param>
/// <param name="State">waiting, recovered, kept-running, or dismissed if it was stopped or removed meanwhile.</param>
/// <param name="Node">Where it ran afterwards; null if it did not.</param>
/// <param name="DownSeconds">Its downtime; null unless it has recovered.</param>
public sealed record OutageGuest(string Id, string Name, string State, string? Node, double? DownSeconds);
