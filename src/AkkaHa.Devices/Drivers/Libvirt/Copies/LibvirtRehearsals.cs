using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Devices.Drivers.Libvirt.Checks;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>Both sides of a rehearsal with libvirt.</summary>
internal sealed class LibvirtRehearsals(
    LibvirtSettings settings, LibvirtFiles files, DomainClient client, HostCheck check, TimeProvider time)
{
    private volatile Export? _last;

    private sealed record Export(ResourceId Guest, Workspace Workspace);

    public async Task<RehearsalOutcome> RunCopyAsync(VmDefinition guest, Workspace workspace, CopyBoot? boot)
    {
        // The check covers what the copy does without: the real disks, networks, secrets and host devices.
        var problems = await check.RunAsync([guest], workspace.Ended).ConfigureAwait(false);
        // A libvirt that is down is the node's problem, and not a failure of each guest.
        await DomainClient.RequireAsync(client.Api.PingAsync()).ConfigureAwait(false);
        return problems.TryGetValue(guest.Id, out var problem)
            ? RehearsalOutcome.Failure(problem)
            : await new CopyRun(settings, client.Api, files, workspace, time).RunAsync(guest, boot).ConfigureAwait(false);
    }

    public Task<LocalExport> ExportAsync(VmDefinition guest, Workspace workspace)
    {
        _last = new(guest.Id, workspace);
        return new PullBackup(settings, client.Api, files, workspace).BeginAsync(guest.Uuid);
    }

    /// <summary>Ends a guest's export: libvirt runs one job on a domain at a time.</summary>
    public Task YieldToMigrationAsync(ResourceId id) => _last is { } export && export.Guest == id
        ? export.Workspace.YieldAsync($"{id} is migrating", CancellationToken.None)
        : Task.CompletedTask;
}
