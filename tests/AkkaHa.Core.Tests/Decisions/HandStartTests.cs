using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

/// <summary>vm:1 was started manually on a host that is now silent. HA must not start a second copy.</summary>
public sealed class HandStartTests
{
    private static readonly NodeName _pve3 = Cluster.Node(3);
    private readonly Cluster _cluster = new Cluster(5).Add(1, on: 1).Run();
    private int _starts;

    public HandStartTests() => _starts = _cluster.Starts.Count;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_second_copy_after_a_manual_start_while_the_cluster_was_disarmed(bool isRebooted)
    {
        _cluster.Give(new SetArmed(false, "a switch is replaced"));
        if (isRebooted)
            _cluster.PowerOn(Cluster.Node(1));
        else
            _cluster.Die(1, node: 1);
        _cluster.Run();
        _cluster.RunByHand(1, node: 3);
        _cluster.CutOff(3);
        _cluster.AbsentFor = TimeSpan.FromMinutes(1);

        _cluster.Submit(new SetArmed(true, ""));

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_after_a_total_power_cut_with_the_storage_down()
    {
        for (var node = 1; node <= 5; node++)
        {
            _cluster.Storages(node, ("nfs", false));
            _cluster.PowerOn(Cluster.Node(node));
        }

        _cluster.Run();
        _cluster.Clock += TimeSpan.FromMinutes(5);
        _cluster.Leave(3);
        _cluster.RunByHand(1, node: 3);
        for (var node = 1; node <= 5; node++)
            _cluster.Storages(node, ("nfs", true));

        IsStartedNowhere();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_second_copy_of_a_guest_in_error_that_HA_would_retry(bool isLost)
    {
        _cluster.Fails = (_, _) => FailureCause.Dependency;
        _cluster.Die(1, node: 1);
        Assert.Equal(ActualState.Error, _cluster.Run()[1].Actual);
        _cluster.Clock += TimeSpan.FromMinutes(1);
        if (isLost)
            _cluster.Lose(3);
        else
            _cluster.Leave(3);
        _cluster.RunByHand(1, node: 3);
        _cluster.Fails = (_, _) => null;
        _starts = _cluster.Starts.Count;

        _cluster.Clock += TimeSpan.FromHours(1);

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_of_a_guest_that_HA_failed_to_start()
    {
        _cluster.Fails = (_, node) =>
        {
            if (_cluster.State.Nodes[_pve3].IsOnline)
            {
                _cluster.Clock += TimeSpan.FromMinutes(1);
                _cluster.Leave(3);
                _cluster.RunByHand(1, node: 3);
            }

            _starts = _cluster.Starts.Count;
            return FailureCause.Guest;
        };
        _cluster.Die(1, node: 1);

        IsStartedNowhere();
    }

    [Theory]
    [InlineData(60)]
    [InlineData(-60)]
    public void No_second_copy_after_its_node_was_lost_for_an_hour_or_the_clock_was_set_back(int minutes)
    {
        _cluster.Leave(3);
        Lose(1);
        _cluster.Clock += TimeSpan.FromMinutes(minutes);
        _cluster.RunByHand(1, node: 3);

        _cluster.SwitchOff(1);

        IsStartedNowhere();
    }

    [Fact]
    public void A_late_proof_by_time_suffices_for_the_guests_of_that_node()
    {
        Lose(1);
        _cluster.CutOff(1);
        _cluster.Clock += TimeSpan.FromHours(1);

        var node = _cluster.State.Nodes[Cluster.Node(1)];
        _cluster.Give(new ProveBoot(new Proof(node.Admitted!.Value, ProofKind.Bound, "the self-fence bound", node.DenialIndex!.Value)));

        Assert.Equal(ActualState.Started, _cluster.Run()[1].Actual);
    }

    [Fact]
    public void No_second_copy_when_its_lost_node_returns_unfenced()
    {
        _cluster.Leave(3);
        Lose(1);
        _cluster.Clock += TimeSpan.FromHours(1);
        _cluster.RunByHand(1, node: 3);
        _cluster.Die(1, node: 1);

        _cluster.RestartDaemon(1);
        _cluster.ComeBack(1);

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_of_a_stopped_guest_that_is_started_with_more_memory()
    {
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        _cluster.Run().RunByHand(1, node: 3);
        _cluster.Lose(3);

        _cluster.Give(new SetResource(Cluster.Definition(1, memoryMib: 128)) { Requested = RequestedState.Started });

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_of_a_guest_that_waited_for_its_only_allowed_node()
    {
        _cluster.Leave(3);
        foreach (var other in (int[])[2, 4, 5])
            _cluster.Storages(other, ("nfs", false));
        Lose(1);
        _cluster.SwitchOff(1);
        _cluster.Run().RunByHand(1, node: 3);
        _cluster.Clock += TimeSpan.FromMinutes(2);
        _cluster.PowerOn(Cluster.Node(1));

        IsStartedNowhere();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_second_copy_while_a_host_is_on_again_without_its_daemon(bool isFenced)
    {
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        _cluster.Run();
        if (isFenced)
        {
            _cluster.Kill(3);
            _cluster.Give(new SwitchPower(_pve3, On: true, "it was fenced"));
            _cluster.Give(new EndPower(_pve3, _cluster.State.Nodes[_pve3].Power!.Index, "it is on"));
        }
        else
        {
            _cluster.Give(new BeginLeave(_pve3, LeaveKind.Reboot));
            _cluster.Leave(3);
        }

        _cluster.RunByHand(1, node: 3);
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        IsStartedNowhere();

        var node = _cluster.State.Nodes[_pve3];
        _cluster.Give(new ProveBoot(new Proof(node.Admitted!.Value, ProofKind.Operator, "anna", node.ProvableIndex!.Value)));
        Assert.Equal(ActualState.Started, _cluster.Run()[1].Actual);
    }

    [Fact]
    public void No_second_copy_after_all_other_nodes_were_without_power()
    {
        _cluster.Leave(3);
        _cluster.RunByHand(1, node: 3);

        foreach (var node in (int[])[1, 2, 4, 5])
            _cluster.PowerOn(Cluster.Node(node));

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_while_a_requested_power_off_was_unproven()
    {
        _cluster.Leave(3);
        _cluster.Submit(new SwitchPower(Cluster.Node(1), On: false, "it smokes"));
        _cluster.Clock += TimeSpan.FromMinutes(5);
        _cluster.RunByHand(1, node: 3);

        _cluster.SwitchOff(1);

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_of_a_guest_frozen_with_a_rebooted_node()
    {
        _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Freeze));
        _cluster.Give(new BeginLeave(_pve3, LeaveKind.Reboot));
        _cluster.Leave(3);
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run().Leave(1);
        _cluster.Clock += TimeSpan.FromMinutes(5);
        _cluster.RunByHand(1, node: 3);

        _cluster.PowerOn(Cluster.Node(1));

        IsStartedNowhere();
    }

    [Fact]
    public void No_second_copy_when_an_operator_thaws_a_briefly_frozen_guest()
    {
        _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Freeze));
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run().Leave(1);
        _cluster.RunByHand(1, node: 1);

        _cluster.Submit(new Thaw(Cluster.Vm(1)));

        IsStartedNowhere(on: 1);
    }

    [Fact]
    public void The_host_cannot_be_replaced_until_an_operator_confirms_that_it_is_off()
    {
        _cluster.Leave(3);
        var node = _cluster.State.Nodes[_pve3];
        Assert.Contains("akkaha fence confirm pve3", _cluster.TryGive(new ReplaceMachine(_pve3)), StringComparison.Ordinal);

        _cluster.Give(new ProveBoot(new Proof(node.Admitted!.Value, ProofKind.Operator, "anna", node.ProvableIndex!.Value)));

        Assert.Null(_cluster.TryGive(new ReplaceMachine(_pve3)));
    }

    private void Lose(int number) =>
        _cluster.Give(new LoseNode(_cluster.State.Nodes[Cluster.Node(number)].Admitted!.Value, "it is not heard") { At = _cluster.Clock, Since = _cluster.Clock, HoldsStrangers = true });

    private void IsStartedNowhere(int on = 3)
    {
        _cluster.Run();
        Assert.Equal(_starts, _cluster.Starts.Count);
        Assert.Contains(_cluster[1].MayRun, boot => boot.Node == Cluster.Node(on));
    }
}
