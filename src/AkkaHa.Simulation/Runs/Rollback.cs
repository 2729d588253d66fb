using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An operator puts the whole cluster back to a backup, by the steps of the manual: all that was committed since is lost. Where one node has the only vote,
/// the others run on meanwhile. Else they are switched off, and the node goes on alone (<c>quorum expected</c>).
/// </summary>
internal sealed class Rollback(SimulatedWorld world, OperatorClient client, DiskRestore disks, MajorityLoss majorityLoss, Chance chance)
{
    private static readonly TimeSpan RetryCommand = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private (DiskCopy Copy, bool HadOnlyVote)? _backup;
    private bool _hasBegun;

    /// <summary>Takes the votes of all other nodes, one after the other.</summary>
    public void TakeVotes(NodeName keeper)
    {
        var voters = world.Oracles.Log.Voters;
        if (_hasBegun || _backup is not null || HasOnlyVote(keeper))
            return;
        if (voters.ContainsKey(keeper))
            client.Change(keeper, new ChangeVoter(VoterChange.Remove, voters.Keys.Last(voter => voter != keeper)));
        world.Loop.After(RetryCommand, () => TakeVotes(keeper));
    }

    /// <summary>Makes a backup as soon as the node's journal holds what is committed, and no more.</summary>
    public void BackUp(NodeName node)
    {
        if (_hasBegun)
            return;
        var (disk, log) = (world.Machine(node).Disk, world.Oracles.Log);
        if (disk.Health != DiskHealth.Broken && log.Voters.ContainsKey(node) && log.HoldsAll(node) && log.HoldsNoMore(node))
            _backup = (disk.Copy(ReplicaActor.Id), HasOnlyVote(node));
        else
            world.Loop.After(TimeSpan.FromSeconds(0.1), () => BackUp(node));
    }

    /// <summary>Stops the node's daemon, or kills it, and puts the backup back if the node still votes.</summary>
    public void Begin(NodeName node)
    {
        _hasBegun = true;
        if (_backup is not { } backup)
            return;
        var machine = world.Machine(node);
        machine.HoldDaemon();
        world.When(() => machine.Daemon is null, StopTimeout, isStopped =>
        {
            if (!isStopped)
                machine.CrashDaemon(restartAfter: TimeSpan.Zero);
            if (machine.IsOn && world.Oracles.Log.Voters.ContainsKey(node) && world.Machines.Values.All(m => m.Disk.Health != DiskHealth.Broken))
                PutBack(machine, backup.Copy, backup.HadOnlyVote && HasOnlyVote(node));
            machine.DaemonHeld = false;
            machine.StartDaemon();
        });
    }

    /// <summary>The operator ends each guest that the restored log lacks, or gives other disks. Such a guest may hold the disks of another one.</summary>
    public void EndGuestsOnOtherDisks()
    {
        if (!_hasBegun)
            return;
        var resources = world.Oracles.State.Resources;
        foreach (var machine in world.Machines.Values)
        {
            foreach (var guest in machine.Guests.Values.ToList())
            {
                if (resources.GetValueOrDefault(guest.Id) is not { } resource || !guest.Disks.SequenceEqual(resource.Definition.Disks.Select(disk => SharedDisks.Behind(disk.Path))))
                    machine.EndGuest(guest, GuestExitReason.Crashed, "an operator has ended it");
            }
        }
    }

    private void PutBack(Machine machine, DiskCopy backup, bool keepsVote)
    {
        var others = keepsVote ? [] : world.Machines.Values.Where(other => other != machine).ToList();
        foreach (var other in others)
            other.Unplug();
        // Some operators restore it on the one node only.
        disks.RollBack(backup, machine, chance.Is(0.5) ? others : []);
        if (!keepsVote)
            majorityLoss.GoOnAlone(machine.Name);
        // The restored log waits for no node that it does not know.
        foreach (var unknown in world.Machines.Values.Where(other => keepsVote && other != machine && !world.Oracles.State.Nodes.ContainsKey(other.Name)))
            unknown.PowerOff("it has joined after the backup");
    }

    private bool HasOnlyVote(NodeName node) => world.Oracles.Log.Voters is { Count: 1 } voters && voters.ContainsKey(node);
}
