using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>A storage with a blocklist. Each guest process is one client.</summary>
internal sealed class SimulatedStorageFence(Machine machine, Coroutines process) : IStorageFence
{
    private static readonly TimeSpan ShortestCall = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(1);

    public Task RegisterAsync(GuestInstance instance) => Call(() =>
        machine.World.StorageClients[instance] = machine.Guests.TryGetValue(instance.Id, out var guest)
            ? AddressOf(guest)
            : throw new IOException("it has no client"));

    public Task<IReadOnlyList<StorageClient>> FindAsync(GuestInstance instance) =>
        Call<IReadOnlyList<StorageClient>>(() => machine.World.StorageClients.TryGetValue(instance, out var address)
            ? instance.Disks.ConvertAll(disk => new StorageClient(disk, address))
            : throw new IOException("its clients are not registered"));

    public Task BlockAsync(IReadOnlyList<StorageClient> clients) => Call(() =>
    {
        foreach (var guest in machine.World.Machines.Values.SelectMany(host => host.Guests.Values))
        {
            var blocked = clients.Where(client => client.Address == AddressOf(guest));
            guest.BlockedDisks.UnionWith(blocked.Select(client => client.Disk.Path));
        }

        machine.World.Trace.Add(machine.Name.Value, $"blocklists {string.Join(", ", clients.Select(c => c.Address))}");
        return true;
    });

    private static string AddressOf(Guest guest) => FormattableString.Invariant($"{guest.Boot}/{guest.ProcessId}");

    private Task<T> Call<T>(Func<T> call) => process.Run(async () =>
    {
        await process.Delay(machine.Chance.Span(ShortestCall, LongestCall));
        return machine.Storage == StorageState.Healthy ? call() : throw new IOException("the storage does not answer");
    });
}
