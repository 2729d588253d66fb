using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// A majority of the voters loses power. An operator unplugs them, continues with the remaining votes (<c>quorum
/// expected</c>), and later lets them return.
/// </summary>
/// <remarks>
/// They return one at a time, as the manual requires. Until they learn of the new generation, they could form a
/// majority of the old votes.
/// </remarks>
internal sealed class MajorityLoss(SimulatedWorld world, OperatorClient client, Chance chance)
{
    private static readonly TimeSpan RetryCommand = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PowerOnPause = TimeSpan.FromSeconds(15);

    private bool _isInProgress;
    private bool _isRestored;
    private NodeName? _returning;

    /// <summary>Cuts the power of a majority now, if the survivor can lead without losing a committed entry.</summary>
    public void Begin(NodeName survivor)
    {
        var voters = world.Oracles.Log.Voters.Keys.ToImmutableSortedSet();
        var isBusy = _isInProgress || _returning is not null;
        if (isBusy || voters.Count < 2 || !voters.Contains(survivor) || !CanContinue(survivor))
            return;
        var left = voters.Remove(survivor).Where(n => world.Machine(n).IsOn).Take(Majorities.Of(voters.Count) - 2)
            .Append(survivor).ToImmutableSortedSet();
        var lost = voters.Except(left);
        foreach (var node in lost)
            world.Machine(node).Unplug();
        // A write that was pending at the power cut may have reached the disk and committed an entry.
        if (!CanContinue(survivor))
        {
            foreach (var node in lost)
                world.Machine(node).PlugIn();
            return;
        }

        _isInProgress = true;
        world.Trace.Add("operator", $"{string.Join(", ", lost)} have lost their power; {string.Join(", ", left)} shall go on");
        ForceQuorum(survivor, left);
    }

    /// <summary>Continues with one node that has a restored log. All others are already unplugged.</summary>
    public void ContinueAlone(NodeName survivor)
    {
        _isInProgress = _isRestored = true;
        ForceQuorum(survivor, [survivor]);
    }

    private bool CanContinue(NodeName survivor) =>
        world.Machine(survivor).IsOn && !world.Settings.Arbiters.Contains(survivor) && world.Oracles.Log.HoldsAll(survivor);

    private void ForceQuorum(NodeName survivor, ImmutableSortedSet<NodeName> left)
    {
        if (!_isInProgress)
            return;
        client.Quorum(survivor, status =>
        {
            var dead = status.Electorate.Voters.Except(left);
            if (!_isInProgress || (status.IsQuorate && !dead.IsEmpty))
                return;
            if (status.IsQuorate)
            {
                _isInProgress = false;
                Return(survivor, [.. world.Machines.Values.Where(m => m.IsUnplugged).Select(m => m.Name)], givesVotes: chance.Is(0.5));
                return;
            }

            var votes = status.Electorate.Voters.Count - dead.Count;
            // A restored log may list no other voter, although the settings do.
            dead = dead.IsEmpty && _isRestored ? [.. world.Machines.Keys.Except(left)] : dead;
            foreach (var node in dead)
                world.Machine(node).Unplug();
            // Forced, because they are unplugged even if their outlets read on.
            client.Force(survivor, new ForceExpected(votes, dead, OperatorKnowsOff: true) { IsForced = true });
        });
        world.Loop.After(RetryCommand, () => ForceQuorum(survivor, left));
    }

    private void Return(NodeName survivor, ImmutableQueue<NodeName> lost, bool givesVotes)
    {
        if (lost.IsEmpty)
            return;
        var rest = lost.Dequeue(out var node);
        world.Machine(node).PlugIn();
        _returning = node;
        Await(survivor, node, () =>
        {
            if (givesVotes)
                client.Change(survivor, new ChangeVoter(VoterChange.Add, node));
            Return(survivor, rest, givesVotes);
        });
    }

    private void Await(NodeName survivor, NodeName node, Action then, TimeSpan offFor = default)
    {
        if (_returning != node)
            return;
        // An open fence may power the returning node off again. The operator is waiting for it, and powers it on
        // without the usual repair delay.
        var machine = world.Machine(node);
        if (machine.StaysOff && offFor >= PowerOnPause)
            machine.PowerOn();
        client.Ask(survivor, status =>
        {
            // A survivor that has just been suspended still lists the node from before its power cut.
            var hasJoined = machine.Daemon is not null
                && status.Nodes.Any(n => n.Name == node && n is { IsMember: true, IsReachable: true });
            if (_returning != node || !hasJoined)
                return;
            _returning = null;
            then();
        });
        world.Loop.After(PollInterval, () => Await(survivor, node, then, machine.StaysOff ? offFor + PollInterval : TimeSpan.Zero));
    }
}
