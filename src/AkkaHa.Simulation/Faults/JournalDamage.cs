using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Faults;

/// <summary>Damages journals, but never so many that no majority is left intact.</summary>
internal sealed class JournalDamage(SimulatedWorld world)
{
    /// <summary>Ends the path of a disk in an altered record. No guest may start with it.</summary>
    public const string WrongPath = "-altered";

    private readonly Chance _chance = new(world.Settings.Seed, "journal damage");

    public void Inject(FaultKind kind, Machine machine, TimeSpan daemonAway)
    {
        if (!CanSpare(machine))
            return;
        if (kind != FaultKind.JournalRots)
            machine.CrashDaemon(daemonAway);
        world.Trace.Add("FAULT", $"the journal of {machine.Name} is damaged");
        if (kind == FaultKind.JournalLosesTail)
            machine.Disk.LoseTail(ReplicaActor.Id, _chance.Between(1, 5));
        else if (kind == FaultKind.JournalAltered)
            machine.Disk.Alter(ReplicaActor.Id, Altered);
        else
            machine.Disk.DamageRecord(ReplicaActor.Id, _chance);
    }

    // Nobody else has an uncommitted entry for certain, so its damage could not be told from the truth.
    private object? Altered(object record) =>
        record is EntriesAppended appended
        && appended.Entries.FirstOrDefault(IsOnAllVoters) is { Command: AddResource add } entry
            ? appended with
            {
                Entries = appended.Entries.Replace(entry, entry with { Command = WithWrongPath(add) }),
            }
            : null;

    private bool IsOnAllVoters(LogEntry entry) =>
        entry.Command is AddResource && world.Oracles.Log.Voters.Keys.All(world.Oracles.Log.HoldsAll)
        && entry.Index < world.Oracles.Log.CommittedEntries.Count;

    private static AddResource WithWrongPath(AddResource add) => add with
    {
        Definition = add.Definition with
        {
            Disks = [.. add.Definition.Disks.Select(disk => disk with { Path = disk.Path + WrongPath })],
        },
    };

    private bool CanSpare(Machine victim)
    {
        var voters = world.Oracles.Log.Voters;
        return !voters.IsEmpty && victim.Disk is { IsTampered: false, Health: not DiskHealth.Broken }
            // Two altered copies could be taken for a majority's, or leave three states.
            && !world.Machines.Values.Any(machine => machine.Disk.IsAltered)
            && voters.Keys.Count(node => node != victim.Name && IsIntact(node)) >= Majorities.Of(voters.Count);
    }

    // Until all know of a replacement's commit, an election needs a majority of the old voters too.
    private bool IsIntact(NodeName node) =>
        world.Machine(node).Disk is { IsTampered: false, Health: not DiskHealth.Broken } disk
        && disk.Copy(ReplicaActor.Id).ReplicaOf(node) is { Learns: null, Committed: { } committed } replica
        && committed == replica.Configuration && committed.Voters.Values.SequenceEqual(world.Oracles.Log.Voters.Values);
}
