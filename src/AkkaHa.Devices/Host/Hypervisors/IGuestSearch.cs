using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>
/// Searches for a guest that the hypervisor or VM host does not list but that may run here: an earlier daemon's records
/// may be lost, a single poll may be wrong, or the guest may have been started manually.
/// </summary>
internal interface IGuestSearch
{
    /// <summary>Whether only such a search reliably finds a manually started guest.</summary>
    bool HidesStrangers { get; }

    /// <summary>Searches for one guest.</summary>
    /// <param name="definition">The guest.</param>
    /// <param name="isPlaced">
    /// Whether HA started it here. If so, its remains are killed before it is reported as not running.
    /// </param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>
    /// The guest if it may be alive; it is listed from then on. Otherwise another guest that writes one of its disks,
    /// or null.
    /// </returns>
    /// <exception cref="IOException">It cannot be determined whether the guest runs.</exception>
    Task<RunningGuest?> SearchAsync(VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default);

    /// <summary>
    /// Whether this node's records show that a live guest was started with a disk of another guest. A restored log may
    /// lack the live guest.
    /// </summary>
    bool HasDiskOf(ResourceId living, VmDefinition other) => false;
}
