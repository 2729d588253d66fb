using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public class PowerRequestTests
{
    private static readonly NodeName _pve3 = Cluster.Node(3);
    private readonly Cluster _cluster = new(3);

    private NodeRecord Node => _cluster.State.Nodes[_pve3];

    [Fact]
    public void The_entry_that_powers_off_a_node_with_guests_also_marks_it_lost_and_denied()
    {
        _cluster.Add(1, on: 3).Run();
        _cluster.Give(new SwitchPower(_pve3, On: false, "a fan is loud"));

        Assert.Equal((NodeCondition.Lost, true, ActualState.Fence), (Node.Condition, Node.Fence?.Open, _cluster[1].Actual));
        Assert.Equal(_cluster.State.AppliedIndex, Node.DenialIndex);
        Assert.Single(Orders.OpenFences(_cluster.State));
        Assert.Empty(PowerRequests.Open(_cluster.State));
        Assert.Empty(Node.Losses);
    }

    [Fact]
    public void Power_on_is_refused_during_fencing_and_leaves_a_running_node_unchanged()
    {
        _cluster.Give(new SwitchPower(_pve3, On: true, ""));
        Assert.Null(Node.Power);
        _cluster.Lose(3);
        Assert.Contains("cannot be powered on until it is proven off", _cluster.TryGive(new SwitchPower(_pve3, On: true, "")), StringComparison.Ordinal);
        Prove();
        _cluster.Give(new SwitchPower(_pve3, On: true, ""));
        var first = Assert.Single(PowerRequests.Open(_cluster.State));
        _cluster.Give(new SwitchPower(_pve3, On: true, ""));
        Assert.Equal(first, Assert.Single(PowerRequests.Open(_cluster.State)));
    }

    [Fact]
    public void A_lost_node_with_a_power_off_request_is_fenced_despite_a_storm()
    {
        _cluster.Lose(3);
        _cluster.Give(new SwitchPower(_pve3, On: false, ""));
        Assert.True(Node is { IsFencingApproved: true, Fence.Open: true });
        var attempt = Node.Fence;
        _cluster.Give(new SwitchPower(_pve3, On: false, ""));
        Assert.Equal(attempt, Node.Fence);
    }

    [Fact]
    public void A_node_is_not_admitted_while_it_is_being_powered_off()
    {
        _cluster.Kill(3);
        _cluster.Give(new SwitchPower(_pve3, On: false, ""));
        _cluster.PowerOn(_pve3);
        _cluster.Run();
        Assert.Equal(NodeCondition.Offline, Node.Condition);

        _cluster.Give(new EndPower(_pve3, Node.Power!.Index, "it could not be switched off"));
        _cluster.Run();
        Assert.Equal(NodeCondition.Online, Node.Condition);
        Assert.Null(Node.Power);
    }

    [Fact]
    public void The_end_of_an_older_order_does_not_end_the_newer_one()
    {
        _cluster.Kill(3);
        _cluster.Give(new SwitchPower(_pve3, On: true, ""));
        var first = Node.Power!;
        Assert.Contains("it is being powered on", _cluster.TryGive(new SwitchPower(_pve3, On: false, "")), StringComparison.Ordinal);
        _cluster.Give(new EndPower(_pve3, first.Index, "it is on"));
        _cluster.Give(new SwitchPower(_pve3, On: false, ""));
        Assert.Contains("no such power request", _cluster.TryGive(new EndPower(_pve3, first.Index, "it is on")), StringComparison.Ordinal);
        Assert.True(Node.Power is { IsOn: false, Open: true });
    }

    [Theory]
    [InlineData(ProofKind.Device, true)]
    [InlineData(ProofKind.Bound, false)]
    [InlineData(ProofKind.Operator, false)]
    internal void Policy_powers_a_fenced_node_on_once_unless_an_operator_took_it_down(ProofKind kind, bool isSwitchedOn)
    {
        _cluster.Lose(3);
        Assert.Empty(Decided());
        Prove(kind);
        Assert.Equal(isSwitchedOn, Decided().OfType<SwitchPower>().Any(c => c.On && c.Node == _pve3));
        if (!isSwitchedOn)
            return;
        _cluster.Give(Decided().OfType<SwitchPower>().Single());
        _cluster.Give(new EndPower(_pve3, Node.Power!.Index, "it is on"));
        Assert.Empty(Decided());
    }

    [Fact]
    public void Policy_does_not_power_on_an_excluded_voter()
    {
        _cluster.Lose(3);
        _cluster.Change(state => state with { LeftOut = [_pve3] });
        Prove();
        Assert.Empty(Decided());
    }

    [Fact]
    public void Excluding_a_voter_cancels_its_power_on_request_but_not_a_later_one()
    {
        _cluster.Kill(3);
        _cluster.Give(new SwitchPower(_pve3, On: true, "the drill is over"));
        _cluster.LeaveOut(3);

        Assert.Empty(PowerRequests.Open(_cluster.State));
        _cluster.Give(Assert.Single(Decided().OfType<EndPower>()));

        _cluster.Give(new SwitchPower(_pve3, On: true, "its cable is back"));
        Assert.Single(PowerRequests.Open(_cluster.State));
        Assert.Empty(Decided().OfType<EndPower>());
    }

    [Fact]
    public void A_node_that_an_operator_had_switched_off_stays_off()
    {
        _cluster.Give(new SwitchPower(_pve3, On: false, ""));
        Prove();
        Assert.Empty(Decided());
    }

    [Fact]
    public void A_request_that_would_cost_quorum_or_lacks_a_device_is_refused_with_a_remedy()
    {
        string? Refusal(bool on, ManagerSettings settings) => Submissions.Refusal(_cluster.State, new SwitchPower(_pve3, on, ""), _cluster.Seen(), settings);

        Assert.Null(Refusal(on: false, _cluster.Manager));
        // The other node responds until it loses power.
        var state = _cluster.State;
        _cluster.Give(new SwitchPower(Cluster.Node(2), On: false, "a fan is loud"));
        Assert.Contains("would lose quorum", Refusal(on: false, _cluster.Manager), StringComparison.Ordinal);
        _cluster.Change(_ => state);
        Assert.Contains("akkaha fence confirm pve3", Refusal(on: false, _cluster.Manager with { Fenceable = [] }), StringComparison.Ordinal);
        _cluster.Kill(2);
        Assert.Contains("would lose quorum", Refusal(on: false, _cluster.Manager), StringComparison.Ordinal);
        Assert.Contains("not a cluster node", _cluster.TryGive(new SwitchPower(Cluster.Node(9), On: true, "")), StringComparison.Ordinal);
        _cluster.Give(new SetArmed(false, "a switch is replaced"));
        Assert.Contains("disarmed", _cluster.TryGive(new SwitchPower(_pve3, On: false, "")), StringComparison.Ordinal);
    }

    private IEnumerable<Core.Log.LogCommand> Decided() =>
        Manager.Decide(_cluster.State, _cluster.Seen(), _cluster.Manager with { SwitchedOnAgain = [_pve3] }).Where(c => c is not StartFence);

    private void Prove(ProofKind kind = ProofKind.Device)
    {
        _cluster.Give(new ProveBoot(new Proof(Node.Admitted!.Value, kind, "bmc", Node.DenialIndex!.Value)));
    }
}
