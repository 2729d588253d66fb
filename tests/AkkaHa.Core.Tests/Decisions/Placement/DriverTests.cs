using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>A guest on pve1 whose platform owns its definition.</summary>
public class DriverTests
{
    private static readonly DriverDefinition _driver = new("libvirt") { Content = "xml", Source = Cluster.Node(1) };

    private readonly Cluster _cluster = new Cluster(3).Add(1, on: 1).Run();

    public DriverTests() => _cluster.Give(new SetResource(Guest with { Driver = _driver }));

    private ResourceDefinition Guest => _cluster[1].Definition;

    [Fact]
    public void Placement_avoids_a_node_without_the_driver_and_one_whose_check_has_failed()
    {
        var seen = Seen(other: 2, lacking: 3);
        var round = new PlacementRound(_cluster.State, seen, _cluster.Settings);

        Assert.Contains("the driver", round.Refusal(_cluster[1], Cluster.Node(2)), StringComparison.Ordinal);
        Assert.Equal("no br0", round.Refusal(_cluster[1], Cluster.Node(3)));
        Assert.Null(round.Refusal(_cluster[1], Cluster.Node(1)));
    }

    [Fact]
    public void A_guest_that_no_other_node_can_run_is_a_problem()
    {
        static bool IsNoFailover(Problem each) => each.Kind == ProblemKinds.NoFailover;

        Assert.DoesNotContain(ClusterProblems.Of(_cluster.State, Seen(lacking: 3), _cluster.Manager), IsNoFailover);
        var problem = Assert.Single(ClusterProblems.Of(_cluster.State, Seen(other: 2, lacking: 3), _cluster.Manager), IsNoFailover);
        Assert.Contains("pve3: no br0", problem.Text, StringComparison.Ordinal);
        Assert.Equal("no-failover", problem.Kind.Alert.Event);
    }

    [Fact]
    public void A_bound_guest_is_placed_nowhere_else()
    {
        _cluster.Give(Update(1, Guest with { Driver = _driver with { BoundBecause = "Its disk is local." } }));

        var round = new PlacementRound(_cluster.State, Seen(), _cluster.Settings);
        Assert.Contains("bound to pve1", round.Refusal(_cluster[1], Cluster.Node(2)), StringComparison.Ordinal);
    }

    [Fact]
    public void The_next_order_names_the_newest_disks()
    {
        _cluster.Give(Update(1, Guest with { Disks = [new DiskDefinition("nfs", "/mnt/overlay")] }));

        Assert.Equal("/mnt/overlay", Assert.Single(_cluster[1].Running.Disks).Path);
        Assert.Null(DefinitionDuties.Update(_cluster[1], Guest));
    }

    [Fact]
    public void Only_the_owner_changes_its_hardware()
    {
        var grown = Guest with { Cpus = 8 };

        Assert.Null(Decide(Update(1, grown)).Refusal);
        Assert.Contains("no longer owns", Decide(Update(2, grown)).Refusal, StringComparison.Ordinal);
        Assert.Contains("libvirt owns", Decide(new SetResource(grown)).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_client_without_drivers_changes_a_policy_and_keeps_the_definition()
    {
        _cluster.Give(Assert.Single(Decide(new SetResource(Guest with { Driver = null, MaxRestart = 5 })).Commands));

        Assert.Equal((5, _driver), (Guest.MaxRestart, Guest.Driver));
    }

    [Fact]
    public void A_guest_is_not_added_above_the_size_limit()
    {
        static AddResource Add(DriverDefinition driver) =>
            new(Cluster.Definition(2) with { Driver = driver }, RequestedState.Started);
        var large = _driver with { Content = new string('x', DriverDefinition.MaxContentLength + 1) };

        Assert.Null(Decide(Add(_driver)).Refusal);
        Assert.Contains("512 KiB", Decide(Add(large)).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void The_previous_node_undefines_a_guest_only_after_the_new_one_confirms_it()
    {
        IEnumerable<DefinitionDuty> Duties() =>
            _cluster.State.Nodes.Keys.Select(n => DefinitionDuties.Of(_cluster[1], n));
        _cluster.Give(new SetRequested(Guest.Id, RequestedState.Stopped));
        var digest = DefinitionDuties.Digest([_cluster.Run()[1]]);

        _cluster.Give(new MoveResource(Guest.Id, Cluster.Node(2), MoveKind.Relocate, ""));
        Assert.NotEqual(digest, DefinitionDuties.Digest([_cluster[1]]));
        Assert.Equal([DefinitionDuty.Follow, DefinitionDuty.Keep, DefinitionDuty.Drop], Duties());

        _cluster.Give(Update(2, Guest));
        Assert.Equal([DefinitionDuty.Drop, DefinitionDuty.Keep, DefinitionDuty.Drop], Duties());
    }

    [Fact]
    public void Large_definitions_are_replicated_in_small_batches()
    {
        var large = new SetResource(Guest with { Driver = _driver with { Content = new string('x', 99 * 1024) } });
        var log = EntryLog.Empty.Append(
        [
            new LogEntry(0, _cluster.Epoch, new Genesis(Guid.Empty, _cluster.State.Configuration!.Voters)),
            .. Enumerable.Range(1, 10).Select(index => new LogEntry(index, _cluster.Epoch, large)),
        ]);

        Assert.Equal((3, 1), (log.Batch(1, 300).Length, log.Batch(1, 1).Length));
        Assert.Equal((990, 99), (log.ExtraWeight, log.TruncateFrom(2).ExtraWeight));
    }

    [Fact]
    public void Removal_is_refused_while_its_node_is_offline_unless_it_is_ignored()
    {
        string? Refusal(ClusterState state) => DriverRefusals.Of(state, new RemoveResource(Guest.Id), Seen());
        var home = _cluster.State.Nodes[Cluster.Node(1)];
        var offline = _cluster.State.With(home with { Condition = NodeCondition.Offline });

        Assert.Null(Refusal(_cluster.State));
        Assert.Contains("pve1 is not online", Refusal(offline), StringComparison.Ordinal);
        Assert.Null(Refusal(offline.With(_cluster[1] with { Requested = RequestedState.Ignored })));
    }

    [Fact]
    public void An_operator_must_force_a_live_migration_to_a_host_with_a_lesser_CPU()
    {
        _cluster.Change(state => state.Nodes.Values.Aggregate(state, (all, node) => all.With(node with { MigratesLive = true })));
        var move = new MoveResource(Guest.Id, Cluster.Node(2), MoveKind.Migrate, "");
        string? Refusal(MoveResource asked) => MoveChecks.Refusal(_cluster.State, asked, WithLesserCpu(2), _cluster.Settings);

        Assert.Matches("no AVX.*relocate.*--force", Refusal(move));
        Assert.Null(Refusal(move with { IsForced = true }));
        Assert.Null(Refusal(move with { Kind = MoveKind.Relocate }));
        Assert.Null(Refusal(move with { Target = Cluster.Node(3) }));
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public void Maintenance_migrates_a_guest_only_to_a_host_with_its_CPU(int lesser, int chosen)
    {
        _cluster.Give(new SetMaintenance(Cluster.Node(1), true));

        var move = Assert.Single(Moves(WithLesserCpu(lesser)));

        Assert.Equal((Cluster.Node(chosen), MoveKind.Migrate), (move.Target, move.Kind));
        Assert.Empty(Moves(WithLesserCpu(2, 3)));
    }

    [Fact]
    public void Without_a_compatible_host_a_guest_is_restarted_elsewhere_at_host_shutdown()
    {
        _cluster.Change(state => state with { ShutdownPolicy = ShutdownPolicy.Migrate });
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Shutdown));

        Assert.Equal(MoveKind.Relocate, Assert.Single(Moves(WithLesserCpu(2, 3))).Kind);
    }

    private IEnumerable<MoveResource> Moves(Observations seen) =>
        Evacuation.Decide(_cluster.State, seen, _cluster.Settings).OfType<MoveResource>();

    private Observations WithLesserCpu(params int[] nodes) => Seen() with
    {
        Reports = Seen().Reports.ToImmutableSortedDictionary(
            each => each.Key,
            each => nodes.Select(Cluster.Node).Contains(each.Key)
                ? each.Value with { CannotReceive = each.Value.CannotReceive.Add(Guest.Id, "no AVX") }
                : each.Value),
    };

    private SetResource Update(int node, ResourceDefinition read) =>
        DefinitionDuties.Update(_cluster[1], read with { Driver = read.Driver! with { Source = Cluster.Node(node) } })!;

    private (ImmutableArray<LogCommand> Commands, string? Refusal) Decide(LogCommand command) =>
        Submissions.Decide(_cluster.State, command, Seen(), _cluster.Manager);

    private Observations Seen(int other = 0, int lacking = 0) => _cluster.Seen() with
    {
        Reports = _cluster.Seen().Reports.ToImmutableSortedDictionary(each => each.Key, each => each.Value with
        {
            Drivers = each.Key == Cluster.Node(other) ? ["qemu"] : ["libvirt"],
            CannotRun = each.Key == Cluster.Node(lacking)
                ? each.Value.CannotRun.Add(Guest.Id, "no br0")
                : each.Value.CannotRun,
        }),
    };
}
