using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.Model;

/// <summary>The result of one storage probe.</summary>
/// <param name="Succeeded">Whether a record was written and read back in time.</param>
/// <param name="Latency">How long it took.</param>
/// <param name="Error">Why it failed; null if it did not.</param>
/// <param name="TotalBytes">The size of the storage, if known.</param>
/// <param name="UsedBytes">The used space, if known.</param>
internal sealed record ProbeResult(
    bool Succeeded, TimeSpan Latency, string? Error = null, long? TotalBytes = null, long? UsedBytes = null)
{
    /// <summary>Why ownership records fail although the storage responds; null if they work.</summary>
    internal string? RecordProblem { get; init; }

    /// <summary>Null if the storage is not on multipath devices.</summary>
    internal MultipathState? Multipath { get; init; }
}
