using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>
/// The live migration of a driver, as the VM host offers it. It notes which migrations are HA's own, and answers for the guests that were started past the driver. HA has no
/// monitor of those and cannot send them. The driver would say that it does not know where their migration stands, and that is asked again without end.
/// </summary>
internal sealed class HostMigration(ILiveMigration driver, StrayGuests strays, Departures departures) : ILiveMigration
{
    public Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        departures.Forget(definition.Id);
        return driver.PrepareIncomingAsync(definition, token, listen, cancellationToken);
    }

    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken = default)
    {
        departures.Sending(id);
        return Told(id, await driver.CopyToSwitchOverAsync(id, address, limits, onProgress, cancellationToken).ConfigureAwait(false), MigrationStage.Failed);
    }

    public async Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        departures.Note(id, await driver.CompleteAsync(id, cancellationToken).ConfigureAwait(false));

    public async Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        departures.Note(id, await driver.CancelMigrationAsync(id, cancellationToken).ConfigureAwait(false));

    public async Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Told(id, await driver.MigrationAsync(id, cancellationToken).ConfigureAwait(false), MigrationStage.None);

    private MigrationOutcome Told(ResourceId id, MigrationOutcome outcome, MigrationStage ofStray) => departures.Note(id, outcome.Stage == MigrationStage.Unknown && strays.Of(id) is not null
        ? new MigrationOutcome(ofStray, $"{id} was started by hand, so HA has no monitor of it and cannot migrate it. It runs on here. To stop it and start it on another node: akkaha relocate {id} NODE")
        : outcome);
}
