using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Bounds of a live migration.</summary>
public sealed record MigrationLimits
{
    /// <summary>Bytes per second at most; null for as fast as the network goes.</summary>
    public long? BandwidthBytes { get; init; }

    /// <summary>How long the guest may stand still at the switch-over; the copying goes on until this can be kept.</summary>
    public TimeSpan Downtime { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>How far <see cref="Downtime"/> is raised for a guest that does not converge; null for never.</summary>
    public TimeSpan? MaxDowntime { get; init; }

    /// <summary>Whether the CPUs of a guest that changes its memory too quickly are throttled.</summary>
    public bool AutoConverge { get; init; } = true;

    /// <summary>Ends migrations early when their host must shut down.</summary>
    public MigrationDeadline? Deadline { get; init; }

    /// <summary>For reaching the switch-over; after it the migration is cancelled and the guest runs on where it was.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// Called once by a driver whose platform ends the source by itself, as soon as the destination has all of the guest
    /// and the source can never run again. The copy must then end with <see cref="MigrationStage.AtSwitchOver"/>.
    /// </summary>
    internal Action? OnLeft { get; init; }

    /// <summary>Whether <see cref="Timeout"/> grows with the guest's memory.</summary>
    internal bool IsTimeoutAuto { get; init; }

    /// <summary>The limits for a guest of this size.</summary>
    internal MigrationLimits For(int memoryMib) =>
        IsTimeoutAuto ? this with { Timeout = GuestTimeouts.Migration(memoryMib) } : this;

    /// <summary>The disks that the destination has opened: a guest that was started with others is not sent. Null where they are known to be its own.</summary>
    public IReadOnlyList<DiskDefinition>? Disks { get; init; }
}

/// <summary>
/// Moves a running guest to another node. The order is the caller's: prepare the destination; copy to the switch-over; commit
/// the new owner; complete; continue the destination (<see cref="IHypervisor.ContinueAsync"/>) only after the source's answer
/// <see cref="MigrationStage.Completed"/> or a proof for the source; kill the source's shell.
/// </summary>
public interface ILiveMigration
{
    /// <summary>
    /// On the destination: makes the guest ready to arrive, paused. Nothing of it runs, and its disks are neither locked nor written, before
    /// it is continued. It need not have a process before the source sends it.
    /// </summary>
    /// <param name="definition">The guest.</param>
    /// <param name="token">The token of the migration.</param>
    /// <param name="listen">The address to listen on: <c>tcp:HOST:PORT</c> (port 0 takes a free one) or <c>unix:PATH</c>.</param>
    /// <param name="cancellationToken">Ends the attempt; what was spawned is killed.</param>
    Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default);

    /// <summary>
    /// On the source: copies until the guest stands still at the switch-over. Cancelling, or a limit that is passed, lets it run on here.
    /// </summary>
    Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken = default);

    /// <summary>On the source, after the new owner is committed: hands over.</summary>
    Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>On the source: gives the migration up before it has completed; the guest runs on here.</summary>
    Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>On the source: where it stands; also for a daemon that was restarted in the middle.</summary>
    Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default);
}

/// <summary>The part of a VM host that receives guests: the destination of a migration goes through the gate like a start.</summary>
public interface IMigrationHost
{
    /// <summary>The source's side; null if the hypervisor does not migrate.</summary>
    ILiveMigration? Migration { get; }

    /// <summary>Spawns a guest paused and incoming, if the gate is open; a closing that comes meanwhile kills it.</summary>
    Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lets a guest that has arrived run, if the gate is open and the record beside its disks can be taken; a copy that may not run for the
    /// sake of the record is killed.
    /// </summary>
    Task<StartOutcome> ContinueIncomingAsync(VmDefinition definition, Token token, CancellationToken cancellationToken = default);
}
