using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.State;

public sealed class RosterTests
{
    private static readonly NodeName Leaving = new("b");
    private static readonly NodeRecord Host = new(Leaving, "b", NodeCondition.Offline) { HeartbeatSlot = 2 };
    private static readonly ClusterState Two =
        ClusterState.Empty.With(new NodeRecord(new("a"), "a", NodeCondition.Online) { HeartbeatSlot = 1 }).With(Host);

    [Fact]
    public void A_node_that_is_not_proven_off_stays() => Assert.Contains(
        "akkaha fence confirm b",
        new RemoveNode(Leaving).Apply(Two.With(Host with { Condition = NodeCondition.Lost })).Refusal,
        StringComparison.Ordinal);

    [Fact]
    public void A_removed_node_is_admitted_only_after_it_is_added_again()
    {
        var guests = ImmutableSortedDictionary<ResourceId, GuestReport>.Empty;
        var admission = new AdmitBoot(new NodeReport(new(new(Leaving, new("boot")), 1), "b", 1, 1024, guests));
        var removed = new RemoveNode(Leaving).Apply(Two).State;

        Assert.Equal("b was removed from the cluster.", ClusterStateMachine.Refusal(removed, admission));
        Assert.Null(ClusterStateMachine.Refusal(new AddNode(Leaving, Votes: true).Apply(removed), admission));
    }

    [Fact]
    public void No_other_node_gets_the_heartbeat_slot_of_a_removed_one()
    {
        var removed = new RemoveNode(Leaving).Apply(Two).State;

        Assert.Equal(3, removed.Roster.SlotFor(new("c"), removed.Nodes.Values));
        Assert.Equal(2, removed.Roster.SlotFor(Leaving, removed.Nodes.Values));
    }
}
