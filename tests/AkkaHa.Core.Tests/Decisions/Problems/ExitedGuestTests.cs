using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Problems;

public sealed class ExitedGuestTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_exit_is_listed_at_once_if_no_restart_will_follow(bool isArmed)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        if (!isArmed)
            cluster.Give(new SetArmed(false, "network repair"));

        cluster.Die(1, node: 1);

        var problem = Assert.Single(GuestProblems.Of(cluster.State, cluster.Seen()));
        Assert.Equal(!isArmed, new ProblemHistory().IsListed(problem));
    }
}
