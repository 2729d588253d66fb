using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// S2, no quorum, no action: a node that fences reached a majority of the votes a moment ago. A node that starts a
/// guest has not been without one for longer than the self-fence bound.
/// </summary>
internal sealed class QuorumOracle(OracleBoard board, SimulatedWorld world)
{
    /// <summary><c>authority-ttl</c> plus the latency between the actors of a node.</summary>
    private static readonly TimeSpan FenceBound = TimeSpan.FromSeconds(2.5);

    /// <summary>
    /// A node without a majority may act until its lease and the rest of the self-fence bound have passed.
    /// </summary>
    private static readonly TimeSpan StartBound = TimeSpan.FromSeconds(21);

    private readonly Dictionary<NodeName, TimeSpan> _reachedMajorityUntil = [];
    private readonly Dictionary<(NodeName Node, NodeName Other), TimeSpan> _reachedUntil = [];
    private readonly Dictionary<NodeName, TimeSpan> _connectedUntil = [];
    private HashSet<NodeName> _reachMajority = [];
    private HashSet<(NodeName Node, NodeName Other)> _reached = [];
    private HashSet<NodeName> _connected = [];
    private ImmutableSortedSet<NodeName> _voters = [];

    private IReadOnlyCollection<NodeName> Voters => _voters.IsEmpty ? world.Machines.Keys.ToList() : _voters;

    public void VotersChanged(IEnumerable<NodeName> voters)
    {
        _voters = [.. voters];
        TopologyChanged();
    }

    public void TopologyChanged()
    {
        var now = world.Elapsed;
        foreach (var node in _reachMajority)
            _reachedMajorityUntil[node] = now;
        foreach (var pair in _reached)
            _reachedUntil[pair] = now;
        foreach (var node in _connected)
            _connectedUntil[node] = now;
        var nodes = world.Machines.Keys.ToList();
        var (voters, votes) = (Voters, Majorities.Of(Voters.Count));
        _reached = [.. from n in nodes where IsUp(n) from o in voters where Reaches(n, o) select (n, o)];
        _reachMajority = [.. nodes.Where(n => voters.Count(o => _reached.Contains((n, o))) >= votes)];
        _connected = [.. nodes.Where(n => IsUp(n) && Component(n, nodes).Count(voters.Contains) >= votes)];
    }

    /// <summary>A resumed node may finish the action that it had begun, so it is briefly excused.</summary>
    public void Resumed(NodeName node) => _reachedMajorityUntil[node] = world.Elapsed;

    public void Fences(Machine user, NodeName target)
    {
        board.Checked();
        var withoutMajority = world.Elapsed - LastMajorityOf(user.Name);
        if (withoutMajority > FenceBound)
        {
            board.Violated("S2", FormattableString.Invariant(
                $"{user.Name} switches {target} off, {withoutMajority.TotalSeconds:0.00} s after it last had a majority of the votes."));
        }
    }

    public void Starts(Machine machine, ResourceId id)
    {
        board.Checked();
        var withoutMajority = world.Elapsed - _connectedUntil.GetValueOrDefault(machine.Name);
        if (!_connected.Contains(machine.Name) && withoutMajority > StartBound)
        {
            board.Violated("S2", FormattableString.Invariant(
                $"{machine.Name} starts {id}, {withoutMajority.TotalSeconds:0.00} s after it last was with a majority of the votes."));
        }
    }

    /// <summary>
    /// The latest time since which a majority could have confirmed the node. The voters need not be up together: one
    /// may answer and stop before the next starts, and each has still refused all other CRMs until its answer.
    /// </summary>
    private TimeSpan LastMajorityOf(NodeName node)
    {
        var inTurn = Voters.Select(voter => (node, voter))
            .Select(pair => _reached.Contains(pair) ? world.Elapsed : _reachedUntil.GetValueOrDefault(pair))
            .OrderDescending().ElementAt(Majorities.Of(Voters.Count) - 1);
        return new[] { inTurn, _reachedMajorityUntil.GetValueOrDefault(node) }.Max();
    }

    private bool IsUp(NodeName node) =>
        world.Machines.TryGetValue(node, out var machine) && machine is { IsOn: true, Daemon: { IsSuspended: false } };

    private bool Reaches(NodeName node, NodeName other) =>
        other == node || (IsUp(other) && Receives(node, other) && Receives(other, node));

    private bool Receives(NodeName one, NodeName other) => !world.Links.IsCut(other, one);

    private HashSet<NodeName> Component(NodeName node, List<NodeName> nodes)
    {
        var found = new HashSet<NodeName> { node };
        var next = new Queue<NodeName>([node]);
        while (next.TryDequeue(out var one))
        {
            foreach (var other in nodes)
            {
                if (IsUp(other) && (Receives(one, other) || Receives(other, one)) && found.Add(other))
                    next.Enqueue(other);
            }
        }

        return found;
    }
}
