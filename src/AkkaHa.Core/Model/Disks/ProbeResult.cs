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
    /// <summary>How it failed, if it did.</summary>
    internal StorageFault Fault { get; init; }

    /// <summary>Whether the previous probe has succeeded after its deadline, as on a slow storage.</summary>
    internal bool FollowsLateAnswer { get; init; }

    /// <summary>Why ownership records fail although the storage responds; null if they work.</summary>
    internal string? RecordProblem { get; init; }

    /// <summary>Null if the storage is not on multipath devices.</summary>
    internal MultipathState? Multipath { get; init; }

    internal static ProbeResult Failure(StorageFault fault, string error, TimeSpan latency = default) =>
        new(Succeeded: false, latency, error) { Fault = fault };
}
