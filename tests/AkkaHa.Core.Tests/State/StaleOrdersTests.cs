using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.State;

/// <summary>
/// A restore and a new generation void the open orders. Entries from earlier versions must still replay to the same
/// state.
/// </summary>
public sealed class StaleOrdersTests
{
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Only_an_entry_that_voids_orders_cancels_a_fence_and_renews_the_token_of_a_guest(bool isNewGeneration, bool voidsOrders)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Lose(3);
        cluster.Give(new StartFence(cluster.State.Nodes[Cluster.Node(3)].Admitted!.Value));
        var (token, votes) = (cluster[1].Token, cluster.State.Configuration!);

        cluster.Give(isNewGeneration
            ? new SetConfiguration(votes.Generation + 1, votes.Voters.Remove(Cluster.Node(2))) { VoidsOrders = voidsOrders }
            : new MarkRestore { VoidsOrders = voidsOrders });

        Assert.Equal(voidsOrders ? cluster.State.AppliedIndex : token.Index, cluster[1].Token.Index);
        Assert.Equal(voidsOrders, cluster.State.Nodes[Cluster.Node(3)].Fence is null);
    }
}
