using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.ByHand;

/// <summary>
/// The live migration of a driver, which also answers for the guests that were started past it. HA has no monitor of those and cannot send them. The driver would say
/// that it does not know where their migration stands, and that is asked again without end.
/// </summary>
internal sealed class StrayMigration(ILiveMigration driver, StrayGuests strays) : ILiveMigration
{
    public Task<IncomingOutcome> PrepareIncomingAsync(VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default) =>
        driver.PrepareIncomingAsync(definition, token, listen, cancellationToken);

    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress, CancellationToken cancellationToken = default) =>
        Told(id, await driver.CopyToSwitchOverAsync(id, address, limits, onProgress, cancellationToken).ConfigureAwait(false), MigrationStage.Failed);

    public Task<MigrationOutcome> CompleteAsync(ResourceId id, CancellationToken cancellationToken = default) => driver.CompleteAsync(id, cancellationToken);

    public Task<MigrationOutcome> CancelMigrationAsync(ResourceId id, CancellationToken cancellationToken = default) => driver.CancelMigrationAsync(id, cancellationToken);

    public async Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default) =>
        Told(id, await driver.MigrationAsync(id, cancellationToken).ConfigureAwait(false), MigrationStage.None);

    private MigrationOutcome Told(ResourceId id, MigrationOutcome outcome, MigrationStage ofStray) => outcome.Stage == MigrationStage.Unknown && strays.Of(id) is not null
        ? new MigrationOutcome(ofStray, $"{id} was started by hand, so HA has no monitor of it and cannot migrate it. It runs on here. To stop it and start it on another node: akkaha relocate {id} NODE")
        : outcome;
}
