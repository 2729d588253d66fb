using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>
/// The part of a hypervisor or a VM host that looks for a guest which it does not remember, though one may live here: the records of an earlier daemon may
/// be lost, one look may be wrong, and somebody may have started it by hand.
/// </summary>
public interface IGuestSearch
{
    /// <summary>Whether guests that somebody has started by hand are found for sure by such a search alone.</summary>
    bool HidesStrangers { get; }

    /// <summary>Asks for the guest itself.</summary>
    /// <param name="definition">The guest.</param>
    /// <param name="isPlaced">Whether it was started here by HA: then what may be left of it is ended before it is said not to run.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    /// <returns>The guest, known from now on, if it lives or may live; else another guest that writes a disk of it; null if there is neither.</returns>
    /// <exception cref="IOException">Whether it runs cannot be told.</exception>
    Task<RunningGuest?> SearchAsync(VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default);

    /// <summary>Whether a living guest was started with a disk of another one, as far as this node has a record of it. A restored log may lack that guest.</summary>
    bool HasDiskOf(ResourceId living, VmDefinition other) => false;
}
