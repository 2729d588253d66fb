using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Failures;

public class FalseProofsTests
{
    private static readonly NodeName _pve3 = Cluster.Node(3);
    private readonly Cluster _cluster = new(3);

    private NodeRecord Node => _cluster.State.Nodes[_pve3];

    [Fact]
    public void An_open_fence_ends_when_the_node_returns_and_reports_no_guests()
    {
        _cluster.Lose(3);
        _cluster.Give(new StartFence(Node.Admitted!.Value));
        var boot = Node.Admitted;

        _cluster.ComeBack(3);
        _cluster.RestartDaemon(3);
        _cluster.Run();

        Assert.Empty(Orders.OpenFences(_cluster.State));
        Assert.Equal((NodeCondition.Online, boot, ProofKind.EmptyBoot), (Node.Condition, Node.Admitted, Node.Proof!.Kind));
        Assert.Empty(_cluster.State.Incidents);
    }

    [Fact]
    public void A_report_from_before_the_loss_ends_no_fence()
    {
        _cluster.RestartDaemon(3);
        var before = _cluster.Seen();
        _cluster.Lose(3);
        _cluster.Give(new StartFence(Node.Admitted!.Value));

        Assert.Empty(Admissions.Decide(_cluster.State, before, ManagerSettings.Default));
        Assert.Contains(_pve3, Orders.ToBeAsked(_cluster.State, before));
    }

    [Fact]
    public void Fencing_continues_if_the_node_returns_with_guests()
    {
        _cluster.Add(1, on: 3).Run();
        _cluster.Lose(3);
        _cluster.Give(new StartFence(Node.Admitted!.Value));

        _cluster.ComeBack(3);
        _cluster.RestartDaemon(3);
        _cluster.Run();

        Assert.Single(Orders.OpenFences(_cluster.State));
        Assert.Equal(ActualState.Fence, _cluster[1].Actual);
    }

    [Fact]
    public void A_node_that_an_operator_wants_off_is_powered_off_even_without_guests()
    {
        _cluster.Give(new SwitchPower(_pve3, On: false, "a fan is loud"));
        _cluster.RestartDaemon(3);
        _cluster.Run();

        Assert.Single(Orders.OpenFences(_cluster.State));
    }

    [Fact]
    public void A_report_from_before_the_proof_does_not_readmit_a_boot()
    {
        _cluster.Lose(3);
        _cluster.ComeBack(3);
        _cluster.RestartDaemon(3);
        var before = _cluster.Seen();
        Prove();

        Assert.Empty(Admissions.Decide(_cluster.State, before, ManagerSettings.Default));
        Assert.Contains(_pve3, Orders.ToBeAsked(_cluster.State, before));
    }

    [Fact]
    public void The_devices_behind_a_false_proof_are_distrusted_until_tested()
    {
        _cluster.Lose(3);
        _cluster.Give(new ProveBoot(new Proof(Node.Admitted!.Value, ProofKind.Device, "pdu1 + pdu2", Node.DenialIndex!.Value)));
        _cluster.ComeBack(3);
        _cluster.RestartDaemon(3);
        _cluster.Run();

        Assert.Equal(["pdu1", "pdu2"], DistrustedDevices.Of(_cluster.State).Select(d => d.Device));
        Assert.All(DistrustedDevices.Problems(_cluster.State).Texts(), problem =>
            Assert.Contains("akkaha fence test pve3", problem, StringComparison.Ordinal));

        // Neither a new boot nor an on reading restores trust: the devices may control another machine.
        _cluster.Kill(3);
        _cluster.PowerOn(_pve3);
        _cluster.Run();
        Assert.Equal(2, Node.DoubtedDevices.Count);

        _cluster.Give(new JudgeDevice(_pve3, "pdu1", IsBelieved: true, "it was tested"));
        Assert.Equal(["pdu2"], Node.DoubtedDevices);
        Assert.Contains("already trusted", _cluster.TryGive(new JudgeDevice(_pve3, "pdu1", IsBelieved: true, "it was tested")), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ProofKind.Device, true)]
    [InlineData(ProofKind.Operator, true)]
    [InlineData(ProofKind.Bound, false)]
    internal void A_boot_that_answers_after_its_proof_raises_one_alert_and_stays_in_the_status(ProofKind kind, bool isFalse)
    {
        _cluster.Lose(3);
        Prove(kind);
        _cluster.ComeBack(3);
        _cluster.RestartDaemon(3);
        _cluster.Run();

        Assert.Equal(NodeCondition.Online, Node.Condition);
        Assert.Equal(isFalse ? 1 : 0, _cluster.State.Incidents.Count(i => i.Subject == "pve3" && i.Text.StartsWith("FALSE PROOF", StringComparison.Ordinal)));
        Assert.Equal(isFalse ? 1 : 0, FalseProofs.Problems(_cluster.State, _cluster.Manager).Count());

        _cluster.Kill(3);
        _cluster.PowerOn(_pve3);
        _cluster.Run();
        Assert.Empty(FalseProofs.Problems(_cluster.State, _cluster.Manager));
    }

    [Fact]
    public void Guests_that_outlive_the_self_fence_bound_raise_the_alarm()
    {
        _cluster.Add(1, on: 3).Run();
        _cluster.Lose(3);
        Prove(ProofKind.Bound);
        _cluster.ComeBack(3);
        _cluster.Run();

        var alarm = Assert.Single(_cluster.State.Incidents, i => i.Subject == "pve3");
        Assert.Contains("it still runs vm:1", alarm.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_boot_that_a_reservation_has_fenced_returns_without_an_alarm()
    {
        _cluster.Lose(3);
        Prove();
        _cluster.ComeBack(3);
        _cluster.RestartDaemon(3);
        var settings = _cluster.Manager with { ReservationDevices = ["bmc3"] };
        var report = _cluster.Seen().Reports[_pve3] with { AsOf = _cluster.State.AppliedIndex };
        Assert.NotNull(FalseProofs.Of(_cluster.State, Node, report, _cluster.Manager));

        Assert.Null(FalseProofs.Of(_cluster.State, Node, report, settings));
        _cluster.Give(new AdmitBoot(report));

        Assert.True(Node.IsOnline);
        Assert.Empty(FalseProofs.Problems(_cluster.State, settings));
    }

    private void Prove(ProofKind kind = ProofKind.Device) =>
        _cluster.Give(new ProveBoot(new Proof(Node.Admitted!.Value, kind, "bmc3", Node.DenialIndex!.Value)));
}
