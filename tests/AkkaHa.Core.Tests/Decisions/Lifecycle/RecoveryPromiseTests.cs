using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Lifecycle;

public sealed class RecoveryPromiseTests
{
    private readonly Cluster _cluster = new(3);

    public RecoveryPromiseTests() => _cluster.Add(1, Cluster.Definition(1) with { Rto = TimeSpan.FromSeconds(30) }, on: 2).Run();

    [Fact]
    public void A_recovery_counts_from_the_loss_of_the_node_until_the_guest_runs_elsewhere()
    {
        Assert.Empty(Problems());
        var boot = _cluster.State.Nodes[Cluster.Node(2)].Admitted!.Value;
        _cluster.CutOff(2);
        _cluster.Give(new LoseNode(boot, "it is silent") { At = _cluster.Clock, Since = _cluster.Clock - TimeSpan.FromSeconds(5) });
        _cluster.Clock += TimeSpan.FromSeconds(26);
        Assert.Contains("vm:1 has been down for 31 s; its RTO is 30 s", Assert.Single(Problems()), StringComparison.Ordinal);

        _cluster.Give(new ProveBoot(new Proof(boot, ProofKind.Device, "bmc", _cluster.State.Nodes[boot.Node].DenialIndex!.Value)));
        _cluster.Run();

        Assert.NotNull(_cluster.Where(1));
        Assert.Contains("vm:1 was down for 31 s in its last recovery; its RTO is 30 s", Assert.Single(Problems()), StringComparison.Ordinal);
        _cluster.Give(new ClearError(Cluster.Vm(1)));
        Assert.Empty(Problems());
    }

    [Fact]
    public void A_guest_that_an_operator_stops_is_not_recovering()
    {
        _cluster.Give(new SetRequested(Cluster.Vm(1), Core.Model.RequestedState.Stopped));
        _cluster.Run().Clock += TimeSpan.FromHours(1);
        _cluster.Give(new SetRequested(Cluster.Vm(1), Core.Model.RequestedState.Started));
        Assert.Empty(Problems());
        _cluster.Run();

        Assert.NotNull(_cluster.Where(1));
        Assert.Empty(Problems());
    }

    [Fact]
    public void A_recovery_counts_until_the_health_check_passes_across_further_restarts()
    {
        _cluster.Clock += TimeSpan.FromMinutes(1);
        _cluster.StartingUp.Add(Cluster.Vm(1));
        Crash();
        _cluster.Clock += TimeSpan.FromSeconds(35);
        Assert.EndsWith("its health check has not passed yet", Assert.Single(Problems()), StringComparison.Ordinal);
        Crash();
        _cluster.Clock += TimeSpan.FromSeconds(10);

        _cluster.StartingUp.Clear();
        _cluster.Run().Clock += TimeSpan.FromHours(1);

        Assert.StartsWith("vm:1 was down for 45 s", Assert.Single(Problems()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stop_ends_the_wait_for_the_health_check()
    {
        _cluster.StartingUp.Add(Cluster.Vm(1));
        Crash();
        _cluster.Give(new SetRequested(Cluster.Vm(1), Core.Model.RequestedState.Stopped));
        _cluster.Run().Clock += TimeSpan.FromHours(1);
        _cluster.Give(new SetRequested(Cluster.Vm(1), Core.Model.RequestedState.Started));
        Assert.Empty(Problems());

        _cluster.Run().Clock += TimeSpan.FromHours(1);

        Assert.Empty(Problems());
    }

    private void Crash()
    {
        _cluster.Die(1, node: 2);
        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    private IEnumerable<string> Problems() => RtoViolations.Problems(_cluster.State, _cluster.Clock).Texts();
}
