using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Crm;

/// <summary>Orders that would restart a healthy guest which they do not name.</summary>
public sealed class DowntimeTests
{
    private static readonly NodeName _pve1 = Cluster.Node(1);
    private static readonly NodeName _pve2 = Cluster.Node(2);
    private static readonly ResourceId _container = ResourceId.Parse("ct:9");

    private readonly Cluster _cluster = new(3) { MigratesLive = true };

    public DowntimeTests()
    {
        _cluster.Change(state => state.Nodes.Values.Aggregate(
            state, (next, node) => next.With(node with { MigratesLive = true })));
        _cluster.Add(1, on: 1).Add(2, on: 2).Add(9, Cluster.Definition(9) with { Id = _container }, on: 1).Run();
        _cluster.Starts.Clear();
    }

    private ResourceRecord Container => _cluster.State.Resources[_container];

    [Fact]
    public void A_drain_is_refused_only_for_the_guests_that_cannot_migrate_live()
    {
        AssertRestartsContainer(new SetMaintenance(_pve1, Enable: true));
        Assert.Null(Refusal(new SetMaintenance(_pve2, Enable: true)));
    }

    [Fact]
    public void A_drain_counts_a_guest_that_is_still_on_its_way_to_the_node()
    {
        _cluster.Submit(new MoveResource(_container, _pve2, MoveKind.Relocate, "a test"));

        AssertRestartsContainer(new SetMaintenance(_pve2, Enable: true));
        Assert.Null(Refusal(new SetMaintenance(_pve1, Enable: true)));
    }

    [Fact]
    public void The_end_of_a_maintenance_is_refused_until_the_guest_may_stay_away()
    {
        Carry(new SetMaintenance(_pve1, Enable: true));
        Assert.Null(Refusal(new SetMaintenance(_pve1, Enable: true)));
        AssertRestartsContainer(new SetMaintenance(_pve1, Enable: false));

        Carry(new SetResource(Container.Definition with { Failback = false }));
        Assert.Null(Refusal(new SetMaintenance(_pve1, Enable: false)));
        _cluster.Starts.Clear();
        Carry(new SetMaintenance(_pve1, Enable: false));

        Assert.Equal("pve1", _cluster.Where(1));
        Assert.Empty(_cluster.Starts);
    }

    [Fact]
    public void The_end_of_a_maintenance_is_refused_if_a_guest_would_fail_back()
    {
        Carry(new SetMaintenance(_pve2, Enable: true));
        Join(Cluster.Group("home", (2, 1)) with { Failback = true }, Container);

        AssertRestartsContainer(new SetMaintenance(_pve2, Enable: false));
    }

    [Fact]
    public void Rolling_maintenance_follows_the_same_rule_for_a_node_that_is_drained_already()
    {
        Carry(new SetMaintenance(_pve1, Enable: true));
        var rolling = new BeginRolling([_pve1], "upgrade", Reboots: false);

        Assert.Contains("ct:9 cannot migrate live", _cluster.Refusal(rolling), StringComparison.Ordinal);
        Assert.Null(_cluster.Refusal(rolling with { AllowsDowntime = true }));
    }

    [Fact]
    public void A_rule_is_refused_if_it_would_move_such_a_guest()
    {
        var elsewhere = Cluster.Group("elsewhere", (2, 1));
        Join(elsewhere, Container);
        Carry(new PutGroup(Cluster.Group("strict", (3, 1)) with { Restricted = true }));

        AssertRestartsContainer(new PutGroup(elsewhere with { Restricted = true }));
        AssertRestartsContainer(new PutGroup(elsewhere with { Failback = true }));
        AssertRestartsContainer(new SetResource(Container.Definition with { Failback = true }));
        AssertRestartsContainer(new SetResource(Container.Definition with { Group = new("strict") }));
        AssertRestartsContainer(Pair(2));
        Assert.Null(Refusal(new SetResource(_cluster[1].Definition with { Group = new("strict") })));
    }

    [Fact]
    public void A_migration_is_refused_if_it_would_restart_a_partner()
    {
        Carry(Pair(1));

        AssertRestartsContainer(new MoveResource(Cluster.Vm(1), _pve2, MoveKind.Migrate, "a test"));
    }

    [Fact]
    public void A_relocation_restarts_no_partner_that_can_migrate_live()
    {
        Carry(Pair(1));
        var move = new MoveResource(_container, _pve2, MoveKind.Relocate, "a test");
        Assert.Null(Refusal(move));

        Carry(move);

        Assert.Equal("pve2", _cluster.Where(1));
        Assert.Equal([(_container, _pve2)], _cluster.Starts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_move_that_failback_would_undo_is_refused(bool isLive)
    {
        Join(Cluster.Group("home", (1, 1), (2, 1), (3, 2)) with { Failback = true }, _cluster[1]);
        var move = new MoveResource(Cluster.Vm(1), Cluster.Node(3), isLive ? MoveKind.Migrate : MoveKind.Relocate, "");

        Assert.Contains("akkaha set vm:1 --failback off", _cluster.Refusal(move), StringComparison.Ordinal);
        Assert.Null(_cluster.Refusal(move with { Target = _pve2 }));

        Carry(new SetResource(_cluster[1].Definition with { Failback = false }));
        Carry(move);
        Assert.Equal("pve3", _cluster.Where(1));
    }

    [Fact]
    public void A_guest_with_failback_may_move_while_its_preferred_node_cannot_take_it()
    {
        Carry(new SetMaintenance(Cluster.Node(3), Enable: true));
        Join(Cluster.Group("home", (3, 1)) with { Failback = true }, _cluster[1]);

        Carry(new MoveResource(Cluster.Vm(1), _pve2, MoveKind.Relocate, "a test"));

        Assert.Equal("pve2", _cluster.Where(1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_guest_is_not_moved_out_of_the_restricted_group_of_its_stopped_partner(bool isRunning)
    {
        TieToStoppedPartner(allowed: 1);
        Carry(new SetRequested(_container, isRunning ? RequestedState.Started : RequestedState.Stopped));

        var refusal = _cluster.Refusal(new MoveResource(_container, _pve2, MoveKind.Relocate, "a test"));

        Assert.Contains("it must run together with vm:1", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_starts_where_its_stopped_partner_can_join_it()
    {
        Carry(new SetRequested(_container, RequestedState.Stopped));
        TieToStoppedPartner(allowed: 2);

        Carry(new SetRequested(_container, RequestedState.Started));
        Carry(new SetRequested(Cluster.Vm(1), RequestedState.Started));

        Assert.Equal([(_container, _pve2), (Cluster.Vm(1), _pve2)], _cluster.Starts);
    }

    private static PutAffinity Pair(int vm) =>
        new(new AffinityRule(new("pair"), AffinityKind.Together, Strict: true, [_container, Cluster.Vm(vm)]));

    private void TieToStoppedPartner(int allowed)
    {
        Carry(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        Join(Cluster.Group("licensed", (allowed, 1)) with { Restricted = true }, _cluster[1]);
        Carry(Pair(1));
    }

    private void Join(ResourceGroup group, ResourceRecord guest)
    {
        Carry(new PutGroup(group) { AllowOffline = true });
        Carry(new SetResource(guest.Definition with { Group = group.Name }));
    }

    private void Carry(LogCommand command)
    {
        _cluster.Submit(command);
        _cluster.Run();
    }

    private void AssertRestartsContainer(LogCommand command) => Assert.StartsWith(
        "Nothing was changed: ct:9 cannot migrate live; give --allow-downtime",
        Refusal(command),
        StringComparison.Ordinal);

    private string? Refusal(LogCommand command)
    {
        var (commands, invalid) = Submissions.Decide(_cluster.State, command, _cluster.Seen(), _cluster.Manager);
        Assert.Null(invalid);
        return Downtime.Refusal(_cluster.State, commands, _cluster.Seen(), _cluster.Settings);
    }
}
