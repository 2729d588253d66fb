using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.TestKit;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Cluster.Tests.Lrm;

public sealed class LrmActorTests : ActorTests
{
    private static readonly ResourceDefinition _vm = TestNode.Vm(100);

    private readonly FakeVmHost _host = new();
    private readonly FakeLeaseGuard _guard = new();
    private readonly FakeOwnership _ownership = new();
    private Func<FreshLeaseRequest, FreshLease?> _round = r => new FreshLease(r.Id, r.Token, Epoch.None, null);
    private readonly TestProbe _crm;

    public LrmActorTests() => _crm = CreateTestProbe();

    [Fact]
    public void An_ordered_guest_is_started_and_reported_with_the_token_of_the_order()
    {
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));

        Assert.Equal(TestNode.Token(5), AwaitGuest(GuestState.Running).Token);
        Assert.Equal(["start vm:100"], _host.Calls);
    }

    [Fact]
    public void A_query_reports_all_running_guests_whoever_started_them()
    {
        var lrm = LrmAtWork();
        _host.Put(_vm, RunState.Running);

        lrm.Tell(new ReportRequest(7));

        var report = AwaitReport(r => r.AsOf == 7);
        Assert.Equal((GuestState.Running, Token.None), (report.Of(_vm.Id)!.State, report.Of(_vm.Id)!.Token));
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(9)));
        AwaitReport(r => r.Of(_vm.Id) is { State: GuestState.Running } g && g.Token == TestNode.Token(9));
        Assert.Empty(_host.Calls);
    }

    [Theory]
    [InlineData(RunState.Incoming)]
    [InlineData(RunState.Prelaunch)]
    public void A_manually_prepared_copy_is_reported_and_left_alone_until_it_runs_or_exits(RunState waiting)
    {
        var lrm = LrmAtWork();
        _host.Put(_vm, waiting, isByHand: true);
        lrm.Tell(new ReportRequest(7));
        Assert.Equal(GuestState.Incoming, AwaitReport(r => r.AsOf == 7).Of(_vm.Id)!.State);

        _host.Put(_vm, RunState.Running, isByHand: true);
        AwaitGuest(GuestState.Running);
        Assert.Empty(_host.Calls);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_waiting_copy_is_reported_as_waiting_and_polled_until_it_runs_even_after_a_CRM_query(bool waitedBefore)
    {
        if (waitedBefore)
            _host.Put(_vm, RunState.Incoming, isByHand: true);
        var lrm = LrmAtWork();
        _host.Put(_vm, RunState.Incoming, isByHand: true);
        lrm.Tell(new ReportRequest(6));
        AwaitGuest(GuestState.Incoming);
        lrm.Tell(new Order.Attest(TestNode.Session, _vm.Id, TestNode.Token(9)));
        Assert.Equal(GuestState.Incoming, AwaitReport(r => r.Of(_vm.Id)?.Token == TestNode.Token(9)).Of(_vm.Id)!.State);

        lrm.Tell(new ReportRequest(7));
        AwaitReport(r => r.AsOf == 7);
        _host.Put(_vm, RunState.Running, isByHand: true);

        AwaitReport(r => r.Of(_vm.Id)?.State == GuestState.Running);
    }

    [Fact]
    public void A_searched_guest_is_adopted_or_reported_as_not_running()
    {
        _host.Hide(_vm);
        var lrm = LrmAtWork();

        lrm.Tell(new GuestSearch(TestNode.Session with { StartedAtNanos = 999 }, [_vm], [], 7));
        lrm.Tell(new GuestSearch(TestNode.Session, [_vm], [TestNode.Vm(101)], 7));

        var report = AwaitReport(r => r.Guests.Count == 2);
        Assert.True(report.SearchesGuests);
        Assert.Equal((GuestState.Running, Token.None), (report.Of(_vm.Id)!.State, report.Of(_vm.Id)!.Token));
        Assert.Equal((GuestState.Stopped, 7), (report.Of(TestNode.Vm(101).Id)!.State, report.Of(TestNode.Vm(101).Id)!.SearchedAsOf));
        lrm.Tell(new Order.Stop(TestNode.Session, _vm.Id, TestNode.Token(9)));
        AwaitGuest(GuestState.Stopped);
        Assert.Equal(["search vm:100", "search vm:101", "stop vm:100"], _host.Calls);
    }

    [Fact]
    public void A_paused_copy_left_by_a_failed_start_is_killed_when_found()
    {
        var lrm = LrmAtWork();
        _host.Refuse = _ => new StartOutcome(StartVerdict.Failed, "it did not answer in time");
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));
        AwaitGuest(GuestState.Failed);
        _host.Put(_vm, RunState.Prelaunch);

        lrm.Tell(new ReportRequest(7));

        AwaitAssert(() => Assert.Equal(["start vm:100", "kill vm:100"], _host.Calls));
        Assert.Equal(GuestState.Failed, AwaitReport(r => r.AsOf == 7).Of(_vm.Id)!.State);
    }

    [Theory]
    [InlineData(true, GuestState.Failed, 1)]
    [InlineData(false, GuestState.Running, 2)]
    internal void Only_the_CRM_can_free_a_disk_that_another_guest_was_started_with(bool mayRun, GuestState ends, int starts)
    {
        var holder = new OwnershipRecord(TestNode.Token(3), new Boot(TestNode.Pve2, new BootId("boot-7")), DateTimeOffset.UnixEpoch) { Guest = ResourceId.Vm(101), Disk = "/vm/link" };
        _host.Refuse = _ => _ownership.Forgotten.Contains(holder) ? null : new StartOutcome(StartVerdict.NotOwned, "its disk belongs to vm:101") { HeldBy = holder };
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));

        var question = _crm.FishForMessage<DiskHolderQuestion>(_ => true, Patience);
        Assert.Equal(new DiskHolderQuestion(ResourceId.Vm(101), holder.Owner, "/vm/link"), question);
        _crm.Reply(new DiskHolderAnswer(question, mayRun));
        AwaitGuest(ends);
        Assert.Equal(Enumerable.Repeat("start vm:100", starts), _host.Calls);
    }

    [Fact]
    public void A_stop_during_a_start_runs_after_the_start_completes()
    {
        _host.StartGate = new TaskCompletionSource();
        _host.StartGate.SetResult();
        var lrm = LrmAtWork();
        _host.StartGate = new TaskCompletionSource();
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));
        AwaitGuest(GuestState.Starting);
        lrm.Tell(new Order.Stop(TestNode.Session, _vm.Id, TestNode.Token(6)));
        AwaitReport(r => r.Of(_vm.Id) is { State: GuestState.Stopping, KnowsNoCopy: true } guest && guest.Token == TestNode.Token(6));

        _host.StartGate.SetResult();

        Assert.Equal(TestNode.Token(6), AwaitGuest(GuestState.Stopped).Token);
        Assert.Equal(["start vm:100", "stop vm:100"], _host.Calls);
    }

    [Fact]
    public void A_guest_waits_for_its_hypervisor_to_come_up_without_failing()
    {
        var refusals = 2;
        _host.Refuse = _ => refusals-- > 0 ? new StartOutcome(StartVerdict.Unreachable, "libvirt does not answer") : null;
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));

        AwaitReport(r => r.Of(_vm.Id) is { State: GuestState.Starting, Reason: "libvirt does not answer" });
        AwaitGuest(GuestState.Running);
        Assert.Equal(3, _host.Calls.Count(call => call == "start vm:100"));
    }

    [Fact]
    public async Task A_start_stops_waiting_for_its_hypervisor_when_the_cluster_is_disarmed()
    {
        _host.Refuse = _ => new StartOutcome(StartVerdict.Unreachable, "libvirt does not answer");
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));
        AwaitReport(r => r.Of(_vm.Id) is { State: GuestState.Starting, Reason: not null });

        await _guard.GoLeaseFreeAsync(6);

        Assert.Equal(FailureCause.Dependency, AwaitGuest(GuestState.Failed).Cause);
    }

    [Fact]
    public void A_guest_that_dies_is_reported_with_the_token_it_was_started_with()
    {
        var lrm = LrmAtWork();
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));
        AwaitGuest(GuestState.Running);

        _host.Die(_vm);

        Assert.Equal(TestNode.Token(5), AwaitGuest(GuestState.Stopped).Token);
    }

    [Fact]
    public void An_interrupted_start_is_cleaned_up_and_answered()
    {
        _host.Refuse = _ => throw new IOException("the process table cannot be read");
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));

        Assert.Equal("the process table cannot be read killed", AwaitGuest(GuestState.Failed).Reason);
        Assert.Equal(["start vm:100", "kill vm:100"], _host.Calls);
    }

    [Fact]
    public void A_restarted_actor_opens_a_new_session()
    {
        var sessions = 0;
        _host.ListFailures = 1;
        var lease = Lease();
        var node = TestNode.Context(_host) with { NewSession = () => TestNode.Session with { StartedAtNanos = ++sessions } };
        var lrm = Sys.ActorOf(new NodeProps(node).Lrm(_crm.Ref, lease));
        Assert.Equal(2, AwaitReport(_ => true).Session.StartedAtNanos);

        lrm.Tell(new Order.Start(TestNode.Session with { StartedAtNanos = 1 }, _vm, TestNode.Token(5)));
        lrm.Tell(new Order.Start(TestNode.Session with { StartedAtNanos = 2 }, TestNode.Vm(101), TestNode.Token(6)));

        AwaitReport(r => r.Of(TestNode.Vm(101).Id)?.State == GuestState.Running);
        Assert.Equal(["start vm:101"], _host.Calls);
    }

    [Fact]
    public void Guests_of_an_earlier_daemon_are_adopted_without_a_token()
    {
        _host.Put(_vm, RunState.Running);

        Lrm();

        Assert.Equal(Token.None, AwaitGuest(GuestState.Running).Token);
    }

    [Fact]
    public void A_guest_that_an_earlier_daemon_never_resumed_is_killed_and_not_reported()
    {
        _host.Put(_vm, RunState.Prelaunch);

        Lrm();

        Assert.Empty(AwaitReport(_ => true).Guests);
        Assert.Equal(["kill vm:100"], _host.Calls);
    }

    [Fact]
    public void A_guest_whose_kill_hangs_is_reported_as_waiting_and_does_not_block_reports()
    {
        _host.Put(_vm, RunState.Prelaunch);
        _host.KillHangs = true;

        Lrm();

        Assert.Equal(GuestState.Incoming, AwaitReport(_ => true).Of(_vm.Id)!.State);
    }

    [Fact]
    public void Nothing_is_reported_while_a_start_of_an_earlier_incarnation_is_under_way()
    {
        _host.StartGate = new TaskCompletionSource();

        Lrm();
        _crm.ExpectNoMsg(TimeSpan.FromMilliseconds(200));
        _host.StartGate.SetResult();

        AwaitReport(_ => true);
    }

    [Fact]
    public void A_start_without_a_lease_is_reported_as_failed_so_that_another_node_is_tried()
    {
        _round = r => new FreshLease(r.Id, r.Token, Epoch.None, "pve1 gets no lease.");
        var lrm = LrmAtWork();

        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));

        var failed = AwaitGuest(GuestState.Failed);
        Assert.Equal((TestNode.Token(5), "pve1 gets no lease."), (failed.Token, failed.Reason));
        Assert.Empty(_host.Calls);
    }

    [Fact]
    public void An_idle_node_leaves_cleanly_refuses_further_orders_and_waits_for_the_commit()
    {
        var lrm = LrmAtWork();
        lrm.Tell(LeaveRequest.Instance, TestActor);
        AwaitReport(r => r.IsLeaving);
        Assert.True(_guard.IsRetired);
        lrm.Tell(new Order.Start(TestNode.Session, _vm, TestNode.Token(5)));
        Assert.Empty(AwaitReport(r => r.IsLeaving).Guests);

        lrm.Tell(new LeaveAccepted(TestNode.Session));

        Assert.True(ExpectMsg<LeaveReply>().IsCommitted);
        Assert.Empty(_host.Calls);
    }

    [Fact]
    public void A_node_does_not_leave_cleanly_while_a_guest_runs()
    {
        _host.Put(_vm, RunState.Running);
        var lrm = Lrm();
        AwaitGuest(GuestState.Running);

        lrm.Tell(LeaveRequest.Instance, TestActor);

        Assert.False(ExpectMsg<LeaveReply>().IsCommitted);
        Assert.False(_guard.IsRetired);
    }

    [Fact]
    public void A_guest_known_only_to_its_command_prevents_a_clean_leave_and_is_reported()
    {
        _host.Strangers = Task.FromResult<IReadOnlyList<RunningGuest>>([new RunningGuest("vm-100", _vm.Uuid, 0, RunState.Running)]);
        var lrm = LrmAtWork();

        lrm.Tell(LeaveRequest.Instance, TestActor);

        Assert.Equal(new LeaveReply(false), ExpectMsg<LeaveReply>());
        AwaitGuest(GuestState.Running);
        Assert.False(_guard.IsRetired);
    }

    [Fact]
    public void An_unknown_command_status_prevents_a_clean_leave_and_is_reported()
    {
        _host.Strangers = Task.FromException<IReadOnlyList<RunningGuest>>(new IOException("vm-101 may run."));
        var lrm = LrmAtWork();

        lrm.Tell(LeaveRequest.Instance, TestActor);

        Assert.Equal(new LeaveReply(false, "vm-101 may run."), ExpectMsg<LeaveReply>());
        Assert.False(_guard.IsRetired);
    }

    [Fact]
    public void A_non_voter_without_a_log_asks_the_CRM_for_the_list_of_guests()
    {
        var withoutLog = new ReplicaStatus(Epoch.None, null, null, ClusterState.Empty);
        var committed = ClusterState.Empty with { Resources = ClusterState.Empty.Resources.Add(_vm.Id, new ResourceRecord(_vm, RequestedState.Started, ActualState.Started) { ChangedIndex = 7 }) };
        var lrm = LrmAtWork();

        lrm.Tell(withoutLog);
        var known = KnownGuests.Answer(committed, _crm.FishForMessage<KnownGuestsRequest>(_ => true, Patience))!;
        _crm.Reply(known);
        lrm.Tell(withoutLog);

        Assert.Equal(_vm.Id, Assert.Single(known.Guests).Id);
        Assert.Null(KnownGuests.Answer(committed, _crm.FishForMessage<KnownGuestsRequest>(_ => true, Patience)));
    }

    [Fact]
    public void A_guest_missing_from_the_local_log_is_forgotten_only_when_the_CRM_confirms_it()
    {
        var host = new RecallingVmHost(_vm.Id);
        var node = TestNode.Context(host) with { LeaseGuard = _guard, DiskOwnership = _ownership };
        var voters = new Configuration(1, 1, ImmutableSortedDictionary<NodeName, Voter>.Empty.Add(node.Self, new Voter(node.Self, Guid.NewGuid(), 1)));
        var lease = Lease();
        var lrm = Sys.ActorOf(new NodeProps(node).Lrm(_crm.Ref, lease));

        lrm.Tell(new ReplicaStatus(Epoch.None, voters, null, ClusterState.Empty));
        var request = _crm.FishForMessage<KnownGuestsRequest>(_ => true, Patience);
        Assert.Equal([_vm.Id], host.Known);

        _crm.Reply(KnownGuests.Answer(ClusterState.Empty, request)!);
        AwaitCondition(() => host.Known.IsEmpty, Patience);
    }

    private IActorRef Lease() => Sys.ActorOf(Props.Create(() => new FakeLease(r => _round(r))));

    private IActorRef Lrm()
    {
        var node = TestNode.Context(_host) with { LeaseGuard = _guard, DiskOwnership = _ownership };
        var lease = Lease();
        return Sys.ActorOf(new NodeProps(node).Lrm(_crm.Ref, lease));
    }

    /// <summary>Starts an LRM and waits for its first scan, before which it accepts no orders.</summary>
    private IActorRef LrmAtWork()
    {
        var lrm = Lrm();
        AwaitReport(_ => true);
        return lrm;
    }

    private NodeReport AwaitReport(Predicate<NodeReport> wanted) =>
        _crm.FishForMessage<NodeReport>(wanted, Patience);

    private GuestReport AwaitGuest(GuestState state) => AwaitReport(r => r.Of(_vm.Id)?.State == state).Of(_vm.Id)!;

    private sealed class FakeOwnership : IDiskOwnership
    {
        public ConcurrentBag<OwnershipRecord> Forgotten { get; } = [];

        public Task<OwnershipOutcome?> TakeAsync(VmDefinition definition, Token token, bool arrives, CancellationToken cancellationToken = default) =>
            Task.FromResult<OwnershipOutcome?>(null);

        public Task<string?> WrongDiskAsync(VmDefinition definition, Predicate<OwnershipRecord> isCurrent, CancellationToken cancellationToken = default) => Task.FromResult<string?>(null);

        public void Forget(OwnershipRecord holder) => Forgotten.Add(holder);

        public void Join(Guid cluster)
        {
        }
    }
}
