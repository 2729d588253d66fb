using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// An operator rolls the whole cluster back to a backup, as the manual describes. Everything committed since is lost.
/// If one node has the only vote, the others keep running. Otherwise they are powered off, and the node continues alone
/// (<c>quorum expected</c>).
/// </summary>
internal sealed class Rollback(
    SimulatedWorld world, OperatorClient client, DiskRestore disks, MajorityLoss majorityLoss, Chance chance)
{
    private static readonly TimeSpan RetryCommand = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private (DiskCopy Copy, bool HadOnlyVote)? _backup;
    private bool _hasBegun;

    /// <summary>Removes the votes of all other nodes, one at a time.</summary>
    public void RemoveOtherVotes(NodeName keeper)
    {
        var voters = world.Oracles.Log.Voters;
        if (_hasBegun || _backup is not null || HasOnlyVote(keeper))
            return;
        if (voters.ContainsKey(keeper))
            client.Change(keeper, new ChangeVoter(VoterChange.Remove, voters.Keys.Last(voter => voter != keeper)));
        world.Loop.After(RetryCommand, () => RemoveOtherVotes(keeper));
    }

    /// <summary>Takes a backup as soon as the node's journal holds exactly the committed entries.</summary>
    public void BackUp(NodeName node)
    {
        if (_hasBegun)
            return;
        var (disk, log) = (world.Machine(node).Disk, world.Oracles.Log);
        var isReadable = disk.Health != DiskHealth.Broken;
        if (isReadable && log.Voters.ContainsKey(node) && log.HoldsAll(node) && log.HoldsNoMore(node))
            _backup = (disk.Copy(ReplicaActor.Id), HasOnlyVote(node));
        else
            world.Loop.After(TimeSpan.FromSeconds(0.1), () => BackUp(node));
    }

    /// <summary>Stops or kills the node's daemon, and restores the backup if the node is still a voter.</summary>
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
            var canRestore = machine.IsOn && world.Oracles.Log.Voters.ContainsKey(node)
                && world.Machines.Values.All(m => m.Disk.Health != DiskHealth.Broken);
            if (canRestore)
                Restore(machine, backup.Copy, backup.HadOnlyVote && HasOnlyVote(node));
            machine.DaemonHeld = false;
            machine.StartDaemon();
        });
    }

    /// <summary>
    /// Kills each guest that the restored log lacks or defines with other disks, since it may hold another guest's
    /// disks.
    /// </summary>
    public void KillGuestsOnOtherDisks()
    {
        if (!_hasBegun)
            return;
        var resources = world.Oracles.State.Resources;
        foreach (var machine in world.Machines.Values)
        {
            foreach (var guest in machine.Guests.Values.ToList())
            {
                var matchesLog = resources.GetValueOrDefault(guest.Id) is { } resource
                    && guest.Disks.SequenceEqual(
                        resource.Definition.Disks.Select(disk => SharedDisks.Resolve(disk.Path)));
                if (!matchesLog)
                    machine.ExitGuest(guest, GuestExitReason.Crashed, "an operator has ended it");
            }
        }
    }

    private void Restore(Machine machine, DiskCopy backup, bool keepsVote)
    {
        var others = keepsVote ? [] : world.Machines.Values.Where(other => other != machine).ToList();
        foreach (var other in others)
            other.Unplug();
        // Some operators restore it on the one node only.
        disks.RollBack(backup, machine, chance.Is(0.5) ? others : []);
        if (!keepsVote)
            majorityLoss.ContinueAlone(machine.Name);
        // The restored log does not wait for nodes that it does not know.
        bool IsUnknown(Machine other) => other != machine && !world.Oracles.State.Nodes.ContainsKey(other.Name);
        foreach (var unknown in world.Machines.Values.Where(other => keepsVote && IsUnknown(other)))
            unknown.PowerOff("it has joined after the backup");
    }

    private bool HasOnlyVote(NodeName node) => world.Oracles.Log.Voters is { Count: 1 } voters && voters.ContainsKey(node);
}
