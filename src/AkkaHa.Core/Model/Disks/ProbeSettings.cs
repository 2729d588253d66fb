namespace AkkaHa.Core.Model;

/// <summary>How storages are probed.</summary>
internal sealed record ProbeSettings
{
    /// <summary>The time between two probes of a storage.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The timeout of one probe.</summary>
    public TimeSpan Deadline { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Good probes in a row that make a storage available again.</summary>
    public int Rise { get; init; } = 2;

    /// <summary>Failed probes in a row that make it unavailable.</summary>
    public int Fall { get; init; } = 2;

    /// <summary>
    /// How long a storage must be unavailable before guests whose writes fail leave the node. The other nodes need this
    /// time to detect whether they have lost it too.
    /// </summary>
    public TimeSpan FailAfter { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a guest is left alone that would continue with its memory if its storage returned.</summary>
    internal TimeSpan Tolerance { get; init; } = TimeSpan.FromSeconds(70);

    /// <summary>
    /// How long the other nodes have to regain a storage that all had lost, once the first has it back. The default
    /// covers an NFS client's retransmission timeout of 60 s and a server's grace period of 90 s.
    /// </summary>
    internal TimeSpan ReturnGrace { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>The use, in percent, from which a storage is reported as almost full.</summary>
    public int WarnPercent { get; init; } = 90;

    /// <summary>
    /// Raises the <see cref="Tolerance"/> so that it covers a network gap of this length. TCP doubles its pause after
    /// each retransmission, so a client may need as long again to notice that the gap is over.
    /// </summary>
    internal ProbeSettings Tolerating(TimeSpan gap) =>
        this with { Tolerance = new[] { Tolerance, FailAfter, 2 * gap }.Max() };
}
