using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drills;

/// <summary>Injects faults into this node for a drill. Each fault ends by itself, even if this process dies.</summary>
internal interface INodeFaults
{
    /// <summary>Cuts this node off from all others, except the spared ones.</summary>
    /// <returns>Null on success, or else the reason.</returns>
    Task<string?> PartitionAsync(TimeSpan lasts, params IReadOnlyCollection<NodeName> spared);

    /// <summary>Suspends this process, beginning a moment after the call.</summary>
    /// <returns>Null on success, or else the reason.</returns>
    Task<string?> StandStillAsync(TimeSpan lasts);

    /// <summary>Does the same, and leaves the watchdog unfed meanwhile, so that it resets the host.</summary>
    /// <returns>Null on success, or else the reason.</returns>
    internal Task<string?> HangAsync(TimeSpan lasts) => Task.FromResult<string?>("it cannot withhold a keepalive");
}
