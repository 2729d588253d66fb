using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Membership;

namespace AkkaHa.Core.Tests.Node;

/// <summary>What the transcripts do not cover: how a node leaves, and the faults that it injects for a drill.</summary>
public sealed class LocalManagerTests
{
    private static readonly Session _session = new(new Boot(new NodeName("pve1"), new BootId("b1")), 2);
    private readonly LocalManager _manager = new LocalManager(_session).Begin([]).Next;

    [Fact]
    public void A_node_leaves_once_no_guest_is_found_and_its_lease_is_retired()
    {
        Assert.True(_manager.Accepts(_session));
        Assert.False(_manager.Accepts(_session with { StartedAtNanos = 1 }));

        var asks = _manager.Leave();
        var search = Assert.IsType<LocalEffect.FindUnmanaged>(Assert.Single(asks.Effects));
        Assert.False(asks.Next.Accepts(_session));
        var retires = asks.Next.UnmanagedFound(search, []);
        Assert.IsType<LocalEffect.Retire>(Assert.Single(retires.Effects));
        var left = retires.Next.Retired(isEmpty: true);
        Assert.IsType<LocalEffect.ReportLeave>(Assert.Single(left.Effects));
        Assert.True(left.Next.IsLeaving);
        Assert.Equal([new LocalEffect.EndLeave(IsCommitted: true)], left.Next.Left(_session).Effects);
        Assert.Empty(left.Next.Left(_session with { StartedAtNanos = 1 }).Effects);
    }

    [Fact]
    public void A_node_leaves_once_the_source_of_a_direct_hand_over_has_finished()
    {
        var source = new GuestReport(ResourceId.Vm(101), Guid.Empty, GuestState.Sending, Token.None) { IsHandedOver = true };

        var (waiting, effects) = _manager.Change(source).Next.Leave();

        Assert.Empty(effects);
        var finished = waiting.Change(source with { State = GuestState.Departed });
        Assert.Contains(finished.Effects, effect => effect is LocalEffect.FindUnmanaged { IsLeaving: true });
    }

    [Fact]
    public void A_node_does_not_leave_if_a_guest_is_or_may_be_alive()
    {
        var (asked, asks) = _manager.Leave();
        var search = (LocalEffect.FindUnmanaged)asks[0];
        var stranger = new RunningGuest("vm-101", Guid.Empty, 0, RunState.Running);
        var met = asked.UnmanagedFound(search, [stranger]);
        Assert.Equal(GuestState.Running, met.Next.Guests[stranger.Id!.Value].State);
        foreach (var (next, effects) in new[] { met, asked.FindUnmanagedFailed(search, "the command hangs."), asked.Retired(isEmpty: false) })
        {
            Assert.True(next.Accepts(_session));
            Assert.False(next.IsLeaving);
            Assert.Contains(effects, effect => effect is LocalEffect.EndLeave { IsCommitted: false });
        }

        Assert.Equal([new LocalEffect.EndLeave(IsCommitted: false)], met.Next.Leave().Effects);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_second_copy_is_reported_once_and_killed_unless_the_cluster_is_disarmed(bool isArmed)
    {
        var guest = new RunningGuest("vm-101", Guid.Empty, 7, RunState.Running) { SecondCopy = 8 };
        var running = new LocalManager(_session).Begin([new Survivor(guest)]).Next;

        var (next, effects) = running.KillSecondCopies([guest], isArmed).Next.KillSecondCopies([guest], isArmed);

        Assert.Equal([new SecondCopy(guest.Id!.Value, 8)], next.SecondCopies);
        Assert.Equal(isArmed ? [new LocalEffect.KillSecondCopy(8)] : [], effects);
        Assert.Empty(running.KillSecondCopies([guest with { State = RunState.Incoming }], isArmed).Effects);
    }

    [Theory]
    [InlineData(GuestState.Running, RunState.Paused, Standstill.Paused)]
    [InlineData(GuestState.Starting, RunState.Running, Standstill.None)]
    [InlineData(GuestState.Stopping, RunState.Running, Standstill.None)]
    [InlineData(GuestState.StopFailed, RunState.Unknown, Standstill.None)]
    [InlineData(GuestState.Sending, RunState.Running, Standstill.None)]
    [InlineData(GuestState.Incoming, RunState.Incoming, Standstill.Unsaid)]
    internal void A_second_copy_is_also_killed_beside_a_suspended_guest_or_one_under_an_order(
        GuestState ordered, RunState state, Standstill standstill)
    {
        var guest = new RunningGuest("vm-101", Guid.Empty, 7, state) { Standstill = standstill, SecondCopy = 8 };
        var manager = _manager.Change(new GuestReport(guest.Id!.Value, Guid.Empty, ordered, Token.None)).Next;

        Assert.Contains(new LocalEffect.KillSecondCopy(8), manager.KillSecondCopies([guest], isArmed: true).Effects);
    }

    [Fact]
    public void No_second_copy_is_killed_beside_an_unordered_waiting_copy()
    {
        var waiting = new RunningGuest("vm-101", Guid.Empty, 7, RunState.Incoming) { SecondCopy = 8 };

        Assert.Empty(_manager.ScanStarted().Scanned([waiting]).Next.KillSecondCopies([waiting], isArmed: true).Effects);
    }

    [Fact]
    public void A_node_does_not_leave_before_its_first_scan_and_waits_longer_for_the_guest_list()
    {
        var starting = new LocalManager(_session);
        Assert.Equal([new LocalEffect.EndLeave(IsCommitted: false)], starting.Leave().Effects);
        Assert.True(starting.ListTimeout > _manager.ListTimeout);
    }

    [Fact]
    public void Only_local_guests_are_monitored_and_only_on_an_order_for_this_session()
    {
        var (lives, gone) = (ResourceId.Vm(100), ResourceId.Vm(101));
        var manager = _manager.Change(new GuestReport(lives, Guid.Empty, GuestState.Running, Token.None)).Next.Change(new GuestReport(gone, Guid.Empty, GuestState.Stopped, Token.None)).Next;
        Assert.Equal([lives], manager.Checked(_session));
        Assert.Empty(manager.Checked(_session with { StartedAtNanos = 1 }));
    }

    [Fact]
    public void A_guest_that_was_started_by_hand_is_adopted_when_it_is_found_unless_an_order_came_first()
    {
        var stranger = new RunningGuest("vm-101", Guid.Empty, 0, RunState.Running);
        var search = (LocalEffect.FindUnmanaged)_manager.FindUnmanaged().Effects[0];

        Assert.Equal(GuestState.Running, _manager.UnmanagedFound(search, [stranger]).Next.Guests[stranger.Id!.Value].State);
        var started = _manager.Change(new GuestReport(stranger.Id.Value, Guid.Empty, GuestState.Starting, Token.None)).Next;
        Assert.Empty(started.UnmanagedFound(search, [stranger]).Effects);
        Assert.Empty(_manager.UnmanagedFound(search, []).Effects);
        Assert.Empty(_manager.Leave().Next.FindUnmanaged().Effects);
    }

    [Theory]
    [InlineData(RunState.Incoming, GuestState.Incoming)]
    [InlineData(RunState.Arrived, GuestState.Incoming)]
    [InlineData(RunState.Running, GuestState.Running)]
    internal void A_copy_counts_as_running_while_its_hypervisor_is_unresponsive(RunState said, GuestState stand)
    {
        var copy = new RunningGuest("vm-101", Guid.Empty, 7, RunState.Unknown);
        var waiting = new LocalManager(_session).Begin([new Survivor(copy with { State = RunState.Incoming })]).Next;

        foreach (var silent in new[] { waiting.ScanStarted().Scanned([copy]).Next, new LocalManager(_session).Begin([new Survivor(copy)]).Next })
        {
            Assert.Equal(GuestState.Running, silent.Guests[copy.Id!.Value].State);
            Assert.Equal(stand, silent.ScanStarted().Scanned([copy with { State = said }]).Next.Guests[copy.Id.Value].State);
        }
    }

    [Fact]
    public void A_paused_start_is_adopted_only_when_its_hypervisor_says_that_it_runs()
    {
        var silent = new RunningGuest("vm-101", Guid.Empty, 7, RunState.Unknown);
        var paused = silent with { State = RunState.Prelaunch, Operation = new(OperationKind.PausedStart, "a backup") };
        var id = silent.Id!.Value;

        var waiting = _manager.ScanStarted().Scanned([paused]).Next.ScanStarted().Scanned([silent]).Next;
        var resumed = waiting.ScanStarted().Scanned([silent with { State = RunState.Running }]).Next;

        Assert.Equal((GuestState.Incoming, paused.Operation), (waiting.Guests[id].State, waiting.Guests[id].Operation));
        Assert.Equal(GuestState.Running, resumed.Guests[id].State);
    }

    [Fact]
    public void An_audit_query_is_answered_only_by_a_scan_that_began_after_it()
    {
        var asked = _manager.Scan(isUnasked: true).Next.ScanStarted().Answer(asOf: -1, auditRound: 5).Next;

        var (looked, effects) = asked.Scanned([]);
        Assert.Equal(-1, looked.AuditRound);
        Assert.Contains(new LocalEffect.Scan(), effects);

        (looked, effects) = looked.ScanStarted().Scanned([]);
        Assert.Equal(5, looked.AuditRound);
        Assert.DoesNotContain(new LocalEffect.Scan(), effects);
    }

    [Theory]
    [InlineData(RunState.Running, true)]
    [InlineData(RunState.Unknown, true)]
    [InlineData(RunState.Arrived, false)]
    public void A_stop_without_a_known_copy_counts_as_a_copy_once_a_scan_finds_one_that_may_have_run(RunState found, bool isAlive)
    {
        var copy = new RunningGuest("vm-101", Guid.Empty, 7, found);
        var stopping = _manager.Change(new GuestReport(copy.Id!.Value, Guid.Empty, GuestState.Stopping, Token.None) { KnowsNoCopy = true }).Next;

        Assert.False(Copies.IsAlive(stopping.ScanStarted().Scanned([]).Next.Guests[copy.Id.Value]));
        Assert.Equal(isAlive, Copies.IsAlive(stopping.ScanStarted().Scanned([copy]).Next.Guests[copy.Id.Value]));
    }

    [Fact]
    public void A_guest_that_seems_gone_is_not_a_second_copy_until_a_scan_finds_it_even_if_its_stop_fails()
    {
        var guest = new RunningGuest("vm-101", Guid.Empty, 0, RunState.Running);
        var id = guest.Id!.Value;
        var gone = new LocalManager(_session).Begin([new Survivor(guest)]).Next.ScanStarted().Scanned([guest with { State = RunState.Unknown, SeemsGone = true }]).Next;
        var failed = gone.Change(new GuestReport(id, Guid.Empty, GuestState.StopFailed, Token.None)).Next;

        Assert.All([gone, failed], manager => Assert.Equal((false, false), (Copies.IsAlive(manager.Guests[id]), manager.Guests[id].IsReleased)));
        Assert.True(Copies.IsAlive(failed.ScanStarted().Scanned([guest]).Next.Guests[id]));
    }

    [Fact]
    public void A_moved_disk_is_reported_as_long_as_scans_find_it()
    {
        var guest = new RunningGuest("vm-101", Guid.Empty, 7, RunState.Running);
        var moved = new LocalManager(_session).Begin([new Survivor(guest)]).Next.ScanStarted().Scanned([guest with { HasMovedDisk = true }]).Next;

        Assert.True(moved.Guests[guest.Id!.Value].HasMovedDisk);
        Assert.False(moved.ScanStarted().Scanned([guest]).Next.Guests[guest.Id.Value].HasMovedDisk);
    }

    [Fact]
    public void A_drill_fault_is_injected_once_but_storages_can_be_restored()
    {
        var (struck, isStruck) = _manager.InjectFault(Blow(DrillKind.Partition, drill: 7));
        Assert.True(isStruck);
        Assert.False(struck.InjectFault(Blow(DrillKind.Partition, drill: 7)).IsStruck);
        Assert.True(struck.InjectFault(Blow(DrillKind.Partition, drill: 8)).IsStruck);
        Assert.True(struck.InjectFault(Blow(DrillKind.Storage, drill: 7)).IsStruck);
        Assert.False(struck.Leave().Next.InjectFault(Blow(DrillKind.Partition, drill: 8)).IsStruck);
    }

    [Fact]
    public void A_voter_uses_its_own_log_and_other_nodes_use_the_data_from_the_CRM()
    {
        var (pve1, voters) = (_session.Node, Voters.Configuration("pve1", "pve2"));
        Assert.Equal((true, false), LocalManager.ListOfGuests(pve1, voters, isLearner: false, isLogged: true, hasReceivedList: true));
        Assert.Equal((false, true), LocalManager.ListOfGuests(pve1, voters, isLearner: true, isLogged: true, hasReceivedList: true));
        Assert.Equal((false, true), LocalManager.ListOfGuests(new NodeName("pve3"), voters, isLearner: false, isLogged: true, hasReceivedList: true));
        // The log from when it had a vote is better than nothing.
        Assert.Equal((true, true), LocalManager.ListOfGuests(pve1, voters, isLearner: true, isLogged: true, hasReceivedList: false));
        Assert.Equal((false, true), LocalManager.ListOfGuests(pve1, null, isLearner: false, isLogged: false, hasReceivedList: false));
    }

    private static DrillFault Blow(DrillKind kind, long drill) => new(_session, drill, kind, TimeSpan.FromSeconds(9));
}
