using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.Tests.Decisions.Placement;
using static AkkaHa.Core.Model.FeatureLevel;

namespace AkkaHa.Core.Tests.Decisions;

public sealed class FeatureLevelTests
{
    private readonly Cluster _cluster = new Cluster(3).Add(1).Run();

    private ResourceDefinition Guest => _cluster[1].Definition;

    [Fact]
    public void The_lowest_announced_level_is_committed_and_an_unseen_node_holds_it_back()
    {
        Assert.Equal([new RaiseFeatureLevel(Release03)], Decide(Third(Release03)));
        Assert.Empty(Decide(Third(null)));
    }

    [Fact]
    public void The_level_rises_while_the_cluster_is_disarmed()
    {
        _cluster.Give(new SetArmed(false, "an upgrade"));

        Assert.Equal([new RaiseFeatureLevel(Current)], Decide(Third(Current)));
    }

    [Fact]
    public void A_removed_node_holds_nothing_back()
    {
        _cluster.Change(state => state with { Roster = state.Roster with { Removed = [Cluster.Node(3)] } });

        Assert.Equal([new RaiseFeatureLevel(Current)], Decide(Third(null)));
    }

    [Fact]
    public void A_field_or_command_is_refused_with_the_name_of_the_node_that_would_lose_it()
    {
        LogCommand[] commands =
        [
            new SetResource(Guest with { StartTimeout = TimeSpan.FromMinutes(20) }),
            new SetResource(Guest with { StopTimeout = TimeSpan.FromMinutes(20) }),
            new SetResource(Guest with { Priority = 5 }),
            new SetResource(Guest with { IsExpendable = true }),
        ];

        Assert.All(commands, command =>
        {
            Assert.Contains("0.3.0 or later on all nodes, and pve3 ", Refusal(command, Third(Release02)));
            Assert.Contains("pve3", Refusal(command, Third(null)));
            Assert.Null(Refusal(command, Third(Release03)));
        });
        Assert.Null(Refusal(new SetResource(Guest with { MaxRestart = 3 }), Third(Release01)));
        var rolling = new BeginRolling([Cluster.Node(1)], "", Reboots: true);
        Assert.Contains("0.2.0 or later on all nodes, and pve3 ", Refusal(rolling, Third(Release01)));
    }

    [Fact]
    public void An_unseen_node_has_the_committed_level()
    {
        _cluster.Give(new RaiseFeatureLevel(Current));

        Assert.Null(Refusal(new SetResource(Guest with { Priority = 5 }), Third(null)));
        Assert.Empty(FeatureLevels.Problems(_cluster.State, Third(null)));
    }

    [Fact]
    public void The_CRM_holds_its_own_commands_back_until_the_level_is_reached()
    {
        var command = new SetNfsFailure("vms", "no answer");
        Assert.False(FeatureLevels.Allows(_cluster.State, Third(Release02), command));

        _cluster.Give(new RaiseFeatureLevel(Release03));
        Assert.True(FeatureLevels.Allows(_cluster.State, Third(null), command));
    }

    [Fact]
    public void An_older_node_is_named_and_is_a_warning_only_below_the_committed_level()
    {
        var pending = Assert.Single(FeatureLevels.Problems(_cluster.State, Third(Release03)));
        _cluster.Give(new RaiseFeatureLevel(Current));
        var outdated = Assert.Single(FeatureLevels.Problems(_cluster.State, Third(Release03)));

        Assert.Equal((ProblemKinds.UpgradePending, "pve3", false), (pending.Kind, pending.Subject, pending.NeedsAttention));
        Assert.Equal((ProblemKinds.NodeOutdated, "pve3", true), (outdated.Kind, outdated.Subject, outdated.NeedsAttention));
    }

    private Observations Third(FeatureLevel? level) => _cluster.Seen() with
    {
        Levels = ImmutableSortedDictionary<NodeName, FeatureLevel?>.Empty
            .Add(Cluster.Node(1), Current).Add(Cluster.Node(2), Current).Add(Cluster.Node(3), level),
    };

    private ImmutableList<LogCommand> Decide(Observations seen) => Manager.Decide(_cluster.State, seen, _cluster.Manager);

    private string? Refusal(LogCommand command, Observations seen) =>
        Submissions.Decide(_cluster.State, command, seen, _cluster.Manager).Refusal;
}
