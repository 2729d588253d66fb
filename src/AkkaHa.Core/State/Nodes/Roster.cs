using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.State;

/// <summary>The nodes that operators have added to and removed from a running cluster.</summary>
/// <param name="Joining">They get a vote as soon as they are members.</param>
/// <param name="Removed">They lose their vote, and are not admitted.</param>
/// <param name="ReservedSlots">The heartbeat slots of former nodes, which may still write to them.</param>
internal sealed record Roster(
    ImmutableSortedSet<NodeName> Joining,
    ImmutableSortedSet<NodeName> Removed,
    ImmutableSortedDictionary<NodeName, int> ReservedSlots)
{
    /// <summary>The roster of a cluster with its original nodes.</summary>
    public static Roster Empty { get; } = new([], [], ImmutableSortedDictionary<NodeName, int>.Empty);

    internal int SlotFor(NodeName node, IEnumerable<NodeRecord> nodes) =>
        ReservedSlots.GetValueOrDefault(node) is > 0 and var own
            ? own
            : nodes.Select(other => other.HeartbeatSlot).Concat(ReservedSlots.Values).Max() + 1;
}

/// <summary>Lets a node join, even if it was removed before.</summary>
internal sealed record AddNode(NodeName Node, bool Votes) : LogCommand
{
    /// <inheritdoc />
    public override string Describe() => $"{Node} is added to the cluster";

    internal ClusterState Apply(ClusterState state)
    {
        var (joining, removed, slots) = state.Roster;
        var needsVote = Votes && state.Configuration?.VoterOn(Node) is null;
        return state with { Roster = new(needsVote ? joining.Add(Node) : joining, removed.Remove(Node), slots) };
    }
}

/// <summary>Forgets a node on which no guest can be running.</summary>
internal sealed record RemoveNode(NodeName Node) : LogCommand
{
    /// <inheritdoc />
    public override string Describe() => $"{Node} is removed from the cluster";

    /// <summary>What prevents the removal even after the node is emptied.</summary>
    internal string? Obstacle(ClusterState state)
    {
        if (!state.IsArmed)
            return "The cluster is disarmed, so it does not know where guests run. Run 'akkaha arm' first.";
        if (state.Rolling is { IsActive: true })
            return "A rolling maintenance is running. Wait for it: akkaha rolling status --wait";
        if (state.OpenDrill is not null)
            return "A drill is running. Wait for it, or run 'akkaha drill stop'.";
        if (state.Nodes.Keys.SequenceEqual([Node]))
            return $"{Node} is the last node that can run guests.";
        if (state.Groups.Values.FirstOrDefault(group => group.Nodes.Keys.SequenceEqual([Node])) is { } only)
            return $"{Node} is the only node of group {only.Name}. Change or remove that first: akkaha group --help";
        var mayRunGuests = state.Nodes.GetValueOrDefault(Node) is { IsOnline: false } node
            && (node.Condition == NodeCondition.Lost || Guests(state).Any());
        return mayRunGuests
            ? $"{Node} may still run guests. If it is off, run: akkaha fence confirm {Node} --i-know-it-is-off"
            : null;
    }

    internal IEnumerable<ResourceId> Guests(ClusterState state) =>
        from guest in state.Resources.Values
        where guest.Occupies(Node) || guest.MayRun.Concat(LiveBoots.Awaited(state.Nodes, guest)).Any(IsHere)
        select guest.Id;

    internal Applied Apply(ClusterState state)
    {
        if ((Obstacle(state) ?? (Guests(state).Any() ? $"{Node} is not empty." : null)) is { } refusal)
            return new(state, refusal);
        var (joining, removed, slots) = state.Roster;
        if (state.Nodes.GetValueOrDefault(Node) is { HeartbeatSlot: > 0 } node)
            slots = slots.SetItem(Node, node.HeartbeatSlot);
        return state with
        {
            Roster = new(joining.Remove(Node), removed.Add(Node), slots),
            Nodes = state.Nodes.Remove(Node),
            Guards = state.Guards.Remove(Node),
            LeftOut = state.LeftOut.Remove(Node),
            Rolling = state.Rolling?.Request.Nodes.Contains(Node) == true ? null : state.Rolling,
            DrillSchedules = state.DrillSchedules.RemoveAll(schedule => schedule.Node == Node),
            Resources = state.Resources.ToImmutableSortedDictionary(r => r.Key, r => WithoutNode(r.Value)),
            Groups = state.Groups.ToImmutableSortedDictionary(
                group => group.Key, group => group.Value with { Nodes = group.Value.Nodes.Remove(Node) }),
        };
    }

    private bool IsHere(Boot boot) => boot.Node == Node;

    private ResourceRecord WithoutNode(ResourceRecord guest) => guest.Evidence.NodeRemoved(Node) with
    {
        ReturnTo = guest.ReturnTo == Node ? null : guest.ReturnTo,
        PreferredNode = guest.PreferredNode == Node ? null : guest.PreferredNode,
        FailedNodes = guest.FailedNodes.Remove(Node),
    };
}
