using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Audit;

/// <summary>Three nodes; vm:1 runs on pve1.</summary>
public sealed class PastCopyTests
{
    private static readonly ResourceId _vm = Cluster.Vm(1);
    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();

    private bool IsListed => PastCopies.Problems(_cluster.State).Any(problem => problem.Subject == $"{_vm}");

    [Fact]
    public void A_split_stays_a_problem_through_a_stop_and_a_start_until_it_is_cleared()
    {
        _cluster.RunByHand(1, node: 2);
        Manager.Decide(_cluster.State, _cluster.Seen() with { Duplicated = [_vm] }, _cluster.Manager)
            .ForEach(command => _cluster.TryGive(command));
        _cluster.Run().Submit(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run().Submit(new SetRequested(_vm, RequestedState.Started));
        Assert.Equal("pve1", _cluster.Run().Where(1));
        Assert.True(IsListed);

        _cluster.Submit(new ClearError(_vm));

        Assert.False(IsListed);
    }

    [Fact]
    public void A_copy_that_a_returning_node_has_killed_is_reported_once()
    {
        Return(3);
        Assert.True(IsListed);

        _cluster.Submit(new ClearError(_vm));
        _cluster.Run();

        Assert.False(IsListed);
    }

    [Fact]
    public void A_killed_copy_is_no_problem_if_the_guest_started_only_afterwards()
    {
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run();
        Return(3);

        _cluster.Submit(new SetRequested(_vm, RequestedState.Started));

        Assert.Equal("pve1", _cluster.Run().Where(1));
        Assert.False(IsListed);
    }

    private void Return(int node)
    {
        _cluster.Kill(node);
        _cluster.PowerOn(Cluster.Node(node));
        _cluster.Amend =
            report => report.Session.Node == Cluster.Node(node) ? report with { KilledUnjoined = [_vm] } : report;
        _cluster.Run();
    }
}
