using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Crm;

namespace AkkaHa.Core.Tests.Decisions.Audit;

public class AuditTests
{
    private static readonly ResourceId _vm = ResourceId.Vm(100);

    [Fact]
    public void A_second_copy_is_stopped_and_the_ordered_one_keeps_running_with_the_resource_in_error()
    {
        var (world, owner, other) = Running();
        world.ByHand.Add(_vm);
        world.Node(other).StartInSight(_vm);

        Assert.True(world.Until(() => world.Committed.Resources[_vm] is { Actual: ActualState.Error, IsSplit: false, MayRun.Count: 1 }), world.Tail);

        Assert.Contains(_vm, world.Node(owner).Running);
        Assert.DoesNotContain(_vm, world.Node(other).Running);
        Assert.StartsWith("split-brain", world.Committed.Resources[_vm].Reason, StringComparison.Ordinal);
        Assert.Contains(world.Committed.Incidents, i => i.Subject == "vm:100");
        world.Give(new ClearError(_vm));
        Assert.True(world.Until(() => world.AllRun), world.Tail);
        Assert.Contains(_vm, world.Node(owner).Running);
    }

    [Theory]
    [InlineData(Standstill.None, typeof(RecordIncident))]
    [InlineData(Standstill.Unsaid, null)]
    public void A_running_copy_at_a_migration_destination_is_a_split_brain_unless_the_source_is_paused(Standstill source, Type? expected)
    {
        var (world, _, other) = Running();
        world.Give(new MoveResource(_vm, other, MoveKind.Migrate, "an operator asked"));
        var (resource, migration) = (world.Projected.Resources[_vm], world.Projected.Resources[_vm].Migration!);
        var guest = new GuestReport(_vm, Guid.Empty, GuestState.Sending, resource.Token);
        var reports = new[] { (migration.Source, guest with { Standstill = source }), (migration.Target, guest with { State = GuestState.Incoming, IsSeenRunning = true }) }
            .ToImmutableSortedDictionary(side => side.Item1.Node, side => new NodeReport(side.Item1, "", 1, 0, ImmutableSortedDictionary<ResourceId, GuestReport>.Empty.Add(_vm, side.Item2)));
        var seen = new Observations { Now = TimeSpan.Zero, LeadingSince = TimeSpan.Zero, Members = [.. reports.Keys], Reports = reports };

        var first = MigrationSteps.Decide(world.Projected, resource, seen);

        Assert.Equal(expected, first?.GetType());
        if (first is RecordIncident told)
            Assert.IsType<AbortMigration>(MigrationSteps.Decide(world.Projected.WithIncident(1, told.Subject, told.Text), resource, seen));
    }

    [Fact]
    public void All_copies_are_stopped_if_HA_ordered_none_of_them()
    {
        var (world, _, other) = Running();
        world.Give(new SetRequested(_vm, RequestedState.Disabled));
        world.Node(world.Committed.Resources[_vm].Owner!.Value.Node).Crash(_vm);
        Assert.True(world.Until(() => world.Committed.Resources[_vm].MayRun.IsEmpty), world.Tail);
        world.ByHand.Add(_vm);
        foreach (var node in world.Nodes)
            node.StartInSight(_vm);

        Assert.True(world.Until(() => world.Committed.Resources[_vm] is { Actual: ActualState.Error, MayRun.IsEmpty: true }), world.Tail);

        Assert.All(world.Nodes, node => Assert.DoesNotContain(_vm, node.Running));
        Assert.Contains("all are stopped", world.Committed.Resources[_vm].Reason, StringComparison.Ordinal);
        Assert.NotNull(other.Value);
    }

    [Fact]
    public void A_guest_that_was_moved_by_hand_while_it_was_ignored_is_adopted_where_it_runs()
    {
        var (world, owner, other) = Running();
        world.Give(new SetRequested(_vm, RequestedState.Ignored));
        world.Node(owner).Crash(_vm);
        world.ByHand.Add(_vm);
        world.Node(other).StartInSight(_vm);
        Assert.True(world.Until(() => world.Committed.Resources[_vm].Owner is null), world.Tail);

        world.Give(new SetRequested(_vm, RequestedState.Started));

        Assert.True(world.Until(() => world.Committed.Resources[_vm] is { Actual: ActualState.Started, Owner: { } at } && at.Node == other), world.Tail);
        Assert.Equal([_vm], world.Node(other).Running);
    }

    [Fact]
    public void A_disarmed_cluster_reports_a_second_copy_and_stops_neither()
    {
        var (world, owner, other) = Running();
        world.Give(new SetArmed(false, "somebody works on the network"));
        Assert.True(world.Until(() => !world.Committed.IsArmed), world.Tail);
        world.ByHand.Add(_vm);
        world.Node(other).StartInSight(_vm);

        Assert.True(world.Until(() => world.Committed.Incidents.Any(i => i.Text.StartsWith("split-brain: vm:100 ran on", StringComparison.Ordinal))), world.Tail);

        Assert.All([owner, other], node => Assert.Contains(_vm, world.Node(node).Running));
    }

    [Fact]
    public void A_second_copy_on_the_same_nodes_is_reported_again_after_the_next_disarming()
    {
        var (world, _, other) = Running();
        world.ByHand.Add(_vm);
        foreach (var times in new[] { 1, 2 })
        {
            world.Give(new SetArmed(false, "somebody works on the network"));
            Assert.True(world.Until(() => !world.Committed.IsArmed), world.Tail);
            world.Node(other).StartInSight(_vm);

            Assert.True(world.Until(() => world.Committed.Incidents.Count(i => i.Text.StartsWith("split-brain: vm:100 ran on", StringComparison.Ordinal)) == times), world.Tail);

            world.Node(other).Crash(_vm);
            world.Give(new SetArmed(true, "the work is done"));
            Assert.True(world.Until(() => world.Committed.IsArmed && world.AllRun), world.Tail);
        }
    }

    private static (World World, NodeName Owner, NodeName Other) Running()
    {
        var world = new World(7, 3, 1);
        Assert.True(world.Until(() => world.AllRun && world.Committed.Nodes.Count == 3), world.Tail);
        var owner = world.Committed.Resources[_vm].Owner!.Value.Node;
        return (world, owner, world.Committed.Nodes.Keys.First(n => n != owner));
    }
}
