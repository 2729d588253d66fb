using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Unmanaged;

/// <summary>
/// Wraps a driver's live migration for the VM host. It records which migrations HA ordered and cancels no other,
/// because that destination may already run. It also answers for unmanaged instances, which HA cannot migrate without a
/// monitor connection: the driver would report an unknown stage, and would be polled forever.
/// </summary>
internal sealed class HostMigration(
    ILiveMigration driver, UnmanagedInstances unmanaged, Departures outgoing, ReplacedImages images) : ILiveMigration
{
    private readonly ConcurrentDictionary<ResourceId, bool> _copying = new();

    public Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        outgoing.Forget(definition.Id);
        return driver.PrepareIncomingAsync(definition, token, listen, cancellationToken);
    }

    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default)
    {
        var before = (await driver.MigrationAsync(id, cancellationToken).ConfigureAwait(false)).Stage;
        if (before is MigrationStage.Copying or MigrationStage.AtSwitchOver && !IsOwn(id))
            return LeftAlone(id);
        // The image may have been replaced since the last report, on which the CRM has decided.
        if (before is not (MigrationStage.Copying or MigrationStage.AtSwitchOver or MigrationStage.Completed)
            && await images.CheckAsync(id).ConfigureAwait(false) is { } replaced)
            return new(MigrationStage.Failed, $"{id} stays: {replaced.Path} no longer names the file that it uses.");
        _copying[id] = true;
        try
        {
            if (before != MigrationStage.Unknown)
                outgoing.Sending(id);
            var outcome = await driver.CopyToSwitchOverAsync(id, address, limits, onProgress, cancellationToken)
                .ConfigureAwait(false);
            return Record(id, outcome, MigrationStage.Failed);
        }
        finally
        {
            _copying.TryRemove(id, out _);
        }
    }

    public async Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        outgoing.Note(id, await driver.CompleteAsync(id, cancellationToken).ConfigureAwait(false));

    public async Task<MigrationOutcome> CancelMigrationAsync(
        ResourceId id, CancellationToken cancellationToken = default) =>
        !IsOwn(id)
        && (await driver.MigrationAsync(id, cancellationToken).ConfigureAwait(false)).Stage == MigrationStage.Copying
            ? LeftAlone(id)
            : outgoing.Note(id, await driver.CancelMigrationAsync(id, cancellationToken).ConfigureAwait(false));

    public async Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Record(id, await driver.MigrationAsync(id, cancellationToken).ConfigureAwait(false), MigrationStage.None);

    /// <summary>
    /// Corrects the result of a scan: a guest that HA is migrating must not be reported as migrating manually. It also
    /// polls HA's migrations, since one may have ended unnoticed and the next one would then pass for HA's.
    /// </summary>
    public async Task<IReadOnlyList<RunningGuest>> ReconcileAsync(
        IReadOnlyList<RunningGuest> guests, CancellationToken cancellationToken)
    {
        bool IsRunning(ResourceId id) => guests.Any(guest => guest.Id == id && guest.State == RunState.Running);
        foreach (var id in outgoing.BeingSent.Where(id => !_copying.ContainsKey(id) && IsRunning(id)))
        {
            var outcome = await driver.MigrationAsync(id, cancellationToken).ConfigureAwait(false);
            if (!_copying.ContainsKey(id))
                outgoing.Note(id, outcome);
        }

        bool IsOwnSource(RunningGuest guest) => guest is { Standstill: Standstill.Leaving, Id: { } id } && IsOwn(id);
        return [.. guests.Select(guest => IsOwnSource(guest) ? guest with { Standstill = Standstill.Unsaid } : guest)];
    }

    private bool IsOwn(ResourceId id) => outgoing.BeingSent.Contains(id);

    private static MigrationOutcome LeftAlone(ResourceId id) =>
        new(MigrationStage.Failed, $"{id} is being migrated manually, and HA does not interfere.");

    private MigrationOutcome Record(ResourceId id, MigrationOutcome outcome, MigrationStage unmanagedStage) =>
        outgoing.Note(id, outcome.Stage == MigrationStage.Unknown && unmanaged.Of(id) is not null
            ? new MigrationOutcome(
                unmanagedStage,
                $"{id} was started manually, so HA has no monitor connection and cannot migrate it. "
                + $"It keeps running here. To restart it on another node: akkaha relocate {id} NODE")
            : outcome);
}
