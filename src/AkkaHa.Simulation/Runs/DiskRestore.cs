using System.Collections.Immutable;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An operator restores a node's state log from an older backup (<c>state restore</c>) and is wrong: other voters live, and hold what is newer.
/// </summary>
internal sealed class DiskRestore(SimulatedWorld world, Chance chance)
{
    private (NodeName Node, Guid Replica)? _last;

    /// <summary>Whether the operator restores with <c>--disarm</c>.</summary>
    public bool Disarms { get; init; }

    /// <summary>Whether a restored node waits for its vote: as long as it does, no other one can be spared.</summary>
    public bool IsOpen => _last is { } last && world.Oracles.Log.Voters.TryGetValue(last.Node, out var voter) && voter.Replica == last.Replica;

    /// <summary>Makes a backup now, and puts it back a while later.</summary>
    public void Begin(NodeName node)
    {
        // Of a disk that cannot be read there is no backup to make.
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
        if (IsOpen || machine.IsUnplugged || machine.Disk.Health == DiskHealth.Broken || replica.Configuration is null || !voters.ContainsKey(node) || !CanSpare(node))
            return;
        machine.Unplug();
        PutBack(machine, backup);
        _last = (node, voters[node].Replica);
        machine.PlugIn();
    }

    /// <summary>Restores a node that goes on from the backup, and others with it. Their daemons are stopped. All that was committed since the backup is lost.</summary>
    public void RollBack(DiskCopy backup, Machine machine, params IEnumerable<Machine> others)
    {
        machine.Disk.Interrupt();
        world.Oracles.Rewind(Read(machine.Name, backup).Log.LastIndex);
        foreach (var each in others.Prepend(machine))
            PutBack(each, backup);
    }

    private void PutBack(Machine machine, DiskCopy backup)
    {
        var replica = Read(machine.Name, backup);
        world.Trace.Add("operator", FormattableString.Invariant($"{machine.Name} gets back the state log that it had at entry {replica.Log.LastIndex}"));
        var then = Restoration.Of(replica, Read(machine.Name, machine.Disk.Copy(ReplicaActor.Id)), disarms: Disarms);
        machine.Disk.Restore(ReplicaActor.Id, backup, [.. then]);
        world.Oracles.Restored(machine, [.. Events(backup), .. then]);
    }

    /// <summary>
    /// Whether the others have enough on their disks without this one. While a voter is being replaced, whose replica is gone, the old voters must still
    /// confirm it: to take another one's memory then is to lose a majority, which no cluster mends by itself.
    /// </summary>
    private bool CanSpare(NodeName node)
    {
        var voters = world.Oracles.Log.Voters;
        var sound = from other in voters.Keys
                    where other != node && world.Machine(other).Disk.Health != DiskHealth.Broken
                    let replica = Read(other, world.Machine(other).Disk.Copy(ReplicaActor.Id))
                    where replica is { Learns: null, Committed: { } committed } && committed.Voters.Values.All(v => voters.GetValueOrDefault(v.Node)?.Replica == v.Replica)
                    select other;
        return sound.Count() >= Majorities.Of(voters.Count);
    }

    private static Replica Read(NodeName node, DiskCopy copy) => Replica.Recover(node, LogSettings.Default, Events(copy));

    private static ImmutableArray<JournalEvent> Events(DiskCopy copy)
    {
        var image = copy.Snapshots.OrderBy(s => s.Metadata.SequenceNr).LastOrDefault();
        return
        [
            .. (image.Snapshot as ReplicaImage)?.Events ?? [],
            .. copy.Journal.Where(e => e.SequenceNr > (image.Metadata?.SequenceNr ?? 0)).Select(e => e.Payload).OfType<JournalEvent>(),
        ];
    }
}
