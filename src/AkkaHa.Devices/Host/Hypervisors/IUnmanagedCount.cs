using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>
/// Measures the running guests that HA does not manage. It is part of every scan, so it reads only the process table
/// and asks no platform.
/// </summary>
internal interface IUnmanagedCount
{
    /// <param name="listed">The guests of the scan, which are not counted again.</param>
    IReadOnlyList<ForeignGuest> Unlisted(IReadOnlyList<RunningGuest> listed);
}
