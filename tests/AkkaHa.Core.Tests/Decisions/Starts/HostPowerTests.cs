using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

/// <summary>pve3 was fenced, and may have been powered on manually.</summary>
public sealed class HostPowerTests
{
    private static readonly NodeName _pve3 = Cluster.Node(3);
    private static readonly FenceReading _on = new(IsOff: false, IsOn: true, "");
    private readonly Cluster _cluster = new Cluster(5) { Hosts = new() { Readable = [_pve3] } }.Add(1, on: 1).Run();

    public HostPowerTests() => _cluster.Kill(3);

    [Fact]
    public void A_new_guest_starts_once_the_host_reads_as_not_on()
    {
        Assert.Null(_cluster.Add(2).Run().Where(2));
        Assert.Equal([_pve3], Due());

        Read(onBy: null);

        Assert.NotNull(_cluster.Run().Where(2));
    }

    [Fact]
    public void A_guest_waits_for_the_daemon_of_a_host_that_is_on()
    {
        _cluster.Add(2).Run();
        Read("bmc");
        Assert.Equal([_pve3], _cluster.Run()[2].MayRun.Select(boot => boot.Node));

        _cluster.PowerOn(_pve3);
        _cluster.RunByHand(2, node: 3);

        Assert.Equal("pve3", _cluster.Run().Where(2));
        Assert.DoesNotContain(_cluster.Starts, start => start.Id == Cluster.Vm(2));
    }

    [Fact]
    public void A_guest_starts_once_a_host_that_an_operator_powers_off_again_reads_off()
    {
        Read("bmc");
        _cluster.Add(2).Run().Submit(new SwitchPower(_pve3, On: false, "it does not boot"));
        _cluster.Give(new EndPower(_pve3, _cluster.State.Nodes[_pve3].Power!.Index, "it is off"));
        Assert.Null(_cluster.Run().Where(2));
        Assert.Equal([_pve3], LostNodes.Awaited(_cluster.State, _cluster.Seen()));

        _cluster.Give(new ProveBoot(Assert.Single(AwaitedPower.Found(_cluster.Seen(), _cluster.State, _pve3, ["bmc"], TimeSpan.Zero, answers: false).Proofs)));
        Read(onBy: null);

        Assert.NotNull(_cluster.Run().Where(2));
    }

    [Fact]
    public void The_host_is_read_after_that_power_off_even_if_no_guest_waits()
    {
        Read("bmc");
        _cluster.Run().Submit(new SwitchPower(_pve3, On: false, "it does not boot"));
        _cluster.Give(new EndPower(_pve3, _cluster.State.Nodes[_pve3].Power!.Index, "it is off"));

        Assert.Equal([_pve3], LostNodes.Awaited(_cluster.State, _cluster.Seen()));
    }

    [Fact]
    public void A_guest_that_was_in_doubt_at_arming_and_kept_running_fails_over_quickly()
    {
        _cluster.Give(new SetArmed(false, "a switch is replaced"));
        _cluster.Give(new SetArmed(true, "") { Unwatched = [Cluster.Vm(1)] });
        _cluster.Run().Give(new LoseNode(_cluster[1].Owner!.Value.Boot, "it is not heard") { At = _cluster.Clock, Since = _cluster.Clock, HoldsStrangers = true });

        _cluster.SwitchOff(1);

        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(RequestedState.Stopped)]
    [InlineData(RequestedState.Ignored)]
    internal void A_guest_that_is_wanted_again_while_its_lost_node_waits_for_the_proof_starts_only_after_a_reading(RequestedState before)
    {
        _cluster.Give(new SetRequested(Cluster.Vm(1), before));
        _cluster.Give(new LoseNode(_cluster[1].Owner!.Value.Boot, "it is not heard") { At = _cluster.Clock, Since = _cluster.Clock, HoldsStrangers = true });
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));

        _cluster.SwitchOff(1);
        Assert.Null(_cluster.Run().Where(1));

        Read(onBy: null);
        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void A_reading_from_before_the_guest_was_wanted_does_not_count()
    {
        Read(onBy: null);

        Assert.Null(_cluster.Add(2).Run().Where(2));
        Assert.Equal([_pve3], Due());
    }

    [Fact]
    public void A_reading_from_before_the_proof_does_not_void_the_proof() =>
        Assert.NotNull(_cluster.TryGive(new NoticePower(_pve3, "bmc", _cluster.State.Nodes[_pve3].ProvenIndex - 1)));

    [Theory]
    [InlineData(null)]
    [InlineData("bmc")]
    public void A_quick_failover_waits_neither_for_a_reading_nor_for_the_host(string? onBy)
    {
        if (onBy is not null)
            Read(onBy);
        _cluster.Run().Give(new LoseNode(_cluster[1].Owner!.Value.Boot, "it is not heard") { At = _cluster.Clock, Since = _cluster.Clock, HoldsStrangers = true });

        _cluster.SwitchOff(1);

        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Fact]
    public void An_operator_who_overrules_the_device_need_not_do_so_again()
    {
        Read("bmc");
        var node = _cluster.Add(2).Run().State.Nodes[_pve3];
        _cluster.Give(new ProveBoot(new Proof(node.Admitted!.Value, ProofKind.Operator, "root", node.ProvableIndex!.Value) { IsForced = true }));

        Read("bmc");

        Assert.NotNull(_cluster.Run().Where(2));
    }

    [Theory]
    [InlineData(ProofKind.Device, "pdu1 + pdu2", true)]
    [InlineData(ProofKind.Device, "bmc", false)]
    [InlineData(ProofKind.Operator, "root", true)]
    [InlineData(ProofKind.CleanLeave, "pve3", false)]
    internal void An_on_reading_of_an_outlet_counts_only_if_it_was_not_on_at_the_proof(ProofKind kind, string by, bool tells) =>
        Assert.Equal(tells, PowerReturn.IsMeaningful(new Proof(_cluster.State.Nodes[_pve3].Admitted!.Value, kind, by, 1), "pdu1", readsMachine: false));

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "pdu1")]
    public void An_on_reading_of_an_outlet_counts_unless_the_BMC_reads_off(bool readsOff, string? onBy)
    {
        var outlet = new PowerReturn(2).WithReading("pdu1", readsMachine: false, _on);
        Assert.False(outlet.IsSettled);

        var both = outlet.WithReading("bmc", readsMachine: true, new FenceReading(readsOff, IsOn: false, ""));

        Assert.Equal((true, onBy), (both.IsSettled, both.OnBy));
    }

    [Theory]
    [InlineData(true, NoticePower.ByNetwork)]
    [InlineData(false, null)]
    public void A_responding_host_is_on_at_once_and_a_silent_one_needs_a_device_reading(bool answers, string? onBy)
    {
        var asked = new PowerReturn(2).WithProbe(_pve3, answers ? HostReply.Accepted : HostReply.Silent, hasOwnBmc: false);

        Assert.Equal((answers, onBy), (asked.IsSettled, asked.OnBy));
    }

    [Fact]
    public void A_host_that_is_shutting_down_delays_a_late_start_while_it_responds_and_indefinitely_once_it_is_overdue()
    {
        var node = _cluster.Add(2).Run().State.Nodes[_pve3];
        var state = _cluster.State.With(node with { Proof = node.Proof! with { Kind = ProofKind.CleanLeave }, Leaving = new Leaving(LeaveKind.Shutdown, ShutdownPolicy.Failover) });
        IEnumerable<Type> Decided(TimeSpan goneFor, string? onBy) => Manager.Decide(state, Seen(goneFor, onBy), ManagerSettings.Default).Select(command => command.GetType());
        Observations Seen(TimeSpan goneFor, string? onBy) => _cluster.Seen().WithOffHost(_pve3, state.AppliedIndex, onBy, _cluster.Seen().Now) with
        {
            Absences = _cluster.Seen().Absences.SetItem(_pve3, new Absence(_cluster.Seen().Now - goneFor, Downed: false)),
        };

        Assert.Empty(Decided(TimeSpan.FromMinutes(1), NoticePower.ByNetwork));
        Assert.StartsWith("waits until pve3 is off", _cluster.Blocker(2, Seen(TimeSpan.FromMinutes(1), NoticePower.ByNetwork), state)?.Text, StringComparison.Ordinal);
        Assert.Equal([typeof(PlaceStart)], Decided(TimeSpan.FromMinutes(1), onBy: null));
        Assert.Equal([typeof(NoticePower)], Decided(TimeSpan.FromMinutes(3), NoticePower.ByNetwork));
    }

    [Fact]
    public void A_host_proven_dead_only_by_time_is_awaited_once_it_responds()
    {
        var node = _cluster.State.Nodes[_pve3];
        var reset = node with { Proof = node.Proof! with { Kind = ProofKind.Bound }, HoldsStrangers = true };

        Assert.True(reset.IsTakenForOff);
        Assert.False((reset with { Power = new PowerRequest(IsOn: true, reset.ProvenIndex + 1, Open: false) }).IsTakenForOff);
        Assert.Null(ClusterStateMachine.Refusal(_cluster.State.With(reset), new NoticePower(_pve3, NoticePower.ByNetwork, _cluster.State.AppliedIndex)));
    }

    private void Read(string? onBy) =>
        _cluster.Hosts = _cluster.Hosts.WithPower(_pve3, new(_cluster.State.AppliedIndex, _cluster.Seen().Now, onBy));

    private IEnumerable<NodeName> Due() =>
        StartProbes.Due(_cluster.State, _cluster.Seen(), _cluster.Settings).Power.Select(host => host.Name);
}
