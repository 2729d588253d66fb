using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Bounds of a live migration.</summary>
public sealed record MigrationLimits
{
    /// <summary>The maximum in bytes per second; null for no limit.</summary>
    public long? BandwidthBytes { get; init; }

    /// <summary>How long the guest may be paused at the switch-over. Copying continues until this can be met.</summary>
    public TimeSpan Downtime { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>How far <see cref="Downtime"/> is raised for a guest that does not converge; null for never.</summary>
    public TimeSpan? MaxDowntime { get; init; }

    /// <summary>Whether the CPUs of a guest that changes its memory too quickly are throttled.</summary>
    public bool AutoConverge { get; init; } = true;

    /// <summary>Aborts migrations when their host must shut down.</summary>
    public MigrationDeadline? Deadline { get; init; }

    /// <summary>
    /// The time allowed to reach the switch-over. After it, the migration is cancelled and the guest keeps running on
    /// the source.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Called once by a driver whose platform stops the source by itself, as soon as the destination has the whole
    /// guest and the source can never run again. The copy must then end with <see cref="MigrationStage.AtSwitchOver"/>.
    /// </summary>
    internal Action? OnMigratedAway { get; init; }

    /// <summary>Whether <see cref="Timeout"/> grows with the guest's memory.</summary>
    internal bool IsTimeoutAuto { get; init; }

    /// <summary>The limits for a guest of this size.</summary>
    internal MigrationLimits For(int memoryMib) =>
        IsTimeoutAuto ? this with { Timeout = GuestTimeouts.Migration(memoryMib) } : this;

    /// <summary>
    /// The disks that the destination has opened. A guest that was started with other disks is not migrated. Null if
    /// they are known to match.
    /// </summary>
    public IReadOnlyList<DiskDefinition>? Disks { get; init; }
}

/// <summary>
/// Moves a running guest to another node. The caller must keep this order: prepare the destination; copy up to the
/// switch-over; commit the new owner; complete; resume the destination (<see cref="IHypervisor.ContinueAsync"/>), but
/// only after the source has answered <see cref="MigrationStage.Completed"/> or is proven dead; kill the source's
/// leftover process.
/// </summary>
public interface ILiveMigration
{
    /// <summary>
    /// On the destination: prepares to receive the guest, paused. Until it is resumed, it executes nothing, and its
    /// disks are neither locked nor written. It need not have a process before the source sends it.
    /// </summary>
    /// <param name="definition">The guest.</param>
    /// <param name="token">The token of the migration.</param>
    /// <param name="listen">The listen address: <c>tcp:HOST:PORT</c> (0 for a free port) or <c>unix:PATH</c>.</param>
    /// <param name="cancellationToken">Cancels the attempt and kills any spawned process.</param>
    Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default);

    /// <summary>
    /// On the source: copies until the guest is paused at the switch-over. After a cancellation or an exceeded limit,
    /// the guest keeps running here.
    /// </summary>
    Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default);

    /// <summary>On the source, after the new owner is committed: hands over.</summary>
    Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>On the source: aborts an incomplete migration. The guest keeps running here.</summary>
    Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>On the source: the migration's status, even after a daemon restart.</summary>
    Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default);
}

/// <summary>The part of a VM host that receives guests. An incoming migration passes the gate like a start.</summary>
internal interface IMigrationHost
{
    /// <summary>The source's side; null if the hypervisor does not migrate.</summary>
    ILiveMigration? Migration { get; }

    /// <summary>Spawns a paused migration target, if the gate is open. Closing the gate meanwhile kills it.</summary>
    Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default);

    /// <summary>
    /// Resumes a guest that has arrived, if the gate is open and its owner records can be acquired. If a record forbids
    /// it, the instance is killed.
    /// </summary>
    Task<StartOutcome> ContinueIncomingAsync(
        VmDefinition definition, Token token, CancellationToken cancellationToken = default);
}
