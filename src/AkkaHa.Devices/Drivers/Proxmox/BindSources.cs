using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage.Fingerprints;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Adds a container's bind mounts to the data that the nodes compare.</summary>
internal sealed class BindSources(ProxmoxCluster cluster) : IDiskSources
{
    public ListSources BeginListing() => ListAsync;

    private async Task<IReadOnlyList<DiskSource>?> ListAsync(ResourceDefinition guest)
    {
        if (guest.Id.Kind != ResourceKind.Ct || guest.Driver?.Name != DriverDefinition.Proxmox)
            return null;
        var view = await cluster.RecentAsync().ConfigureAwait(false);
        if (view.Guests.GetValueOrDefault(guest.Id) is not { } config)
            return null;
        var directories = new GuestSummary(config, view).BindMounts.Select(
            path => new DiskSource(path, cluster.Host.Root + path, DiskRole.Directory, HasHeader: false));
        return [.. guest.AllDisks.Select(DiskSource.Of), .. directories];
    }
}
