namespace AkkaHa.Core.Log;

/// <summary>
/// The content of a log entry: one change to the cluster's committed state. The log treats it as opaque, and each part
/// of the core defines its own commands.
/// </summary>
internal abstract record LogCommand
{
    /// <summary>When the CRM proposed it, for the record only. Null until all nodes have 0.6.0.</summary>
    internal DateTimeOffset? ProposedAt { get; init; }

    /// <summary>A short description for operators and transcripts; by default the command's name.</summary>
    public virtual string Describe() => GetType().Name;

    /// <summary>How many ordinary entries it counts as for compaction and batching.</summary>
    internal virtual int Weight() => 1;
}
