using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>What a hypervisor can do beyond starting and stopping.</summary>
/// <param name="LiveMigration">Whether a running guest can move to another node.</param>
/// <param name="AcpiShutdown">Whether a guest can be asked to shut down by itself.</param>
/// <param name="Description">Its name, version and acceleration, for reports.</param>
public sealed record HypervisorCapabilities(bool LiveMigration, bool AcpiShutdown, string Description)
{
    /// <summary>The default versioned machine type; null if there is none or it is unknown.</summary>
    public string? Machine { get; init; }

    /// <summary>A new guest's default <see cref="CpuModel"/>; null if there is none or it is unknown.</summary>
    public string? Cpu { get; init; }
}

/// <summary>
/// Runs guests on this node. A driver never decides whether a guest may run: <see cref="IVmHost"/> wraps it and owns
/// the gate.
/// </summary>
/// <remarks>
/// A guest is a process in its own session, so it survives the daemon. <see cref="ListAsync"/> finds it again and
/// resumes watching it. External failures are never thrown.
/// </remarks>
public interface IHypervisor : IAsyncDisposable
{
    /// <summary>The driver's name in the configuration and in <see cref="DriverDefinition.Name"/>.</summary>
    string Kind { get; }

    /// <summary>The definitions that its platform keeps on this host; null if it keeps none.</summary>
    IDefinitionStore? Definitions => null;

    /// <summary>Queries the installed program for its capabilities.</summary>
    Task<HypervisorCapabilities> CapabilitiesAsync(CancellationToken cancellationToken = default);

    /// <summary>Checks whether this node could start these guests, without starting them.</summary>
    /// <returns>Those that it could not start, each with what is missing and the remedy.</returns>
    /// <exception cref="IOException">The platform does not answer, so nothing is known.</exception>
    Task<IReadOnlyDictionary<ResourceId, string>> CheckAsync(
        IReadOnlyList<VmDefinition> guests, CancellationToken cancellationToken = default) =>
        Task.FromResult<IReadOnlyDictionary<ResourceId, string>>(new Dictionary<ResourceId, string>());

    /// <summary>
    /// Spawns the guest paused: its disks are open and locked, but it has executed nothing. The process is created
    /// before the first await, so that the caller can hold a lock meanwhile.
    /// </summary>
    /// <param name="definition">What to start.</param>
    /// <param name="token">
    /// The order's token. It is stored with the guest, and <see cref="ListAsync"/> reports it.
    /// </param>
    /// <param name="cancellationToken">Cancels the attempt and kills any spawned process.</param>
    Task<StartOutcome> SpawnPausedAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default);

    /// <summary>Resumes a paused guest.</summary>
    Task<StartOutcome> ContinueAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks the guest to shut down; kills it when the timeout has passed. A cancellation withdraws the stop: it must
    /// end the call without a kill.
    /// </summary>
    Task<StopOutcome> StopAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default);

    /// <summary>Kills the guest's process and waits until it is gone.</summary>
    Task<StopOutcome> KillAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists and watches this driver's live guests on this node, including those of an earlier daemon.
    /// </summary>
    Task<IReadOnlyList<RunningGuest>> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Calls back once for each guest that exits, within 50 ms. The callback runs on a thread of the driver and must
    /// only forward the event. Dispose the result to unsubscribe.
    /// </summary>
    IDisposable Watch(Action<GuestExit> onExit);
}
