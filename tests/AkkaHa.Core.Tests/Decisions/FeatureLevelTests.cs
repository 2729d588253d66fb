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

    private static LogCommand NewCommand => new StopDaemon(Cluster.Node(1), null);

    [Fact]
    public void The_lowest_announced_level_is_committed_and_an_unseen_node_holds_it_back()
    {
        Assert.Equal([new RaiseFeatureLevel(Current)], Decide(Third(Current)));
        Assert.Equal([new RaiseFeatureLevel(Oldest)], Decide(Third(Oldest)));
        Assert.Equal([new RaiseFeatureLevel(Oldest)], Decide(Third(null)));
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
    public void A_command_is_refused_with_the_name_of_the_node_that_could_not_read_it()
    {
        Assert.Contains("0.6.0 or later on all nodes, and pve3 ", Refusal(NewCommand, Third(Oldest)));
        Assert.Contains("pve3", Refusal(NewCommand, Third(null)));
        Assert.Null(Refusal(NewCommand, Third(Release06)));
    }

    [Fact]
    public void A_log_below_the_oldest_level_and_a_refused_node_hold_back_only_what_is_newer()
    {
        _cluster.Give(new RaiseFeatureLevel((FeatureLevel)3));
        var seen = Third(default(FeatureLevel));

        Assert.Equal(Oldest, _cluster.State.FeatureLevel);
        Assert.Null(Refusal(new SetResource(Guest with { Priority = 5 }), seen));
        Assert.NotNull(Refusal(NewCommand, seen));
        var problem = Assert.Single(FeatureLevels.Problems(_cluster.State, seen));
        Assert.Equal((ProblemKinds.NodeOutdated, "pve3"), (problem.Kind, problem.Subject));
    }

    [Fact]
    public void An_unseen_node_has_the_committed_level()
    {
        _cluster.Give(new RaiseFeatureLevel(Current));

        Assert.Null(Refusal(NewCommand, Third(null)));
        Assert.Empty(FeatureLevels.Problems(_cluster.State, Third(null)));
    }

    [Fact]
    public void The_CRM_holds_its_own_commands_back_until_the_level_is_reached()
    {
        Assert.False(FeatureLevels.Allows(_cluster.State, Third(Oldest), NewCommand));

        _cluster.Give(new RaiseFeatureLevel(Release06));
        Assert.True(FeatureLevels.Allows(_cluster.State, Third(null), NewCommand));
    }

    [Fact]
    public void An_older_node_is_named_and_is_a_warning_only_below_the_committed_level()
    {
        var pending = Assert.Single(FeatureLevels.Problems(_cluster.State, Third(Oldest)));
        _cluster.Give(new RaiseFeatureLevel(Current));
        var outdated = Assert.Single(FeatureLevels.Problems(_cluster.State, Third(Oldest)));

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
        FeatureLevels.Refusal(_cluster.State, seen, command);
}
