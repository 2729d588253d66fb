using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Maintenance;

public sealed class DaemonStopsTests
{
    private readonly Cluster _cluster = new Cluster(3).Add(1).Run();

    [Fact]
    public void Only_the_stop_that_costs_quorum_disarms_the_other_boots()
    {
        Assert.Empty(Stop(1).Others);
        Assert.Null(Node(3).LeaseFreeSince);

        Assert.Equal([Node(3).Admitted!.Value], Stop(2).Others);
        Assert.Equal(_cluster.State.AppliedIndex, Node(3).LeaseFreeSince);
        Assert.All(Disarming.Unacknowledged(_cluster.State, _cluster.Seen()), rule => Assert.False(rule.IsArmed));
    }

    [Fact]
    public void A_late_request_does_not_disarm_the_next_daemon()
    {
        var late = new StopDaemon(Node(1).Name, Node(1).Session);
        _cluster.RestartDaemon(1);
        _cluster.Run();

        Assert.Null(DaemonStops.Proposal(_cluster.State, late, _cluster.Seen()));
        Assert.NotNull(_cluster.TryGive(late));
    }

    [Fact]
    public void A_daemon_that_was_armed_beyond_a_restored_log_can_be_stopped()
    {
        const long ArmedAt = 5000;
        _cluster.Amend = report => report with { ArmedAt = ArmedAt };

        Stop(1);

        var session = Node(1).Session!.Value;
        Assert.Equal([new(session, IsArmed: false, ArmedAt)], Disarming.Unacknowledged(_cluster.State, _cluster.Seen()));
        Assert.NotNull(_cluster.TryGive(new RearmBoot(session, ArmedAt)));
    }

    private NodeRecord Node(int number) => _cluster.State.Nodes[Cluster.Node(number)];

    private StopDaemon Stop(int number)
    {
        var stop = DaemonStops.Proposal(_cluster.State, new(Node(number).Name, Node(number).Session), _cluster.Seen())!;
        _cluster.Give(stop);
        return stop;
    }
}
