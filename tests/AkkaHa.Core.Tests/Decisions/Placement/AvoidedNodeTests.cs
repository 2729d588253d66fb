using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

public sealed class AvoidedNodeTests
{
    [Fact]
    public void An_avoided_node_is_the_last_resort_and_failback_leaves_it()
    {
        var cluster = With(Avoiding(1, 2) with { Failback = true }).Add(1, Member(1)).Run();
        Assert.Equal("pve3", cluster.Where(1));

        cluster.Kill(3);
        Assert.Equal("pve1", cluster.Run().Where(1));

        cluster.PowerOn(Cluster.Node(3));
        Assert.Equal("pve3", cluster.Run().Where(1));
    }

    [Fact]
    public void A_restricted_guest_waits_for_a_node_that_joins_later()
    {
        var cluster = With(Avoiding(1, 2) with { Restricted = true }).Add(1, Member(1)).Run();

        cluster.Kill(3);
        Assert.Null(cluster.Run().Where(1));
        Assert.Contains("must avoid the nodes of group slow", cluster.Blocker(1)!.Text, StringComparison.Ordinal);
        Assert.Contains("avoids every online node", Assert.Single(RuleProblems.Of(cluster.State)).Text);

        cluster.PowerOn(Cluster.Node(4));
        Assert.Equal("pve4", cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(true, false, "pve3")]
    [InlineData(false, true, "pve3")]
    [InlineData(false, false, "pve1")]
    public void A_running_unit_leaves_for_a_restriction_or_failback(bool isRestricted, bool failsBack, string node)
    {
        var cluster = With(Avoiding(1, 2) with { Restricted = isRestricted, Failback = failsBack });
        cluster.Add(1, on: 1).Add(2, Cluster.Definition(2) with { Failback = failsBack }, on: 1).Run();
        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 1, 2)));

        cluster.Give(new SetResource(Member(1)));
        cluster.Run();

        Assert.Equal((node, node), (cluster.Where(1), cluster.Where(2)));
    }

    [Fact]
    public void Groups_and_rules_that_cannot_work_are_refused()
    {
        var cluster = With(Avoiding(1, 2) with { Restricted = true }).Add(1, Member(1)).Add(2, Member(2)).Run();
        var ranked = Cluster.Group("slow", (1, 1), (2, 2)) with { Avoids = true };
        var apart = Cluster.Rule("apart", AffinityKind.Apart, true, 1, 2);

        Assert.Contains("no priorities", cluster.TryGive(new PutGroup(ranked)));
        Assert.Contains("no node except", cluster.TryGive(new PutGroup(Avoiding(1, 2, 3))));
        Assert.Contains("too few nodes", cluster.TryGive(new PutAffinity(apart)));
    }

    [Fact]
    public void An_older_node_that_would_prefer_those_nodes_holds_the_group_back() =>
        Assert.Equal(FeatureLevel.Release06, RequiredLevels.Of(new PutGroup(Avoiding(1))));

    private static ResourceGroup Avoiding(params int[] nodes) =>
        Cluster.Group("slow", [.. nodes.Select(node => (node, 1))]) with { Avoids = true };

    private static ResourceDefinition Member(int vm) => Cluster.Definition(vm) with { Group = new("slow") };

    private static Cluster With(ResourceGroup group)
    {
        var cluster = new Cluster(3);
        cluster.Give(new PutGroup(group));
        return cluster;
    }
}
