using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>
/// Both sides of a live migration. The destination spawns nothing: its libvirt creates the instance when the source
/// sends it, and the instance stays paused until it is resumed through the gate. The source's process exits at the
/// switch-over.
/// </summary>
internal sealed class GuestTransfer(
    LibvirtSettings settings, GuestTable table, GuestMonitor monitor, GuestLifecycle lifecycle, MigrationMarks marks,
    LibvirtMigration migration, MigrationEncryption encryption, DomainStore store, TimeProvider time)
{
    public async Task<IncomingOutcome> PrepareIncomingAsync(
        VmDefinition definition, Token token, string listen, CancellationToken cancellationToken = default)
    {
        if (settings.MigrationUri is not { } uri)
            return new IncomingOutcome(
                new StartOutcome(
                    StartVerdict.Failed,
                    $"{definition.Id} cannot be received: akkaha.hypervisor.libvirt.migration-uri is off on {settings.Node}."));
        if (await lifecycle.ObstacleAsync(definition, cancellationToken).ConfigureAwait(false) is { } obstacle)
            return new IncomingOutcome(obstacle);
        var keepsDomain = definition.Driver is { IsFollowed: true };
        try
        {
            Directory.CreateDirectory(settings.RunDirectory);
            marks.ForgetSending(definition.GuestName);
            if (keepsDomain)
                await store.ExpectAsync(definition, cancellationToken).ConfigureAwait(false);
            marks.NoteArrival(definition.GuestName, token);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new IncomingOutcome(
                new StartOutcome(StartVerdict.Failed, $"{definition.Id} cannot be received: {e.Message}"));
        }

        table.Listen();
        var here = await encryption
            .OfferAsync(LibvirtDestination.Here(settings, uri, listen, token) with { KeepsDomain = keepsDomain })
            .ConfigureAwait(false);
        return new IncomingOutcome(
            new StartOutcome(StartVerdict.Started, $"Waiting for the incoming migration of {definition.Id}."),
            $"{here}");
    }

    public async Task<MigrationOutcome> CopyToSwitchOverAsync(
        ResourceId id, string address, MigrationLimits limits, Action<MigrationProgress> onProgress,
        CancellationToken cancellationToken = default)
    {
        // First, because it may wait, and the checks below must be fresh.
        var target = LibvirtDestination.Parse(address);
        using var offered = await encryption.OpenAsync(target, cancellationToken).ConfigureAwait(false);
        if (monitor.OperationOn(id) is { Rule.DelaysMove: true } operation)
        {
            return new MigrationOutcome(
                MigrationStage.Failed, $"{id} was not migrated: it must wait for {operation.Text}. It stays here.");
        }

        if (table.Find(id) is not { } guest)
            return new MigrationOutcome(MigrationStage.Unknown, $"{id} is not active on this node.");
        if (target is null)
            return new MigrationOutcome(
                MigrationStage.Failed,
                $"{id} was not migrated: the target node does not use libvirt. It keeps running here.");
        var described = await migration.PrepareAsync(guest, limits).ConfigureAwait(false);
        var channel = described.Problem is null ? offered.For(described.Value!, target) : offered;
        if ((described.Problem ?? channel.Refusal) is { } refusal)
            return new MigrationOutcome(MigrationStage.Failed, $"{id} was not migrated: {refusal}. It stays here.");
        var outgoing = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        guest.OutgoingMigration = outgoing.Task;
        var hasMigrated = false;
        try
        {
            if (target.KeepsDomain)
                await store.BeginMigrationAsync(guest.Uuid).ConfigureAwait(false);

            // A later daemon must know that the guest may be paused with nobody left to resume it.
            marks.NoteSending(guest.Name, $"{target with { Ticket = null }}");
            var outcome = await migration.SendAsync(
                guest, id, described.Value!, target, channel, limits, onProgress, cancellationToken)
                .ConfigureAwait(false);
            hasMigrated = outcome.Stage == MigrationStage.AtSwitchOver;
            if (hasMigrated)
                marks.MigratedAway[guest.Name] = true;
            if (hasMigrated || outcome.Stage == MigrationStage.Failed)
                marks.ForgetSending(guest.Name);
            return outcome;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new MigrationOutcome(
                MigrationStage.Failed, $"{id} was not migrated: {e.Message} It keeps running here.");
        }
        finally
        {
            store.EndMigration(guest.Uuid);
            outgoing.SetResult(hasMigrated);
            // The exit must be reported before anyone queries the migration's result.
            if (hasMigrated && await guest.Process.KillAndWaitAsync(settings.Timeouts.Death, time).ConfigureAwait(false))
                await guest.ExitReported.Task.ConfigureAwait(false);
        }
    }

    public async Task<MigrationOutcome> CancelMigrationAsync(
        ResourceId id, CancellationToken cancellationToken = default)
    {
        if (table.Find(id) is not { } guest)
            return await MigrationAsync(id, cancellationToken).ConfigureAwait(false);
        // The timeout is short: a new daemon reports nothing until this returns, and would be fenced if libvirt stays
        // down here or on the destination. The caller retries.
        var outcome = await migration.AbortAndResumeAsync(
            guest, id, marks.DestinationOf(guest), "it was cancelled", settings.Timeouts.Command).ConfigureAwait(false);
        if (outcome.Stage == MigrationStage.Failed)
            marks.ForgetSending(guest.Name);
        return outcome;
    }

    public Task<MigrationOutcome> MigrationAsync(ResourceId id, CancellationToken cancellationToken = default)
    {
        var name = VmDefinition.NameOf(id);
        return Task.FromResult(
            marks.MigratedAway.ContainsKey(name) ? new MigrationOutcome(MigrationStage.Completed, $"{id} was handed over.")
            : table.Find(id) is null && table.Held.Find(id) is null
                ? new MigrationOutcome(MigrationStage.Unknown, $"{id} is not active on this node.")
            : marks.IsSending(name) ? new MigrationOutcome(MigrationStage.Copying, $"{id} is being copied.")
            : new MigrationOutcome(MigrationStage.None, $"{id} is not being migrated."));
    }
}
