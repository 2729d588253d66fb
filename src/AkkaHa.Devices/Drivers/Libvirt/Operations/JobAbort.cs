using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;

namespace AkkaHa.Devices.Drivers.Libvirt.Operations;

/// <summary>Aborts backups and block jobs, which may last for good if the tool that began them has died.</summary>
internal sealed class JobAbort(Virsh virsh, GuestTable table, DomainOperations operations, TimeSpan timeout)
{
    /// <inheritdoc cref="IOperationAbort.AbortOperationAsync" />
    public async Task<GuestOperation?> RunAsync(ResourceId id)
    {
        if (table.Find(id) is not { } guest)
            return null;
        var operation = operations.Read(guest.Domain);
        string[]? abort = operation?.Kind switch
        {
            OperationKind.Backup => ["domjobabort", $"{guest.Uuid}"],
            // Without --pivot, the guest stays on the images that it uses now.
            OperationKind.BlockJob when operations.DiskWithJob(guest.Domain) is { } disk =>
                ["blockjob", $"{guest.Uuid}", disk, "--abort"],
            _ => null,
        };
        if (abort is null)
            return null;
        var answer = await virsh.RunAsync(timeout, CancellationToken.None, abort).ConfigureAwait(false);
        return answer.Problem is null ? operation : null;
    }
}
