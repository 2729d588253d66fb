using System.Collections.Immutable;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An operator mistakenly restores a node's state log from an older backup (<c>state restore</c>), although other
/// voters are alive and have newer entries.
/// </summary>
internal sealed class DiskRestore(SimulatedWorld world, Chance chance)
{
    private (NodeName Node, Guid Replica)? _last;

    /// <summary>Whether the operator restores with <c>--disarm</c>.</summary>
    public bool Disarms { get; init; }

    /// <summary>
    /// Whether a restored node still waits for its vote. Until it has one, no other voter can be spared.
    /// </summary>
    public bool IsOpen => _last is { } last
        && world.Oracles.Log.Voters.TryGetValue(last.Node, out var voter) && voter.Replica == last.Replica;

    /// <summary>Takes a backup now, and restores it later.</summary>
    public void Begin(NodeName node)
    {
        // An unreadable disk cannot be backed up.
        if (world.Machine(node).Disk.Health == DiskHealth.Broken)
            return;
        var backup = world.Machine(node).Disk.Copy(ReplicaActor.Id);
        world.Loop.After(chance.Span(TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(60)), () => Restore(node, backup));
    }

    private void Restore(NodeName node, DiskCopy backup)
    {
        var voters = world.Oracles.Log.Voters;
        var machine = world.Machine(node);
        var replica = Read(node, backup);
        var isUnavailable = machine.IsUnplugged || machine.Disk.Health == DiskHealth.Broken;
        if (IsOpen || isUnavailable || replica.Configuration is null || !voters.ContainsKey(node) || !CanSpare(node))
            return;
        machine.Unplug();
        Install(machine, backup);
        _last = (node, voters[node].Replica);
        machine.PlugIn();
    }

    /// <summary>
    /// Restores the backup on a machine and on the others given, whose daemons must be stopped. Everything committed
    /// since the backup is lost.
    /// </summary>
    public void RollBack(DiskCopy backup, Machine machine, params IEnumerable<Machine> others)
    {
        machine.Disk.Interrupt();
        world.Oracles.Rewind(Read(machine.Name, backup).Log.LastIndex);
        foreach (var each in others.Prepend(machine))
            Install(each, backup);
    }

    private void Install(Machine machine, DiskCopy backup)
    {
        var replica = Read(machine.Name, backup);
        world.Trace.Add("operator", FormattableString.Invariant(
            $"{machine.Name} gets back the state log that it had at entry {replica.Log.LastIndex}"));
        var then = Restoration.Of(replica, Read(machine.Name, machine.Disk.Copy(ReplicaActor.Id)), disarms: Disarms);
        machine.Disk.Restore(ReplicaActor.Id, backup, [.. then]);
        world.Oracles.Restored(machine, [.. backup.Events(), .. then]);
    }

    /// <summary>
    /// Whether the other voters' disks still form a majority. While a voter with a lost replica is being replaced, the
    /// old voters must confirm the change. Restoring another one then would lose the majority for good.
    /// </summary>
    private bool CanSpare(NodeName node)
    {
        var voters = world.Oracles.Log.Voters;
        var intact = from other in voters.Keys
                     where other != node
                     where world.Machine(other) is { IsUnplugged: false, Disk.Health: not DiskHealth.Broken }
                     let replica = Read(other, world.Machine(other).Disk.Copy(ReplicaActor.Id))
                     where replica is { Learns: null, Committed: { } committed }
                         && committed.Voters.Values.All(v => voters.GetValueOrDefault(v.Node)?.Replica == v.Replica)
                     select other;
        return intact.Count() >= Majorities.Of(voters.Count);
    }

    private static Replica Read(NodeName node, DiskCopy copy) => copy.ReplicaOf(node);
}
