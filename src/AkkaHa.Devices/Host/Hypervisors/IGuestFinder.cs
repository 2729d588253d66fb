using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Finds running guests that HA does not manage, and lets HA adopt them without a restart.</summary>
public interface IGuestFinder
{
    /// <summary>Lists the guests that run here and are not resources.</summary>
    /// <param name="known">The UUIDs of all resources.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    Task<IReadOnlyList<FoundGuest>> FindAsync(IReadOnlySet<Guid> known, CancellationToken cancellationToken = default);

    /// <summary>Carries out one step of a guest's adoption.</summary>
    Task<HandOverOutcome> HandOverAsync(Guid guest, HandOverStep step, CancellationToken cancellationToken = default);
}
