using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>A guest on pve1, and standbys that doubt whether they can start it.</summary>
public class StandbyTests
{
    private static readonly StandbyStatus _broken = new() { Proofs = [new("qemu", TimeSpan.Zero, "no virtlogd")] };
    private static readonly StandbyStatus _doubting =
        new() { Doubts = StandbyStatus.None.Doubts.Add(Cluster.Vm(1), "no portgroup") };

    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();
    private readonly Dictionary<NodeName, StandbyStatus> _standby = [];

    public StandbyTests()
    {
        _cluster.Amend = report => report with
        {
            Drivers = ["qemu"],
            Standby = _standby.GetValueOrDefault(report.Session.Node, StandbyStatus.None),
        };
        _cluster.Change(state => state with { RecordedLevel = FeatureLevel.Current });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failover_avoids_a_node_in_doubt(bool isWholeHost)
    {
        _standby[Cluster.Node(2)] = isWholeHost ? _broken : _doubting;

        _cluster.Kill(1);

        Assert.Equal("pve3", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_failed_trial_says_nothing_about_another_driver()
    {
        _standby[Cluster.Node(2)] = new() { Proofs = [new("libvirt", null, "no virtlogd")] };

        _cluster.Kill(1);

        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_whose_standbys_all_doubt_is_reported_and_still_fails_over()
    {
        (_standby[Cluster.Node(2)], _standby[Cluster.Node(3)]) = (_broken, _doubting);

        var problem = Assert.Single(
            ClusterProblems.Of(_cluster.State, _cluster.Seen(), _cluster.Manager),
            each => each.Kind == ProblemKinds.NoFailover);
        var plan = _cluster.IfFails(1);
        _cluster.Kill(1);

        Assert.Contains("pve2: it cannot start any guest: no virtlogd", problem.Text, StringComparison.Ordinal);
        Assert.Null(Assert.Single(plan.Moves).Verdict.Target);
        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void Each_doubted_node_is_tried_once_and_the_guest_starts_after_a_repair(int priority)
    {
        _cluster.Give(new SetResource(_cluster[1].Definition with { Priority = priority, MaxRelocate = 0 }));
        (_standby[Cluster.Node(2)], _standby[Cluster.Node(3)]) = (_broken, _broken);
        List<string> tried = [];
        _cluster.Decided = command => tried.AddRange(command is PlaceStart start ? [start.Session.Node.Value] : []);
        _cluster.Fails = (_, node) => _standby.ContainsKey(node) ? FailureCause.Guest : null;

        _cluster.Kill(1);
        _cluster.Run();

        Assert.Equal(["pve2", "pve3"], tried);
        Assert.Equal(ActualState.Recovery, _cluster[1].Actual);
        _standby.Remove(Cluster.Node(3));
        Assert.Equal("pve3", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_crashed_guest_leaves_a_node_that_can_start_nothing()
    {
        _standby[Cluster.Node(1)] = _broken;

        _cluster.Die(1, 1);

        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Fact]
    public void Only_a_forced_migration_takes_a_running_guest_to_a_node_in_doubt()
    {
        _standby[Cluster.Node(2)] = _doubting;
        _cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with
        {
            MigratesLive = true,
        })));
        var move = new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "test");

        Assert.Contains("no portgroup. Use --force", _cluster.Refusal(move), StringComparison.Ordinal);
        Assert.Null(_cluster.Refusal(move with { IsForced = true }));
        Assert.NotNull(_cluster.Refusal(move with { Kind = MoveKind.Relocate, IsForced = true }));
    }
}
