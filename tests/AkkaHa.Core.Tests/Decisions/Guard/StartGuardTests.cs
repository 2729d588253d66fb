using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Starts;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Guard;

/// <summary>Three nodes; vm:1 runs on pve1.</summary>
public sealed class StartGuardTests
{
    private static readonly ResourceId _vm = Cluster.Vm(1);
    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();
    private readonly Dictionary<int, ImmutableList<GuardEntry>> _lists = new() { [1] = [], [2] = [], [3] = [] };

    [Fact]
    public void A_host_is_guarded_once_it_holds_the_list_and_its_hook_fires()
    {
        Sync(2, isEnforcing: false);
        Assert.Single(_lists[2]);
        Assert.False(IsGuarded(2));

        Sync(1);
        Sync(2);
        Assert.Equal((false, true, false), (IsGuarded(1), IsGuarded(2), IsGuarded(3)));

        Sync(2, isEnforcing: false);
        Assert.False(IsGuarded(2));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_host_whose_daemon_is_stopped_blocks_starts_only_if_it_is_unguarded(bool isGuarded)
    {
        _cluster.Give(new EnableExemptions());
        Sync(1);
        Sync(2);
        Sync(3, isEnforcing: isGuarded);
        _cluster.Leave(3);
        _cluster.Clock += TimeSpan.FromHours(1);

        _cluster.Die(1, node: 1);
        Assert.Equal(isGuarded ? "pve1" : null, _cluster.Run().Where(1));

        _cluster.Give(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run().Give(new SetRequested(_vm, RequestedState.Started));
        Assert.Equal(isGuarded ? "pve1" : null, _cluster.Run().Where(1));
    }

    [Fact]
    public void Acknowledgements_that_replicas_of_the_previous_release_have_dropped_exempt_no_host()
    {
        Sync(3);

        _cluster.Give(new EnableExemptions());

        Assert.False(IsGuarded(3));
    }

    [Fact]
    public void A_host_with_a_copy_from_before_the_list_is_not_guarded()
    {
        Sync(2, copies: [_vm]);

        Assert.False(IsGuarded(2));
    }

    [Fact]
    public void A_host_keeps_an_entry_until_its_withdrawal_is_committed()
    {
        Sync(2);
        _cluster.Submit(new SetRequested(_vm, RequestedState.Ignored));
        var committed = _cluster.State;
        var report = new GuardReport(BootOf(2), GuardEntry.Digest(_lists[2]), IsEnforcing: true, []);

        var (withdrawal, reply) = GuardLists.Decide(committed, committed, report, _cluster.Epoch);
        _cluster.Give(withdrawal!);

        Assert.Null(reply.List);
        Assert.Null(GuardLists.Decide(_cluster.State, committed, report, _cluster.Epoch).Reply.List);
        Assert.Empty(GuardLists.Decide(_cluster.State, _cluster.State, report, _cluster.Epoch).Reply.List!);
        _cluster.Submit(new SetRequested(_vm, RequestedState.Started));
        Assert.False(IsGuarded(2));
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("disarm")]
    [InlineData("disk")]
    [InlineData("machine")]
    public void An_acknowledgement_does_not_survive(string change)
    {
        Stop();
        Sync(2);
        _cluster.Kill(2);
        Assert.True(IsGuarded(2));

        _cluster.Give(change switch
        {
            "restore" => new MarkRestore(),
            "disarm" => new SetArmed(false, "test"),
            "disk" => new SetResource(Cluster.Definition(1) with { Disks = [new DiskDefinition("nfs", "/other")] }),
            _ => new ReplaceMachine(Cluster.Node(2)),
        });

        Assert.False(IsGuarded(2));
    }

    [Fact]
    public void A_running_guest_restarts_on_its_owner_only()
    {
        Assert.Contains("is running on pve1", Ask(2), StringComparison.Ordinal);
        Assert.Null(Ask(1));
    }

    [Fact]
    public void A_guest_of_a_lost_node_is_refused()
    {
        _cluster.Lose(1);

        Assert.NotNull(Ask(2));
        Assert.NotNull(Ask(2, isMigration: true));
        Assert.NotNull(Ask(1));
    }

    [Fact]
    public void A_stopped_guest_starts_on_its_node_and_is_adopted()
    {
        Stop();
        Assert.Contains("belongs to pve1", Ask(2), StringComparison.Ordinal);

        _cluster.AwaitByHand(1, node: 1);
        Assert.Null(Ask(1));
        Assert.Contains(BootOf(1), _cluster.Run()[1].MayRun);
        _cluster.RunByHand(1, node: 1);

        Assert.Equal("pve1", _cluster.Run().Where(1));
        Assert.Single(_cluster.Starts);
    }

    [Fact]
    public void A_guard_is_settled_during_a_paused_start_and_acknowledges_the_guest_again_afterwards()
    {
        Stop();
        Sync(1);
        _cluster.AwaitByHand(1, node: 1);
        Assert.Null(Ask(1));
        var state = _cluster.Run().State;
        var report = new GuardReport(BootOf(1), GuardEntry.Digest(_lists[1]), IsEnforcing: true, [_vm]);

        Assert.True(GuardLists.Decide(state, state, report, _cluster.Epoch).Reply.IsSettled);
        Assert.Empty(GuardedHosts.Acknowledged(state, Cluster.Node(1)));

        _cluster.HasNone(1, node: 1);
        _cluster.Run();
        Sync(1);
        Assert.Single(GuardedHosts.Acknowledged(_cluster.State, Cluster.Node(1)));
    }

    [Fact]
    public void A_host_that_is_lost_with_a_permit_must_be_fenced()
    {
        Stop();
        Sync(1);
        Assert.Null(Ask(1));

        _cluster.Lose(1);

        Assert.Equal(ActualState.Fence, _cluster.Run()[1].Actual);
        Assert.Single(_cluster.Starts);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_silent_host_blocks_a_start_unless_it_is_guarded(bool isGuarded)
    {
        Stop();
        Sync(3, isGuarded);
        _cluster.Leave(3);

        Assert.Equal(isGuarded, Ask(1) is null);
    }

    [Fact]
    public void A_permitted_migration_excludes_every_other_start()
    {
        Sync(2);
        Sync(3);

        Assert.Null(Ask(2, isMigration: true));
        Sync(2);

        Assert.Contains(BootOf(2), _cluster[1].MayRun);
        Assert.False(IsGuarded(2));
        Assert.NotNull(Ask(3, isMigration: true));
        Assert.NotNull(Ask(1));
        _cluster.RunByHand(1, node: 2);
        _cluster.Depart(1, node: 1);
        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_migration_is_permitted_when_its_incoming_copy_was_noted_before_the_request()
    {
        _cluster.AwaitByHand(1, node: 2);
        Assert.Contains(BootOf(2), _cluster.Run()[1].MayRun);

        Assert.Null(Ask(2, isMigration: true));
        Assert.Contains(BootOf(2), _cluster[1].MayRun);
    }

    [Fact]
    public void A_migration_waits_for_the_release_of_an_earlier_target()
    {
        Sync(2);
        Sync(3);
        Assert.Null(Ask(2, isMigration: true));
        var request = new PermitRequest(BootOf(3), _vm, IsMigration: true);

        var early = StartPermits.Decide(_cluster.State, _cluster.State, request, _cluster.Seen(), _cluster.Settings);
        _cluster.Run();

        Assert.False(early.IsFinal);
        Assert.Null(Ask(3, isMigration: true));
    }

    [Fact]
    public void A_node_in_maintenance_receives_no_migration()
    {
        _cluster.Submit(new SetMaintenance(Cluster.Node(2), true));

        Assert.Contains("maintenance", Ask(2, isMigration: true), StringComparison.Ordinal);
    }

    [Fact]
    public void An_ignored_guest_starts_anywhere()
    {
        _cluster.Submit(new SetRequested(_vm, RequestedState.Ignored));

        Assert.Null(Ask(2));
    }

    [Theory]
    [InlineData(GuestShutdownPolicy.Stop, true, null)]
    [InlineData(GuestShutdownPolicy.Stop, false, "pve1")]
    [InlineData(GuestShutdownPolicy.Restart, true, "pve1")]
    public void Only_a_clean_shutdown_can_keep_a_guest_off(GuestShutdownPolicy policy, bool isClean, string? node)
    {
        _cluster.Give(new SetResource(Cluster.Definition(1) with { OnShutdown = policy }));
        _cluster.Die(1, node: 1);
        var seen = _cluster.Seen();
        var report = seen.Reports[Cluster.Node(1)];
        report = report with { Guests = report.Guests.SetItem(_vm, report.Guests[_vm] with { IsShutDown = isClean }) };
        seen = seen with { Reports = seen.Reports.SetItem(Cluster.Node(1), report) };

        for (var round = 0; round < 2; round++)
            Manager.Decide(_cluster.State, seen, _cluster.Manager).ForEach(_cluster.Give);

        Assert.Equal(node, _cluster.Run().Where(1));
    }

    private void Stop()
    {
        _cluster.Submit(new SetRequested(_vm, RequestedState.Stopped));
        _cluster.Run();
    }

    private Boot BootOf(int node) => _cluster.State.Nodes[Cluster.Node(node)].Admitted!.Value;

    private bool IsGuarded(int node) => GuardedHosts.IsGuarded(_cluster.State, Cluster.Node(node), _cluster[1]);

    private void Sync(int node, bool isEnforcing = true, ImmutableSortedSet<ResourceId>? copies = null)
    {
        for (var round = 0; round < 3; round++)
        {
            var report = new GuardReport(BootOf(node), GuardEntry.Digest(_lists[node]), isEnforcing, copies ?? []);
            var (command, reply) = GuardLists.Decide(_cluster.State, _cluster.State, report, _cluster.Epoch);
            if (command is not null)
                _cluster.Give(command);
            _lists[node] = reply.List ?? _lists[node];
        }
    }

    private string? Ask(int node, bool isMigration = false)
    {
        var request = new PermitRequest(BootOf(node), _vm, isMigration);
        var decision = StartPermits.Decide(_cluster.State, _cluster.State, request, _cluster.Seen(), _cluster.Settings);
        foreach (var command in decision.Commands)
            _cluster.Give(command);
        return decision.Refusal;
    }
}
