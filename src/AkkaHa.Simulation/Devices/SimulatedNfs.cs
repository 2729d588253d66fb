using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage.Nfs;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>An NFSv4 server, which keeps a dead host's image locks until its lease ends or the host mounts again.</summary>
internal sealed class SimulatedNfs(SimulatedWorld world)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(90);

    private readonly Dictionary<ResourceId, (Machine Holder, TimeSpan Until)> _stale = [];

    /// <summary>Whether it accepts releases, but keeps the locks.</summary>
    public bool IgnoresReleases { get; set; }

    /// <summary>How long a release takes to arrive.</summary>
    public TimeSpan Latency { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The machines whose host name is not their node's name.</summary>
    public Dictionary<Machine, string> HostNames { get; } = [];

    public int Releases { get; private set; }

    public INfsLocks LocksOf(Machine machine, Coroutines process) => new Client(this, machine, process);

    public bool IsLocked(ResourceId guest) => _stale.TryGetValue(guest, out var held) && world.Elapsed < held.Until;

    public void OnPowerCut(Machine machine)
    {
        foreach (var guest in machine.Guests.Values.Where(guest => guest.State == RunState.Running))
            _stale[guest.Id] = (machine, world.Elapsed + Lease);
    }

    public void DropLocks(Machine holder)
    {
        foreach (var guest in _stale.Where(each => each.Value.Holder == holder).ToList())
            _stale.Remove(guest.Key);
    }

    private string OwnerOf(Machine machine) => HostNames.GetValueOrDefault(machine, machine.Name.Value);

    private void Release(Machine by, string owner)
    {
        Releases++;
        foreach (var holder in world.Machines.Values.Where(machine => OwnerOf(machine) == owner))
        {
            world.Oracles.Released(by, holder, "the NFS locks");
            if (!IgnoresReleases)
                DropLocks(holder);
        }
    }

    private sealed class Client(SimulatedNfs server, Machine machine, Coroutines process) : INfsLocks
    {
        public ImmutableList<NfsClient> OwnClients => [new("shared", "server", 2, server.OwnerOf(machine))];

        public Task ReleaseAsync(NfsClient client, TimeSpan deadline) => process.Run(async () =>
        {
            var timeout = machine.InWorldTime(deadline - machine.BootTime);
            await process.Delay(TimeSpan.FromTicks(Math.Clamp(timeout.Ticks, 0, server.Latency.Ticks)));
            if (timeout < server.Latency || machine.BootTime >= deadline || machine.Storage != StorageState.Healthy)
                throw new IOException("the server did not answer in time");
            server.Release(machine, client.Owner);
        });
    }
}
