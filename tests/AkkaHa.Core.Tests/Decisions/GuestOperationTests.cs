using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions;

/// <summary>Three nodes; vm:1 runs on pve1.</summary>
public sealed class GuestOperationTests
{
    private static readonly ResourceId _vm = Cluster.Vm(1);
    private static readonly GuestOperation _saved = new(OperationKind.Saved, "its restore");
    private static readonly GuestOperation _pausedStart = new(OperationKind.PausedStart, "a backup");

    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stopped_guest_that_a_backup_starts_paused_is_in_may_run_and_stays_off(bool restartsDaemon)
    {
        StartPaused(restartsDaemon);
        Assert.Equal(RequestedState.Stopped, _cluster[1].Requested);
        Assert.Equal(Cluster.Node(1), Assert.Single(_cluster[1].MayRun).Node);

        _cluster.HasNone(1, node: 1);
        _cluster.Run();

        Assert.Equal((ActualState.Stopped, false), (_cluster[1].Actual, _cluster[1].HasStartPermit));
        Assert.Single(_cluster.Starts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_paused_start_that_is_resumed_requests_the_guest_started(bool restartsDaemon)
    {
        StartPaused(restartsDaemon);

        _cluster.RunByHand(1, node: 1);

        Assert.Equal(("pve1", RequestedState.Started), (_cluster.Run().Where(1), _cluster[1].Requested));
    }

    [Fact]
    public void A_stop_after_the_permit_wins()
    {
        StartPaused();
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));

        _cluster.RunByHand(1, node: 1);

        Assert.Equal(ActualState.Stopped, _cluster.Run()[1].Actual);
    }

    [Fact]
    public void A_start_waits_for_the_backup_of_a_stopped_guest()
    {
        StartPaused();

        _cluster.Submit(new SetRequested(_vm, RequestedState.Started));
        Assert.Equal("waits on pve1 for a backup", _cluster.Run().Blocker(1)!.Text);

        _cluster.HasNone(1, node: 1);
        Assert.Equal(("pve1", 0), (_cluster.Run().Where(1), _cluster[1].FailedStarts));
    }

    [Fact]
    public void A_saved_guest_is_reported_and_fails_over()
    {
        _cluster.Operate(1, node: 1, _saved, Standstill.PlatformTask);

        var problem = Assert.Single(GuestProblems.Of(_cluster.Run().State, _cluster.Seen()));
        Assert.Equal(ProblemKinds.GuestSaved, problem.Kind);
        Assert.EndsWith("it waits on pve1 for its restore", problem.Text, StringComparison.Ordinal);
        Assert.Single(_cluster.Starts);

        _cluster.Kill(1);
        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_saved_guest_that_is_restored_on_another_node_is_adopted_there()
    {
        _cluster.Operate(1, node: 1, _saved, Standstill.PlatformTask);

        _cluster.RunByHand(1, node: 2);
        _cluster.Operate(1, node: 2, null);

        Assert.Equal("pve2", _cluster.Run().Where(1));
        Assert.Single(_cluster.Starts);
    }

    [Theory]
    [InlineData(RequestedState.Stopped, false)]
    [InlineData(RequestedState.Ignored, true)]
    internal void Stale_memory_is_restored_only_if_the_guest_is_ignored(RequestedState requested, bool isPermitted)
    {
        _cluster.Submit(new SetRequested(_vm, requested));

        var decision = Decide(Request() with { HasStaleMemory = true });

        Assert.Equal(isPermitted, decision.Refusal is null);
        Assert.Empty(decision.Commands);
    }

    [Theory]
    [InlineData(nameof(OperationKind.Backup), false)]
    [InlineData(nameof(OperationKind.Pause), false)]
    [InlineData(nameof(OperationKind.Backup), true)]
    [InlineData(nameof(OperationKind.BlockJob), true)]
    [InlineData(nameof(OperationKind.Snapshot), true)]
    [InlineData(nameof(OperationKind.Task), true)]
    public void An_evacuation_waits_for_an_operation_and_then_moves_the_guest(string kind, bool shutsDown)
    {
        Evacuate(Enum.Parse<OperationKind>(kind), shutsDown);
        Assert.Equal("pve1", _cluster.Run().Where(1));

        _cluster.Operate(1, node: 1, null);

        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(nameof(OperationKind.Pause))]
    [InlineData(nameof(OperationKind.Saved))]
    public void A_node_that_shuts_down_does_not_wait_for_an_operation_that_only_a_person_ends(string kind)
    {
        Evacuate(Enum.Parse<OperationKind>(kind), shutsDown: true);

        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(Standstill.Paused, true)]
    [InlineData(Standstill.DiskError, false)]
    public void Moves_wait_for_a_manual_pause_with_any_driver(Standstill reason, bool waits)
    {
        var paused = new RunningGuest("vm-1", Guid.Empty, 7, RunState.Paused) { Standstill = reason };

        var node = new LocalManager(_cluster[1].Owner!.Value).Begin([new Survivor(paused)]).Next;

        Assert.Equal(waits, node.Guests[_vm].Operation is { Rule.DelaysMove: true });
    }

    [Fact]
    public void A_guest_continues_in_a_successor_process()
    {
        static GuestExit Exit(int process) => new("vm-1", Guid.Empty, process, GuestExitReason.Crashed, "");
        var guest = new GuestDriver(_vm, Cluster.Node(1)) { AuthorityTtl = TimeSpan.Zero }
            .Find(new(_vm, Guid.Empty, 7, GuestState.Running)).Next;

        var restored = guest.OnExit(Exit(7) with { Successor = 8 });

        Assert.Empty(restored.Effects);
        Assert.Empty(restored.Next.OnExit(Exit(7)).Effects);
        Assert.True(restored.Next.OnExit(Exit(8)).Effects.OfType<GuestEffect.Report>().Single().Guest.IsReleased);
    }

    [Fact]
    public void A_health_check_is_ignored_during_a_snapshot_but_not_during_a_backup()
    {
        static RunningGuest During(OperationKind kind) =>
            new("vm-1", Guid.Empty, 7, RunState.Running) { Operation = new(kind, "") };

        Assert.True(GuestHealth.IsPausedExternally(During(OperationKind.Snapshot)));
        Assert.False(GuestHealth.IsPausedExternally(During(OperationKind.Backup)));
    }

    private void Stop()
    {
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run();
    }

    private void Evacuate(OperationKind during, bool shutsDown)
    {
        _cluster.Operate(1, node: 1, new(during, "its end"));
        _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Migrate));
        _cluster.Give(shutsDown
            ? new BeginLeave(Cluster.Node(1), LeaveKind.Shutdown)
            : new SetMaintenance(Cluster.Node(1), true));
    }

    private void StartPaused(bool restartsDaemon = false)
    {
        Stop();
        _cluster.AwaitByHand(1, node: 1);
        foreach (var command in Decide(Request()).Commands)
            _cluster.Give(command);
        _cluster.Operate(1, node: 1, _pausedStart, Standstill.PlatformTask);
        _cluster.Run();
        if (restartsDaemon)
            _cluster.RestartDaemon(1);
        _cluster.Run();
    }

    private PermitRequest Request() => new(_cluster.State.Nodes[Cluster.Node(1)].Admitted!.Value, _vm, false);

    private PermitDecision Decide(PermitRequest request) =>
        StartPermits.Decide(_cluster.State, _cluster.State, request, _cluster.Seen(), _cluster.Settings);
}
