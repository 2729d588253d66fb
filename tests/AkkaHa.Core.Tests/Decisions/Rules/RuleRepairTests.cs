using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Rules;

public class RuleRepairTests
{
    [Theory]
    [InlineData(1, 2, 3)]
    [InlineData(3, 1, 2)]
    public void A_new_anti_affinity_rule_separates_a_guest_from_a_unit(int single, int tied, int partner)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 1).Add(3, on: 1).Run();

        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, tied, partner)));
        cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, single, partner)));
        cluster.Run();

        Assert.Equal(cluster.Where(tied), cluster.Where(partner));
        Assert.NotEqual(cluster.Where(single), cluster.Where(partner));
    }

    [Fact]
    public void A_new_affinity_rule_gathers_resources_on_the_node_that_has_most_of_them()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 2).Add(3, on: 2).Run();

        cluster.Give(new PutAffinity(Cluster.Rule("trio", AffinityKind.Together, true, 1, 2, 3)));
        cluster.Run();

        Assert.All(Enumerable.Range(1, 3), vm => Assert.Equal("pve2", cluster.Where(vm)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_first_resource_gives_way_if_the_second_cannot(bool isIgnored)
    {
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 1).Run();
        if (isIgnored)
            cluster.Give(new SetRequested(Cluster.Vm(2), RequestedState.Ignored));
        else
            cluster.Amend = report =>
                report with { CannotRun = report.CannotRun.Add(Cluster.Vm(2), "it lacks a bridge") };

        cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, 1, 2)));

        Assert.Equal("pve2", cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_of_a_second_driver_without_migration_is_restarted_elsewhere()
    {
        var scripted = Cluster.Definition(2) with { Driver = new(DriverDefinition.Exec) };
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, scripted, on: 1).Run();
        cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, 1, 2)));

        var move = Assert.Single(RuleRepair.Decide(cluster.State, cluster.Seen(), cluster.Settings));

        Assert.Equal((scripted.Id, MoveKind.Relocate), (move.Id, MoveRefusals.KindOf(cluster.State, move)));
    }

    [Fact]
    public void A_new_anti_affinity_rule_leaves_the_first_resource_in_place()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 1).Add(3, on: 1).Run();

        cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, 1, 2, 3)));
        cluster.Run();

        Assert.Equal(["pve1", "pve2", "pve3"], Enumerable.Range(1, 3).Select(cluster.Where));
    }

    [Fact]
    public void A_new_anti_affinity_rule_leaves_the_resource_that_prefers_the_node_in_place()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Give(new PutGroup(Cluster.Group("home", (1, 1), (2, 2), (3, 2))));
        cluster.Add(2, Cluster.Definition(2) with { Group = new GroupName("home") }, on: 1).Run();

        cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, true, 1, 2)));
        cluster.Run();

        Assert.Equal("pve1", cluster.Where(2));
        Assert.NotEqual("pve1", cluster.Where(1));
    }

    [Fact]
    public void A_resource_outside_the_group_that_it_is_restricted_to_moves_into_it()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Run();
        cluster.Give(new PutGroup(Cluster.Group("web", (3, 1)) with { Restricted = true }));

        cluster.Give(new SetResource(cluster[1].Definition with { Group = new GroupName("web") }));
        cluster.Run();

        Assert.Equal("pve3", cluster.Where(1));
    }

    [Fact]
    public void A_unit_follows_the_resource_that_failed_to_start_with_it()
    {
        var cluster = new Cluster(3) { Fails = (id, node) => id == Cluster.Vm(3) && node == Cluster.Node(2) ? FailureCause.Guest : null };
        foreach (var vm in new[] { 1, 2, 3 })
            cluster.Add(vm, on: 3);
        cluster.Add(4, on: 1).Add(5, on: 1).Add(6, on: 2);
        cluster.Give(new PutAffinity(Cluster.Rule("trio", AffinityKind.Together, true, 1, 2, 3)));
        cluster.Run();

        cluster.Kill(3);
        cluster.Run();

        Assert.All(Enumerable.Range(1, 3), vm => Assert.Equal("pve1", cluster.Where(vm)));
    }

    [Fact]
    public void A_violation_that_no_move_can_fix_is_left_in_place_and_reported()
    {
        var cluster = new Cluster(3, memoryMib: 100).Add(1, on: 1).Add(2, on: 2).Run();

        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 1, 2)));
        cluster.Run();

        Assert.Equal(["pve1", "pve2"], Enumerable.Range(1, 2).Select(cluster.Where));
        Assert.Contains(RuleProblems.Of(cluster.State).Texts(), p =>
            p.StartsWith("affinity pair (strict together) is violated", StringComparison.Ordinal));
    }

    [Fact]
    public void Moving_one_resource_moves_its_whole_unit()
    {
        var cluster = new Cluster(3).Add(1, on: 1).Add(2, on: 1).Add(3, on: 1).Add(4, on: 1);
        cluster.Give(new PutAffinity(Cluster.Rule("a", AffinityKind.Together, true, 1, 2)));
        cluster.Give(new PutAffinity(Cluster.Rule("b", AffinityKind.Together, true, 2, 3)));
        cluster.Run();
        var move = new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "an operator asked");

        Assert.Null(Submissions.Refusal(cluster.State, move, cluster.Seen(), cluster.Manager));
        foreach (var command in Submissions.WithUnit(cluster.State, move, cluster.Seen()))
            cluster.Give(command);
        cluster.Run();

        Assert.Equal(["pve2", "pve2", "pve2", "pve1"], Enumerable.Range(1, 4).Select(cluster.Where));
    }

    [Fact]
    public void A_node_that_cannot_take_a_whole_unit_takes_none_of_it()
    {
        var cluster = new Cluster(3, memoryMib: 200).Add(1, on: 1).Add(2, on: 1).Add(3, Cluster.Definition(3, 100), on: 2);
        cluster.Give(new PutAffinity(Cluster.Rule("pair", AffinityKind.Together, true, 1, 2)));
        cluster.Run();

        Assert.Contains(
            "it cannot take all of vm:1, vm:2, which must run together",
            Submissions.Refusal(cluster.State, new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, ""), cluster.Seen(), cluster.Manager),
            StringComparison.Ordinal);
    }
}
