using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Moves;

/// <summary>vm:1 fills most of pve2, and the other nodes are empty.</summary>
public sealed class RestartTests
{
    private static readonly RestartResource _restart = new(Cluster.Vm(1));
    private readonly Cluster _cluster = new(3, memoryMib: 1024);

    public RestartTests()
    {
        _cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        _cluster.Add(1, Cluster.Definition(1, memoryMib: 800), on: 2).Run();
        _cluster.Starts.Clear();
    }

    [Fact]
    public void A_guest_starts_again_on_its_node_with_its_new_hardware_and_without_a_failure()
    {
        _cluster.Submit(new SetResource(_cluster[1].Definition with { MemoryMib = 900 }));
        Assert.Equal(800, _cluster[1].Running.MemoryMib);

        _cluster.Submit(_restart);
        var guest = _cluster.Run()[1];

        Assert.Equal([(guest.Id, Cluster.Node(2))], _cluster.Starts);
        Assert.Equal((ActualState.Started, 900), (guest.Actual, guest.Running.MemoryMib));
        Assert.Equal((0, null, null), (guest.EarlyEnds, guest.LastAway, guest.Reason));
    }

    [Fact]
    public void A_guest_restarts_even_if_only_its_own_node_can_run_it()
    {
        _cluster.Add(2, Cluster.Definition(2, memoryMib: 800), on: 1);
        _cluster.Add(3, Cluster.Definition(3, memoryMib: 800), on: 3).Run();

        Assert.Null(_cluster.Refusal(_restart));
    }

    [Fact]
    public void A_guest_whose_node_fails_during_the_restart_fails_over()
    {
        _cluster.Submit(_restart);

        _cluster.Kill(2);

        Assert.Matches("pve[13]", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_guest_that_could_not_start_again_is_not_stopped()
    {
        for (var node = 1; node <= 3; node++)
            _cluster.Storages(node, (_cluster[1].Definition.Disks[0].Storage, false));

        Assert.Contains("no node could start it again", _cluster.Refusal(_restart), StringComparison.Ordinal);
    }

    [Fact]
    public void A_stopped_guest_and_a_disarmed_cluster_refuse_a_restart()
    {
        _cluster.Submit(new SetRequested(_restart.Id, RequestedState.Stopped));
        Assert.Contains("akkaha start vm:1", _cluster.Run().Refusal(_restart), StringComparison.Ordinal);

        _cluster.Submit(new SetArmed(false, "a new switch"));
        Assert.Contains("akkaha arm", _cluster.Refusal(_restart), StringComparison.Ordinal);
    }
}
