using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Following;

public sealed class CrmHandOverTests : FollowedCluster
{
    public CrmHandOverTests() => Follow();

    [Theory]
    [InlineData("pve1", true)]
    [InlineData("pve1 pve2", true)]
    [InlineData("pve1 pve2 pve3", false)]
    [InlineData("", false)]
    public void A_CRM_resigns_only_if_another_node_would_do_better(string withoutQuorum, bool resigns) =>
        Assert.Equal(resigns, IsDue(withoutQuorum, CrmHandOver.Delay));

    [Fact]
    public void A_CRM_sits_out_a_restart_of_the_platform()
    {
        Assert.False(IsDue("pve1", CrmHandOver.Delay / 2));
        Assert.False(IsDue("pve1", null));
    }

    [Fact]
    public void A_CRM_stays_while_a_host_is_missing_and_while_its_vote_is_needed()
    {
        Cluster.CutOff(3);
        Assert.False(IsDue("pve1", CrmHandOver.Delay));

        Cluster.Kill(3);
        Assert.False(IsDue("pve1", CrmHandOver.Delay));
    }

    private bool IsDue(string withoutQuorum, TimeSpan? unusableFor)
    {
        Cluster.Amend = report => report with
        {
            Drivers = [DriverDefinition.Proxmox],
            Problems = withoutQuorum.Contains(report.Session.Node.Value, StringComparison.Ordinal)
                ? [new(ProblemKinds.HypervisorDown, report.Session.Node.Value, "no quorum")]
                : [],
        };
        return CrmHandOver.IsDue(Cluster.Node(1), Cluster.State, Cluster.Seen(), unusableFor);
    }
}
