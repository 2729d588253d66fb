using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class StaleSbdOrderTests
{
    [SimulatedFact]
    public void A_node_that_is_admitted_again_does_not_obey_the_order_that_it_could_not_read_while_it_was_fenced()
    {
        var cluster = new OneGuestCluster(hasBmcs: false, hasSbd: true);
        var (world, home) = (cluster.World, cluster.Home);
        home.Mailbox.IsReadable = false;
        cluster.CutOff(home.Name);
        Assert.True(world.RunUntil(() => home.Mailbox.HasOrder, TimeSpan.FromSeconds(60)));
        cluster.Reconnect(home.Name);
        Assert.True(world.RunUntil(() => world.Oracles.State.Nodes[home.Name].IsOnline && cluster.Runs, TimeSpan.FromSeconds(120)));

        home.Mailbox.IsReadable = true;

        Assert.False(world.RunUntil(() => !home.IsOn, TimeSpan.FromSeconds(30)), "The node was switched off.");
        Assert.Null(world.Oracles.Violation);
    }
}
