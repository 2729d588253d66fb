using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A Ceph cluster with a monitor, an OSD and a client on each machine. It takes no command from the loss of a monitor
/// until the others have held an election.
/// </summary>
internal sealed class SimulatedCeph(SimulatedWorld world)
{
    private const string Storage = "shared";

    private static readonly TimeSpan Detection = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Election = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    private TimeSpan _quorumAt;

    /// <summary>Whether the monitors keep all commands waiting.</summary>
    public bool IsStalled { get; set; }

    /// <summary>The OSDs and clients that were declared dead.</summary>
    public List<CephIdentity> Dead { get; } = [];

    public ICephHost HostOf(Machine machine, Coroutines process) => new Host(this, machine, process);

    public void OnPowerCut() => _quorumAt = world.Elapsed + Detection + Election;

    private bool HasQuorum => !IsStalled && world.Elapsed >= _quorumAt;

    private void CallElection() => _quorumAt = new[] { _quorumAt, world.Elapsed + Election }.Min();

    // 'osd down' takes only a number. Here it hits whatever runs under that number, to test the power reading alone.
    private void Release(Machine by, IEnumerable<CephIdentity> identities)
    {
        foreach (var identity in identities.Where(each => each.Role != CephRole.Monitor))
        {
            Dead.Add(identity);
            foreach (var holder in world.Machines.Values.Where(machine => Identities(machine).Contains(identity)))
                world.Oracles.Released(by, holder, $"the Ceph {identity.Role} {identity.Name}");
        }
    }

    private static ImmutableList<CephIdentity> Identities(Machine machine) =>
    [
        new(Storage, CephRole.Monitor, machine.Name.Value),
        new(Storage, CephRole.Osd, machine.Name.Value),
        new(Storage, CephRole.Client, machine.Boot.Id.Value),
    ];

    private sealed class Host(SimulatedCeph cluster, Machine machine, Coroutines process) : ICephHost
    {
        public ImmutableList<CephIdentity> OwnIdentities => Identities(machine);

        public Task ReleaseAsync(ImmutableList<CephIdentity> identities, TimeSpan deadline) => process.Run(async () =>
        {
            do
            {
                await process.Delay(Poll);
                if (machine.BootTime >= deadline)
                    throw new TimeoutException("the monitors did not answer in time", new IOException("timed out"));
            }
            while (!cluster.HasQuorum || machine.Storage != StorageState.Healthy);
            cluster.Release(machine, identities);
        });

        public Task AbandonAsync(CephIdentity dead, bool callsElection)
        {
            if (callsElection)
                cluster.CallElection();
            return Task.CompletedTask;
        }
    }
}
