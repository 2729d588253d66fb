using AkkaHa.Core.Decisions.Following;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Following;

public sealed class FollowerTests : FollowedCluster
{
    [Fact]
    public void A_guest_that_is_unlisted_during_a_live_migration_is_removed_after_it()
    {
        List(100);
        Follow();
        Cluster.Give(new MoveResource(Cluster.Vm(100), Cluster.Node(2), MoveKind.Migrate, "a test"));
        Cluster.Run(maxRounds: 1, mustEnd: false);
        Assert.NotNull(Cluster[100].Migration);

        Unlist(100);
        Assert.DoesNotContain(Plan().Batches.SelectMany(batch => batch), command => command is RemoveResource);

        Cluster.Run();
        Assert.Equal("pve2", Cluster.Where(100));
        Follow();
        Assert.False(IsManaged(100));
    }

    [Fact]
    public void A_guest_follows_its_entry_from_being_listed_to_being_removed()
    {
        List(new ListedGuest(Cluster.Vm(100), ListedState.Started) { MaxRestart = 4, IsExemptFromBalancing = true });
        Assert.Empty(Follow());
        Assert.Equal("pve1", Cluster.Where(100));
        Assert.True(Cluster[100].Definition is { MaxRestart: 4, IsExemptFromBalancing: true });

        List(100, ListedState.Disabled);
        Follow();
        Assert.True(Cluster[100] is { Actual: ActualState.Stopped, Definition.MaxRestart: 1 });

        List(100, ListedState.Ignored);
        Follow();
        Assert.Equal(RequestedState.Ignored, Cluster[100].Requested);
        Assert.Empty(Status.Guests);

        Unlist(100);
        Follow();
        Assert.False(IsManaged(100));
        Assert.Contains(Cluster.Definition(100).Uuid, Cluster.State.OptedOut);
    }

    [Fact]
    public void A_guest_that_cannot_fail_over_still_starts_and_stops()
    {
        Configure(100, boundBecause: "Its disk is local.");
        List(100);
        Assert.Empty(Follow());
        Assert.Equal("pve1", Cluster.Where(100));

        List(100, ListedState.Stopped);
        Follow();

        Assert.Equal(ActualState.Stopped, Cluster[100].Actual);
    }

    [Fact]
    public void What_cannot_be_followed_is_a_problem_and_holds_up_nothing_else()
    {
        Configure(101, node: 9);
        List(100);
        List(101);
        List(102, ListedState.Unknown);
        List(999);
        Config = Config with { Unknown = ["a key"], ShutdownPolicy = ShutdownPolicy.Migrate };

        var problems = Follow();

        Assert.Equal(["cluster", "vm:101", "vm:999"], problems.Select(problem => problem.Subject));
        Assert.All(problems, problem => Assert.Equal(ProblemKinds.NotFollowed, problem.Kind));
        Assert.Equal([Cluster.Vm(100)], Cluster.State.Resources.Keys);
        Assert.Equal(ShutdownPolicy.Migrate, Cluster.State.ShutdownPolicy);
    }

    [Fact]
    public void Guests_of_other_drivers_are_left_alone()
    {
        Cluster.Add(7).Run();

        Follow();

        Assert.NotNull(Cluster.Where(7));
        Assert.Empty(Status.Guests);
    }

    [Fact]
    public void Rules_come_and_go_with_the_files_but_those_of_AkkaHa_stay()
    {
        List(100, group: "second");
        List(101, group: "not-first");
        SetGroups(Cluster.Group("second", (2, 0)), Cluster.Group("not-first", (1, 0)) with { Avoids = true });
        SetRules(Cluster.Rule("apart", AffinityKind.Apart, true, 100, 101));
        Assert.Empty(Follow());
        Assert.Equal(("pve2", "pve3"), (Cluster.Where(100), Cluster.Where(101)));
        Cluster.Give(new PutAffinity(Cluster.Rule("own", AffinityKind.Apart, true, 100, 101)));
        Cluster.Give(new PutGroup(Cluster.Group("spare", (3, 0))));

        List(100);
        List(101);
        SetGroups();
        SetRules();
        Follow();

        Assert.Equal("own", Assert.Single(Cluster.State.Affinity).Name.Value);
        Assert.Equal("spare", Assert.Single(Cluster.State.Groups).Key.Value);
    }

    [Fact]
    public void A_rule_that_is_no_longer_understood_keeps_its_last_good_copy()
    {
        List(100, group: "second");
        List(101);
        SetGroups(Cluster.Group("second", (2, 0)));
        SetRules(Cluster.Rule("apart", AffinityKind.Apart, true, 100, 101));
        Follow();

        List(100);
        SetGroups();
        SetRules();
        Config = Config with { Unread = ["second", "apart"] };
        Follow();

        Assert.Equal("second", Cluster[100].Definition.Group?.Value);
        Assert.Single(Cluster.State.Affinity);
    }

    [Fact]
    public void Of_two_rules_that_contradict_each_other_one_is_reported()
    {
        List(100);
        List(101);
        SetRules(
            Cluster.Rule("apart", AffinityKind.Apart, true, 100, 101),
            Cluster.Rule("together", AffinityKind.Together, true, 100, 101));

        Assert.Contains("together", Assert.Single(Follow()).Text, StringComparison.Ordinal);
        Assert.NotEqual(Cluster.Where(100), Cluster.Where(101));
    }

    [Theory]
    [InlineData(5, false, true)]
    [InlineData(20, false, false)]
    [InlineData(5, true, false)]
    public void Own_settings_outlive_a_removal_by_some_minutes(int minutes, bool isDestroyed, bool areKept)
    {
        List(100, ListedState.Stopped);
        List(101, ListedState.Stopped);
        Follow();
        Cluster.Give(new SetResource(Cluster[100].Definition with { Priority = 7 }));
        Cluster.Give(new SetResource(Cluster[101].Definition with { After = [Cluster.Vm(100)] }));
        Cluster.Give(new PutAffinity(Cluster.Rule("soft", AffinityKind.Apart, false, 100, 101)));

        Unlist(100);
        Follow();
        Assert.False(IsManaged(100));
        Cluster.Clock += TimeSpan.FromMinutes(minutes);
        if (isDestroyed)
            Guests.Remove(Cluster.Vm(100));
        Follow();
        Configure(100, node: 2);
        List(100, ListedState.Stopped);
        Follow();

        var kept = areKept ? 1 : 0;
        Assert.Equal(
            (7 * kept, kept, kept),
            (Cluster[100].Definition.Priority, Cluster[101].Definition.After.Count, Cluster.State.Affinity.Count));
        Assert.Equal(Cluster.Node(2), Cluster[100].LastNode);
        Assert.Empty(Cluster.State.Followed!.Retired);
    }

    [Fact]
    public void Disabling_a_guest_takes_it_out_of_error()
    {
        Cluster.Fails = (_, _) => FailureCause.Guest;
        List(100);
        Follow();
        Assert.Equal(HaGuestState.Error, Assert.Single(Status.Guests).State);

        List(100, ListedState.Disabled);
        Follow();

        Assert.Equal(ActualState.Stopped, Cluster[100].Actual);
    }

    [Theory]
    [InlineData(false, "pve2")]
    [InlineData(true, "pve1")]
    public void A_stopped_guest_leaves_a_dead_node_unless_it_is_disabled(bool isDisabled, string home)
    {
        List(100, isDisabled ? ListedState.Disabled : ListedState.Stopped);
        Follow();

        Cluster.Kill(1);
        Config = Config with { Online = Config.Online.Remove(Cluster.Node(1)) };
        Follow();

        Assert.Equal(home, Cluster[100].LastNode?.Value);
    }

    [Theory]
    [InlineData(false, "pve1")]
    [InlineData(true, "pve2")]
    public void A_start_goes_to_the_best_node_only_if_the_options_say_so(bool rebalances, string node)
    {
        Config = Config with { Scheduling = new() { RebalancesOnStart = rebalances } };
        List(100);
        List(101, ListedState.Stopped);
        Follow();

        List(101);
        Follow();

        Assert.Equal(node, Cluster.Where(101));
    }

    [Fact]
    public void Groups_are_converted_only_while_all_nodes_are_in_service()
    {
        Config = Config with { HasOldGroups = true };
        Assert.True(Follower.MayConvertGroups(Cluster.State, Config));

        Cluster.Give(new SetMaintenance(Cluster.Node(2), true));

        Assert.False(Follower.MayConvertGroups(Cluster.State, Config));
    }

    [Fact]
    public void The_switch_is_asked_for_only_while_the_cluster_has_a_guest_of_the_platform()
    {
        Assert.Null(Follower.NotSwitched(Cluster.State));

        Cluster.Add(100, Guests[Cluster.Vm(100)].Describe());

        Assert.Equal("akkaha proxmox switch-over", Follower.NotSwitched(Cluster.State)?.Remedy?.Command);
    }
}
