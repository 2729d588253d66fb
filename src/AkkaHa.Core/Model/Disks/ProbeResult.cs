namespace AkkaHa.Core.Model;

/// <summary>What one probe of a storage came to.</summary>
/// <param name="Succeeded">Whether a record was written and read back in time.</param>
/// <param name="Latency">How long it took.</param>
/// <param name="Error">Why it failed; null if it did not.</param>
/// <param name="TotalBytes">Size of the storage, if it was told.</param>
/// <param name="UsedBytes">How much of it is used, if it was told.</param>
public sealed record ProbeResult(bool Succeeded, TimeSpan Latency, string? Error = null, long? TotalBytes = null, long? UsedBytes = null)
{
    /// <summary>Why a start could not take its owner records, although the storage answers; null if it could.</summary>
    internal string? RecordProblem { get; init; }
}
