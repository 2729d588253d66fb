using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// A majority of the voters loses its power. An operator pulls their plugs, goes on with the votes that are left (<c>quorum expected</c>), and later
/// lets the others return.
/// </summary>
/// <remarks>
/// They return one after the other, as the manual has it: while they have not heard of the new generation, they could be a majority of the old votes.
/// </remarks>
internal sealed class MajorityLoss(SimulatedWorld world, OperatorClient client, Chance chance)
{
    private static readonly TimeSpan RetryCommand = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PowerOnPause = TimeSpan.FromSeconds(15);

    private bool _isUnderWay;
    private bool _isRestored;
    private NodeName? _returning;

    /// <summary>The majority falls now, if somebody is left who can go on without a loss.</summary>
    /// <param name="survivor">A node that is to be left, if it can lead.</param>
    public void Strike(NodeName survivor)
    {
        var voters = world.Oracles.Log.Voters.Keys.ToImmutableSortedSet();
        if (_isUnderWay || _returning is not null || voters.Count < 2 || !voters.Contains(survivor) || !CanGoOn(survivor))
            return;
        var left = voters.Remove(survivor).Where(n => world.Machine(n).IsOn).Take(Majorities.Of(voters.Count) - 2).Append(survivor).ToImmutableSortedSet();
        var lost = voters.Except(left);
        foreach (var node in lost)
            world.Machine(node).Unplug();
        // What was under way to a disk when the power went may be there, and committed by that.
        if (!CanGoOn(survivor))
        {
            foreach (var node in lost)
                world.Machine(node).PlugIn();
            return;
        }

        _isUnderWay = true;
        world.Trace.Add("operator", $"{string.Join(", ", lost)} have lost their power; {string.Join(", ", left)} shall go on");
        GoOn(survivor, left);
    }

    /// <summary>The node has a restored log, and all others are unplugged already.</summary>
    public void GoOnAlone(NodeName survivor)
    {
        _isUnderWay = _isRestored = true;
        GoOn(survivor, [survivor]);
    }

    private bool CanGoOn(NodeName survivor) =>
        world.Machine(survivor).IsOn && !world.Settings.Arbiters.Contains(survivor) && world.Oracles.Log.HoldsAll(survivor);

    private void GoOn(NodeName survivor, ImmutableSortedSet<NodeName> left)
    {
        if (!_isUnderWay)
            return;
        client.Quorum(survivor, status =>
        {
            var dead = status.Electorate.Voters.Except(left);
            if (!_isUnderWay || (status.IsQuorate && !dead.IsEmpty))
                return;
            if (status.IsQuorate)
            {
                _isUnderWay = false;
                Return(survivor, [.. world.Machines.Values.Where(m => m.IsUnplugged).Select(m => m.Name)], givesVotes: chance.Is(0.5));
                return;
            }

            var votes = status.Electorate.Voters.Count - dead.Count;
            // A restored log may count no other voter, while the settings do.
            dead = dead.IsEmpty && _isRestored ? [.. world.Machines.Keys.Except(left)] : dead;
            foreach (var node in dead)
                world.Machine(node).Unplug();
            // They are unplugged, whatever their outlets read.
            client.Force(survivor, new ForceExpected(votes, dead, OperatorKnowsOff: true) { IsForced = true });
        });
        world.Loop.After(RetryCommand, () => GoOn(survivor, left));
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
        // An open fence switches a node off that has power again. The operator waits for this node with all others unplugged, and need not be called first.
        var machine = world.Machine(node);
        if (machine.StaysOff && offFor >= PowerOnPause)
            machine.PowerOn();
        client.Ask(survivor, status =>
        {
            if (_returning != node || !status.Nodes.Any(n => n.Name == node && n is { IsMember: true, IsReachable: true }))
                return;
            _returning = null;
            then();
        });
        world.Loop.After(LookInterval, () => Await(survivor, node, then, machine.StaysOff ? offFor + LookInterval : TimeSpan.Zero));
    }
}
