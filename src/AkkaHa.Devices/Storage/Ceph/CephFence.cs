using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Storage.Ceph;

/// <summary>Fences a guest by blocklisting its Ceph clients, and no other client or daemon of its host.</summary>
/// <remarks>
/// It need not wait for the OSDs. A new client starts with an OSD map that has the entries, and an OSD holds a request
/// back until it has the sender's map (<c>PrimaryLogPG::do_request</c>).
/// </remarks>
internal sealed class CephFence(IReadOnlyCollection<StorageDefinition> storages, TimeProvider time) : IStorageFence
{
    // The monitors commit about once a second, so all clients of a node are blocklisted in parallel.
    private readonly DeviceThread _thread = new("Ceph fence", abandonedLimit: 512);

    public Task RegisterAsync(GuestInstance instance) => RunAsync(() =>
    {
        instance.Disks.ForEach(disk => new RbdClients(ImageOf(disk), instance).Register());
        return true;
    });

    public Task<IReadOnlyList<StorageClient>> FindAsync(GuestInstance instance) =>
        RunAsync<IReadOnlyList<StorageClient>>(() =>
        [
            .. from disk in instance.Disks
               from address in new RbdClients(ImageOf(disk), instance).Find()
               select new StorageClient(disk, address),
        ]);

    public Task BlockAsync(IReadOnlyList<StorageClient> clients) => Task.WhenAll(clients.Select(client => RunAsync(() =>
    {
        var image = ImageOf(client.Disk);
        new CephBlocklist(image.Access, time).Add(client.Address);
        return RbdLock.Find(image) is { IsHeldByLibrbd: true } held && held.Address == client.Address && held.Remove();
    })));

    private RbdImage ImageOf(DiskDefinition disk) => storages.All(storage => storage.Name != disk.Storage)
        ? throw new IOException($"the storage {disk.Storage} is not configured on this node")
        : RbdPath.Resolve(disk.Path, disk.Storage, storages)
            ?? throw new IOException($"a disk on {disk.Storage} is not a writable RBD image");

    private Task<T> RunAsync<T>(Func<T> call) => _thread.RunAsync(call, 2 * CephConnection.RequestTimeout, time);
}
