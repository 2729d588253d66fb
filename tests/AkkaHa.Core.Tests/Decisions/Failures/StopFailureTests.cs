using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public class StopFailureTests
{
    private static readonly NodeName _pve1 = Cluster.Node(1);
    private readonly Cluster _cluster = new(3);

    private NodeRecord Node => _cluster.State.Nodes[_pve1];

    [Fact]
    public void By_default_a_guest_that_cannot_be_stopped_is_in_error_and_its_node_is_not_fenced()
    {
        _cluster.Add(100, on: 1).Run();
        Stop(100);

        Assert.Equal(ActualState.Error, _cluster[100].Actual);
        Assert.Contains("could not be stopped on pve1: it does not die", _cluster[100].Reason, StringComparison.Ordinal);
        Assert.True(Node.IsOnline);
    }

    [Fact]
    public void A_forced_power_off_of_a_guest_is_reported_until_it_runs_again()
    {
        const string Why = "vm:100 did not shut down within 60 s and was switched off.";
        _cluster.Add(100, on: 1).Run();
        _cluster.Give(new SetRequested(Cluster.Vm(100), RequestedState.Stopped));
        _cluster.Give(new OrderStop(Cluster.Vm(100)));

        _cluster.Give(new ReleaseGuest(Cluster.Vm(100), Node.Session!.Value, _cluster[100].Token, ReleaseCause.Stopped, Why));
        Assert.Equal((ActualState.Stopped, Why), (_cluster[100].Actual, _cluster[100].Reason));

        _cluster.Give(new SetRequested(Cluster.Vm(100), RequestedState.Started));
        Assert.Null(_cluster.Run()[100].Reason);
    }

    [Fact]
    public void Clearing_the_error_queries_the_node_again()
    {
        _cluster.Add(100, on: 1).Run();
        _cluster.StopsFail.Add(Cluster.Vm(100));
        _cluster.Give(new MoveResource(Cluster.Vm(100), Cluster.Node(2), MoveKind.Relocate, "for the test"));
        Assert.Equal(ActualState.Error, _cluster.Run()[100].Actual);

        _cluster.Give(new ClearError(Cluster.Vm(100)));

        Assert.Equal("pve1", _cluster.Run().Where(100));
    }

    [Fact]
    public void Two_nodes_with_unstoppable_guests_are_not_both_fenced_if_that_would_cost_quorum()
    {
        foreach (var number in (int[])[1, 2])
        {
            _cluster.Add(number, Cluster.Definition(number) with { OnStopFailure = StopFailurePolicy.Fence }, on: number).Run();
            _cluster.StopsFail.Add(Cluster.Vm(number));
            _cluster.Give(new SetRequested(Cluster.Vm(number), RequestedState.Stopped));
        }

        _cluster.Run();

        Assert.Single(_cluster.State.Nodes.Values, node => !node.IsOnline);
    }

    [Fact]
    public void The_fence_policy_evacuates_and_fences_the_node_and_leaves_the_guest_stopped()
    {
        _cluster.Add(100, Cluster.Definition(100) with { OnStopFailure = StopFailurePolicy.Fence }, on: 1).Add(101, on: 1).Run();
        Assert.Equal("pve1", _cluster.Where(101));

        Stop(100);

        Assert.Equal((NodeCondition.Lost, true), (Node.Condition, Node.Fence?.Open));
        Assert.Contains("vm:100 could not be stopped on pve1 (it does not die)", Node.Reason, StringComparison.Ordinal);
        Assert.NotEqual("pve1", _cluster.Where(101));
        Assert.Equal(ActualState.Fence, _cluster[100].Actual);
        _cluster.CutOff(1);
        _cluster.Give(new ProveBoot(new Proof(Node.Admitted!.Value, ProofKind.Device, "bmc", Node.DenialIndex!.Value)));
        _cluster.Run();
        Assert.Equal(ActualState.Stopped, _cluster[100].Actual);
    }

    [Fact]
    public void The_pending_fence_is_reported_before_the_maintenance()
    {
        _cluster.Add(100, Cluster.Definition(100) with { OnStopFailure = StopFailurePolicy.Fence }, on: 1).Run();
        var node = Node with { Maintenance = true, Condemned = new(Cluster.Vm(100), _cluster.Clock, "it does not die") };

        Assert.StartsWith("about to be fenced", Evacuations.Progress(_cluster.State, node, report: null), StringComparison.Ordinal);
    }

    [Fact]
    public void A_condemned_node_stays_a_member_but_is_not_admitted_with_that_guest_before_fencing()
    {
        _cluster.Add(100, Cluster.Definition(100) with { OnStopFailure = StopFailurePolicy.Fence }, on: 1).Run();
        Stop(100);
        var report = _cluster.Seen().Reports[_pve1];

        Assert.NotNull(_cluster.TryGive(new AdmitBoot(report)));
        Assert.NotNull(_cluster.TryGive(new AdmitBoot(report with { Session = report.Session with { StartedAtNanos = 9 } })));
        Assert.Equal(NodeCondition.Lost, Node.Condition);
    }

    [Fact]
    public void A_guest_that_cannot_move_delays_fencing_only_for_a_limited_time()
    {
        _cluster.Add(100, Cluster.Definition(100) with { OnStopFailure = StopFailurePolicy.Fence }, on: 1).Add(101, on: 1).Run();
        _cluster.StopsFail.Add(Cluster.Vm(101));
        Stop(100);
        Assert.True(Node is { IsOnline: true, Condemned.Id.Number: 100 });
        Assert.True(Node.IsEvacuated);

        _cluster.Clock += TimeSpan.FromMinutes(3);
        _cluster.Run();

        Assert.Equal(NodeCondition.Lost, Node.Condition);
    }

    [Fact]
    public void A_guest_that_finally_stops_cancels_the_fence()
    {
        _cluster.Add(100, Cluster.Definition(100) with { OnStopFailure = StopFailurePolicy.Fence }, on: 1).Add(101, on: 1).Run();
        _cluster.StopsFail.Add(Cluster.Vm(101));
        Stop(100);

        _cluster.Die(100, 1);
        _cluster.Run();

        Assert.Null(Node.Condemned);
        Assert.True(Node.IsOnline);
        Assert.Equal(ActualState.Stopped, _cluster[100].Actual);
    }

    [Fact]
    public void A_node_whose_fencing_would_cost_the_majority_is_not_fenced_and_the_resource_is_in_error()
    {
        var two = new Cluster(2);
        two.Add(100, Cluster.Definition(100) with { OnStopFailure = StopFailurePolicy.Fence }, on: 1).Run();
        two.StopsFail.Add(Cluster.Vm(100));
        two.Give(new SetRequested(Cluster.Vm(100), RequestedState.Stopped));
        two.Run();

        Assert.Equal(ActualState.Error, two[100].Actual);
        Assert.True(two.State.Nodes[_pve1].IsOnline);
    }

    private void Stop(int number)
    {
        _cluster.StopsFail.Add(Cluster.Vm(number));
        _cluster.Give(new SetRequested(Cluster.Vm(number), RequestedState.Stopped));
        _cluster.Run();
    }
}
