using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Tests.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Tests.Health;

public sealed class GuestHealthTests : ActorTests
{
    private static readonly HealthCheck Check = new(HealthKind.Tcp, "10.0.0.5:22")
    {
        Interval = TimeSpan.FromMilliseconds(20),
        Grace = TimeSpan.Zero,
        Failures = 2,
        Resets = 2,
    };

    private static readonly ResourceDefinition Vm = TestNode.Vm(100) with { Health = Check };

    private readonly FakeVmHost _host = new();
    private readonly FakeGuestChecker _checker = new();
    private readonly TestProbe _crm;

    public GuestHealthTests() => _crm = CreateTestProbe();

    [Fact]
    public void A_guest_is_starting_up_until_its_check_passes()
    {
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, Vm with { Health = Check with { Grace = Patience } }, TestNode.Token(5)));
        AwaitGuest(g => g is { State: GuestState.Running, IsStartingUp: true });

        _checker.Answer = CheckVerdict.Passed;

        AwaitGuest(g => g is { State: GuestState.Running, IsStartingUp: false });
        Assert.DoesNotContain("reset vm:100", _host.Calls);
    }

    [Fact]
    public void A_hung_guest_is_reset_up_to_the_limit_and_then_killed_for_a_failover()
    {
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, Vm, TestNode.Token(5)));

        var given = AwaitGuest(g => g.State == GuestState.Failed);

        Assert.Equal((FailureCause.Hung, TestNode.Token(5)), (given.Cause, given.Token));
        Assert.Equal("vm:100 hung: no answer", given.Reason);
        Assert.Equal(["start vm:100", "reset vm:100", "reset vm:100", "kill vm:100"], _host.Calls);
    }

    [Fact]
    public void A_guest_that_cannot_be_reset_is_killed_for_a_failover_at_once()
    {
        _host.ResetFails = true;
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, Vm, TestNode.Token(5)));

        AwaitGuest(g => g is { State: GuestState.Failed, Cause: FailureCause.Hung });
        Assert.Equal(["start vm:100", "reset vm:100", "kill vm:100"], _host.Calls);
    }

    [Fact]
    public void A_check_that_cannot_run_leaves_the_guest_alone_and_blocks_no_other()
    {
        _checker.Answer = CheckVerdict.Impossible;
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, Vm, TestNode.Token(5)));

        AwaitGuest(g => g is { State: GuestState.Running, IsStartingUp: false });
        var asked = _checker.Asked;
        Await(() => _checker.Asked > asked + 5);
        Assert.Equal(["start vm:100"], _host.Calls);
    }

    [Fact]
    public void A_manually_paused_guest_is_not_reset_for_failing_its_check()
    {
        _host.Put(Vm, RunState.Paused, standstill: Standstill.Paused);
        var lrm = LrmAtWork();

        lrm.Tell(Checks(Check));

        Await(() => _checker.Asked > 10 || _host.Calls.Count > 0);
        Assert.Empty(_host.Calls);
    }

    [Fact]
    public void A_guest_from_before_the_daemon_is_monitored_until_the_CRM_says_otherwise()
    {
        _host.Put(Vm, RunState.Running);
        _checker.Answer = CheckVerdict.Passed;
        var lrm = LrmAtWork();
        Assert.Equal(0, _checker.Asked);

        lrm.Tell(Checks(Check));
        Await(() => _checker.Asked > 2);
        lrm.Tell(Checks(null));
        // Messages are ordered, so a reply to the next one shows that it has arrived.
        lrm.Tell(new Order.Attest(TestNode.Session, Vm.Id, TestNode.Token(8)));
        AwaitGuest(g => g.State == GuestState.Running && g.Token == TestNode.Token(8));
        _checker.Answer = CheckVerdict.Failed;
        lrm.Tell(new Order.Stop(TestNode.Session, Vm.Id, TestNode.Token(9)));
        AwaitGuest(g => g.State == GuestState.Stopped);

        Assert.Equal(["stop vm:100"], _host.Calls);
    }

    [Fact]
    public void A_monitoring_order_for_another_session_is_ignored()
    {
        _host.Put(Vm, RunState.Running);
        var lrm = LrmAtWork();

        lrm.Tell(Checks(Check) with { Session = TestNode.Session with { StartedAtNanos = 999 } });
        lrm.Tell(new ReportRequest(7));
        AwaitReport(r => r.AsOf == 7);

        Assert.Equal(0, _checker.Asked);
    }

    private static GuestChecks Checks(HealthCheck? check)
    {
        var none = ImmutableSortedDictionary<ResourceId, HealthCheck>.Empty;
        return new GuestChecks(TestNode.Session, check is null ? none : none.Add(Vm.Id, check));
    }

    private IActorRef LrmAtWork()
    {
        var node = TestNode.Context(_host) with { GuestChecker = _checker };
        var crm = _crm.Ref;
        var lease = Sys.ActorOf(Props.Create(() => new FakeLease(r => new Cluster.Leases.FreshLease(r.Id, r.Token, Epoch.None, null))));
        var lrm = Sys.ActorOf(new NodeProps(node).Lrm(crm, lease));
        AwaitReport(_ => true);
        return lrm;
    }

    private GuestReport AwaitGuest(Func<GuestReport, bool> wanted) => AwaitReport(r => r.Of(Vm.Id) is { } guest && wanted(guest)).Of(Vm.Id)!;

    private NodeReport AwaitReport(Func<NodeReport, bool> wanted) =>
        (NodeReport)_crm.FishForMessage(m => m is NodeReport report && wanted(report), Patience);
}
