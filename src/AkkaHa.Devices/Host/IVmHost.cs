using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host;

/// <summary>
/// Owns a node's guests and the gate that admits their starts. It belongs to the process, so that it survives a restart
/// of the actor system.
/// </summary>
internal interface IVmHost : IGuestGate
{
    /// <summary>
    /// The guests that were manually migrated away from this boot (see <see cref="Unmanaged.Departures"/>).
    /// </summary>
    IEnumerable<ResourceId> MovedByHand => [];

    /// <summary>The names of its drivers, the default one first.</summary>
    IEnumerable<string> Drivers => [];

    /// <inheritdoc cref="IHypervisor.CheckAsync" />
    Task<ImmutableSortedDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default) =>
        Task.FromResult(ImmutableSortedDictionary<ResourceId, string>.Empty);

    /// <summary>What the hypervisor can do.</summary>
    Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default);

    /// <summary>Spawns a guest paused under the gate's lock, and resumes it only if the gate is still open.</summary>
    Task<StartOutcome> StartAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default);

    /// <summary>
    /// Waits for the starts in progress. Each of their guests is then either running and listed, or dead.
    /// </summary>
    Task SettleAsync();

    /// <summary>Asks a guest to shut down; kills it when the timeout has passed.</summary>
    Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default);

    /// <summary>
    /// Calls back once for each guest that exits. The callback must only forward the event. Dispose the result to
    /// unsubscribe.
    /// </summary>
    IDisposable Watch(Action<GuestExit> onExit);
}
