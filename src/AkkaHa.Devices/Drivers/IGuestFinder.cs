using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>The part of a hypervisor or a VM host that finds guests which HA does not care for, and lets HA have them as they run.</summary>
public interface IGuestFinder
{
    /// <summary>The guests that run here and are none of those that are known.</summary>
    /// <param name="known">The UUIDs of all resources.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    Task<IReadOnlyList<FoundGuest>> FindAsync(IReadOnlySet<Guid> known, CancellationToken cancellationToken = default);

    /// <summary>Carries out a step of a guest's handing over.</summary>
    Task<HandOverOutcome> HandOverAsync(Guid guest, HandOverStep step, CancellationToken cancellationToken = default);
}
