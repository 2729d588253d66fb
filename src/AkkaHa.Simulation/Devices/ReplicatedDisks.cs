using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>
/// A platform that keeps one container on a local disk, and replicates it to all other machines. Like the Proxmox
/// driver, it migrates the disk from a holder that it can reach, and otherwise asks the core for the use of a replica.
/// </summary>
internal sealed class ReplicatedDisks(SimulatedWorld world, ResourceId id, Machine holder)
{
    private readonly Dictionary<Machine, StorageContent> _copies = new() { [holder] = new() };
    private readonly Dictionary<Machine, DateTimeOffset> _syncedAt = [];

    /// <summary>The machine with the newest disk.</summary>
    public Machine Holder { get; private set; } = holder;

    /// <summary>The machines that have left the platform's own cluster, as without corosync.</summary>
    public HashSet<Machine> Outside { get; } = [];

    public int Failovers { get; private set; }

    private DateTimeOffset Now => world.EventLoop.Start + world.Elapsed;

    public StorageContent? ContentOf(ResourceId guest, Machine machine) => guest == id ? _copies[machine] : null;

    public ImmutableSortedDictionary<ResourceId, DateTimeOffset>? ReplicasOn(Machine machine) =>
        machine != Holder && _syncedAt.TryGetValue(machine, out var at)
            ? ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty.Add(id, at)
            : null;

    /// <summary>A run of all jobs. It overwrites whatever a former holder has.</summary>
    public void Replicate()
    {
        foreach (var machine in world.Machines.Values.Where(each => IsMember(Holder) && IsMember(each)))
        {
            _syncedAt[machine] = Now;
            if (machine != Holder)
                _copies[machine] = world.Oracles.Data.Copy(_copies[Holder]);
        }
    }

    /// <summary>Makes a machine the holder for a start. Returns why the start must wait, or null.</summary>
    public string? Fetch(ResourceId started, Machine machine)
    {
        if (started != id)
            return null;
        if (!IsMember(machine))
            return "the platform has no quorum";
        var guest = world.Oracles.State.Resources[id];
        if (!IsMember(Holder))
        {
            var proven = HostStates.Of(world.Oracles.State.Nodes[Holder.Name]);
            var replica = new DiskReplica(_syncedAt[machine], DateTimeOffset.MaxValue);
            if (ReplicaLag.TakeRefusal(guest, Holder.Name.Value, proven, replica, Now) is { } refusal)
                return refusal;
            var copiedAt = _syncedAt[machine] - world.EventLoop.Start;
            world.Oracles.Data.FailsOver(guest.Definition, Holder, _copies[machine], copiedAt);
            Failovers++;
        }
        else if (machine != Holder)
        {
            Replicate();
        }

        Holder = machine;
        var read = guest.Definition with { Driver = guest.Definition.Driver! with { Source = machine.Name } };
        if (DefinitionDuties.Update(guest, read) is { } update)
            machine.Daemon!.Ask(new Submit(update), _ => { });
        return null;
    }

    private bool IsMember(Machine machine) => machine is { IsOn: true, IsBooting: false } && !Outside.Contains(machine);
}
