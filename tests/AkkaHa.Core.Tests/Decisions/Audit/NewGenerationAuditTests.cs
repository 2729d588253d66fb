using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Log;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Audit;

public sealed class NewGenerationAuditTests
{
    [Fact]
    public void A_running_guest_that_a_new_generation_lacks_is_named_until_it_is_added_again()
    {
        var cluster = new Cluster(3);
        cluster.RunByHand(1, node: 1);
        Assert.Empty(Strangers.Problems(cluster.State, cluster.Seen()));

        cluster.Give(new SetConfiguration(2, cluster.State.Configuration!.Voters));
        Assert.StartsWith("pve1 runs vm:1, unknown to the state log", Assert.Single(Strangers.Problems(cluster.State, cluster.Seen())), StringComparison.Ordinal);

        cluster.Add(1).Run();
        Assert.Empty(Strangers.Problems(cluster.State, cluster.Seen()));
    }

    [Fact]
    public void A_former_voter_that_was_not_declared_dead_must_answer_in_a_new_generation()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        var (named, former) = (Cluster.Node(2), Cluster.Node(3));

        cluster.Give(new SetConfiguration(2, cluster.State.Configuration!.Voters.RemoveRange([named, former])) { Dead = [named] });

        Assert.Equal([named], cluster.State.LeftOut);
        Assert.NotNull(cluster.State.Nodes[former].LeaseFreeSince);
        Assert.Contains(cluster.State.Nodes[former].Admitted!.Value, cluster.State.Resources[Cluster.Vm(1)].Unheard);
    }
}
