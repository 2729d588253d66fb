using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Tests.Lrm;

public sealed class LrmMigrationTests : ActorTests
{
    private static readonly ResourceDefinition _vm = TestNode.Vm(100);

    private readonly FakeVmHost _host = new();
    private readonly TestProbe _crm;

    public LrmMigrationTests() => _crm = CreateTestProbe();

    [Fact]
    public void A_source_copies_until_switchover_and_hands_over_only_on_order()
    {
        _host.Next.Enqueue(MigrationStage.AtSwitchOver);
        _host.Next.Enqueue(MigrationStage.Completed);
        var lrm = Running();

        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.AtSwitchOver, 7);
        Assert.DoesNotContain("complete vm:100", _host.Calls);
        lrm.Tell(new Order.Complete(TestNode.Session, _vm.Id, TestNode.Token(9)));

        Assert.True(AwaitGuest(GuestState.Departed, 9).IsReleased);
        Assert.Equal(["start vm:100", $"send vm:100 to {FakeVmHost.Address}", "complete vm:100", "kill vm:100"], _host.Calls);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_source_that_the_hypervisor_stops_at_switchover_departs_only_on_the_hand_over_order(bool isToldBeforeTheCopyEnds)
    {
        _host.Next.Enqueue(MigrationStage.AtSwitchOver);
        _host.Next.Enqueue(MigrationStage.Completed);
        _host.CopyGate = new TaskCompletionSource();
        var lrm = Running();
        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.Sending, 7);

        if (isToldBeforeTheCopyEnds)
            _host.End(_vm, process: 1, GuestExitReason.MigratedAway);
        _host.CopyGate.SetResult();
        Assert.False(AwaitGuest(GuestState.AtSwitchOver, 7).IsReleased);
        if (!isToldBeforeTheCopyEnds)
            _host.End(_vm, process: 1, GuestExitReason.MigratedAway);
        lrm.Tell(new Order.Complete(TestNode.Session, _vm.Id, TestNode.Token(9)));

        AwaitGuest(GuestState.Departed, 9);
    }

    [Fact]
    public void A_guest_that_its_destination_has_lost_is_restarted()
    {
        _host.Next.Enqueue(MigrationStage.AtSwitchOver);
        _host.CopyGate = new TaskCompletionSource();
        var lrm = Running();
        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.Sending, 7);
        _host.End(_vm, process: 1, GuestExitReason.MigratedAway);
        _host.CopyGate.SetResult();
        AwaitGuest(GuestState.AtSwitchOver, 7);

        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(9)));

        AwaitGuest(GuestState.Running, 9);
        Assert.Equal(2, _host.Calls.Count(call => call == "start vm:100"));
    }

    [Fact]
    public void A_source_reports_its_migration_progress()
    {
        _host.CopyGate = new TaskCompletionSource();
        _host.Progress.Enqueue(new MigrationProgress(TransferredBytes: 70, RemainingBytes: 60, TotalBytes: 100));
        var lrm = Running();

        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));

        Assert.Equal(40, AwaitReport(r => r.Of(_vm.Id)?.SentPercent is not null).Of(_vm.Id)!.SentPercent);
    }

    [Fact]
    public void A_copy_that_fails_leaves_the_guest_running_and_says_why()
    {
        _host.Next.Enqueue(MigrationStage.Failed);
        var lrm = Running();

        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));

        Assert.Equal("the migration is Failed", AwaitGuest(GuestState.Running, 7).Reason);
    }

    [Fact]
    public void A_source_that_resumes_by_itself_at_the_hand_over_reports_that_it_runs()
    {
        _host.Next.Enqueue(MigrationStage.AtSwitchOver);
        _host.Next.Enqueue(MigrationStage.Failed);
        var lrm = Running();
        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.AtSwitchOver, 7);

        lrm.Tell(new Order.Complete(TestNode.Session, _vm.Id, TestNode.Token(9)));

        Assert.False(AwaitGuest(GuestState.Running, 9).IsReleased);
        Assert.DoesNotContain("kill vm:100", _host.Calls);
    }

    [Fact]
    public void A_hand_over_with_an_unknown_result_is_polled_again_and_not_answered()
    {
        _host.Next.Enqueue(MigrationStage.AtSwitchOver);
        _host.Next.Enqueue(MigrationStage.Unknown);
        _host.Next.Enqueue(MigrationStage.Unknown);
        _host.Next.Enqueue(MigrationStage.Completed);
        var lrm = Running();
        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.AtSwitchOver, 7);

        lrm.Tell(new Order.Complete(TestNode.Session, _vm.Id, TestNode.Token(9)));

        AwaitGuest(GuestState.Departed, 9);
        Assert.Equal(3, _host.Calls.Count(c => c == "complete vm:100"));
    }

    [Fact]
    public void Aborting_a_migration_during_the_copy_keeps_the_guest_running()
    {
        _host.CopyGate = new TaskCompletionSource();
        var lrm = Running();
        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.Sending, 7);

        lrm.Tell(new Order.Resume(TestNode.Session, _vm.Id, TestNode.Token(9)));

        AwaitGuest(GuestState.Running, 9);
    }

    [Fact]
    public void A_guest_at_switchover_resumes_on_order()
    {
        _host.Next.Enqueue(MigrationStage.AtSwitchOver);
        var lrm = Running();
        lrm.Tell(new Order.Send(TestNode.Session, _vm.Id, TestNode.Token(7), FakeVmHost.Address));
        AwaitGuest(GuestState.AtSwitchOver, 7);

        lrm.Tell(new Order.Resume(TestNode.Session, _vm.Id, TestNode.Token(9)));

        AwaitGuest(GuestState.Running, 9);
        Assert.Contains("cancel vm:100", _host.Calls);
    }

    [Fact]
    public void A_destination_listens_at_an_address_and_runs_nothing_without_an_order()
    {
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Receive(TestNode.Session, _vm, TestNode.Token(7)));
        Assert.Equal(FakeVmHost.Address, AwaitGuest(GuestState.Incoming, 7).Address);
        lrm.Tell(new Order.Attest(TestNode.Session, _vm.Id, TestNode.Token(8)));
        AwaitGuest(GuestState.Incoming, 8);
        Assert.DoesNotContain("continue vm:100", _host.Calls);
        _host.Arrive(_vm.Id);
        lrm.Tell(new Order.Continue(TestNode.Session, _vm, TestNode.Token(9)));

        AwaitGuest(GuestState.Running, 9);
    }

    [Fact]
    public void A_stop_order_kills_the_copy_at_the_destination_at_once()
    {
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Receive(TestNode.Session, _vm, TestNode.Token(7)));
        AwaitGuest(GuestState.Incoming, 7);

        lrm.Tell(new Order.Stop(TestNode.Session, _vm.Id, TestNode.Token(8)));

        AwaitGuest(GuestState.Stopped, 8);
        Assert.Equal(["receive vm:100", "kill vm:100"], _host.Calls);
    }

    [Fact]
    public void A_destination_that_cannot_receive_says_why()
    {
        _host.Refuse = _ => new StartOutcome(StartVerdict.Failed, "no port is free");
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Receive(TestNode.Session, _vm, TestNode.Token(7)));

        Assert.Equal("no port is free", AwaitGuest(GuestState.Failed, 7).Reason);
    }

    [Fact]
    public void A_guest_that_an_earlier_daemon_left_at_switchover_is_found_in_that_state()
    {
        _host.Put(_vm, RunState.Paused);
        _host.Stage = MigrationStage.AtSwitchOver;

        Lrm();

        AwaitReport(r => r.Of(_vm.Id)?.State == GuestState.AtSwitchOver);
    }

    [Fact]
    public void A_guest_that_arrived_before_a_daemon_restart_waits_and_runs_on_order()
    {
        _host.Put(_vm, RunState.Arrived);
        _host.Stage = MigrationStage.Completed;

        var lrm = Lrm();
        AwaitReport(r => r.Of(_vm.Id)?.State == GuestState.Incoming);
        lrm.Tell(new Order.Continue(TestNode.Session, _vm, TestNode.Token(9)));

        AwaitGuest(GuestState.Running, 9);
        Assert.Equal(["continue vm:100"], _host.Calls);
    }

    [Fact]
    public void A_hand_over_that_completes_while_a_new_daemon_aborts_the_copy_counts_as_a_departure()
    {
        _host.Put(_vm, RunState.Paused);
        _host.Stage = MigrationStage.Copying;
        _host.CancelsTooLate = true;

        Lrm();

        AwaitReport(r => r.Of(_vm.Id)?.State == GuestState.Departed);
        Assert.Equal(["cancel vm:100", "kill vm:100"], _host.Calls);
    }

    [Fact]
    public void An_empty_source_that_an_earlier_daemon_left_after_a_hand_over_is_killed_and_reported_as_departed()
    {
        _host.Put(_vm, RunState.Stopped);
        _host.Stage = MigrationStage.Completed;

        Lrm();

        AwaitReport(r => r.Of(_vm.Id)?.State == GuestState.Departed);
        Assert.Equal(["kill vm:100"], _host.Calls);
    }

    [Fact]
    public void A_manually_migrated_guest_stays_departed_even_if_its_source_hangs_and_exits_much_later()
    {
        var lrm = Running();

        (_host.KillFails, _host.Stage) = (true, MigrationStage.Completed);
        _host.Put(_vm, RunState.Stopped);
        lrm.Tell(new ReportRequest(7));
        AwaitGuest(GuestState.Departed, 5);
        _host.End(_vm, process: 1);

        var last = AwaitReport(r => r.Of(_vm.Id)?.Reason == "it crashed");
        Assert.Equal(GuestState.Departed, last.Of(_vm.Id)!.State);
    }

    [Fact]
    public void A_guest_that_an_earlier_daemon_was_copying_keeps_running_here()
    {
        _host.Put(_vm, RunState.Running);
        _host.Stage = MigrationStage.Copying;

        Lrm();

        AwaitReport(r => r.Of(_vm.Id)?.State == GuestState.Running);
        Assert.Equal(["cancel vm:100"], _host.Calls);
    }

    [Fact]
    public void An_arrived_guest_that_was_waiting_during_a_daemon_restart_runs_on_order()
    {
        _host.Put(_vm, RunState.Paused);
        _host.Stage = MigrationStage.Completed;
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Continue(TestNode.Session, _vm, TestNode.Token(9)));

        AwaitGuest(GuestState.Running, 9);
        Assert.Contains("continue vm:100", _host.Calls);
    }

    private IActorRef Lrm()
    {
        var node = TestNode.Context(_host) with { MigratesLive = true };
        var lease = Sys.ActorOf(Props.Create(() => new FakeLease()));
        return Sys.ActorOf(new NodeProps(node).Lrm(_crm.Ref, lease));
    }

    private IActorRef LrmAtWork()
    {
        var lrm = Lrm();
        Assert.True(AwaitReport(_ => true).MigratesLive);
        return lrm;
    }

    private IActorRef Running()
    {
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));
        AwaitGuest(GuestState.Running, 5);
        return lrm;
    }

    private NodeReport AwaitReport(Predicate<NodeReport> wanted) => _crm.FishForMessage<NodeReport>(wanted, Patience);

    private GuestReport AwaitGuest(GuestState state, long token) =>
        AwaitReport(r => r.Of(_vm.Id) is { } g && g.State == state && g.Token == TestNode.Token(token)).Of(_vm.Id)!;
}
