using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Audit;

/// <summary>The copy that HA ordered on pve1 is paused, and the guest was started manually on another node.</summary>
public sealed class PausedCopyTests
{
    private readonly Cluster _cluster = new Cluster(3) { MigratesLive = true }.Add(1, on: 1).Run();

    [Theory]
    [InlineData(Standstill.Paused, true)]
    [InlineData(Standstill.DiskError, true)]
    [InlineData(Standstill.Unsaid, false)]
    [InlineData(Standstill.MovedAway, false)]
    public void A_paused_guest_counts_as_a_second_copy_unless_a_migration_paused_it(Standstill standstill, bool isTwice)
    {
        _cluster.RunByHand(1, node: 2);

        Assert.Equal(isTwice, Copies.Twice(_cluster.State, Changed(1, guest => guest with { Standstill = standstill })).Contains(Cluster.Vm(1)));
    }

    [Fact]
    public void The_source_of_a_manual_migration_is_a_problem_that_names_the_node_where_the_guest_runs()
    {
        IEnumerable<string> Problems(Standstill standstill) =>
            ManualMigrations.Problems(_cluster.State,
            Changed(1, guest => guest with { Standstill = standstill })).Texts();

        Assert.Contains("no node reports it as running", Assert.Single(Problems(Standstill.Leaving)), StringComparison.Ordinal);
        _cluster.RunByHand(1, node: 2);

        Assert.Contains("runs on pve2. Do not resume its paused copy on pve1", Assert.Single(Problems(Standstill.Leaving)), StringComparison.Ordinal);
        Assert.Empty(Problems(Standstill.Paused));
    }

    [Fact]
    public void A_guest_is_not_migrated_while_a_third_node_runs_it()
    {
        Migrate(to: 3);
        _cluster.RunByHand(1, node: 2);

        Assert.Equal("it also runs on pve2", Assert.IsType<AbortMigration>(MigrationSteps.Decide(_cluster.State, _cluster[1], _cluster.Seen())).Reason);
        Assert.IsType<AbortMigration>(MigrationSteps.Decide(_cluster.State, _cluster[1], Changed(2, guest => guest with { Standstill = Standstill.Paused })));
    }

    [Fact]
    public void A_copy_on_the_destination_is_an_incident_before_it_is_stopped()
    {
        Migrate(to: 2);
        _cluster.RunByHand(1, node: 2);
        var seen = Changed(2, guest => guest with { Token = _cluster[1].Token });

        _cluster.Give(Assert.IsType<RecordIncident>(MigrationSteps.Decide(_cluster.State, _cluster[1], seen)));

        Assert.IsType<AbortMigration>(MigrationSteps.Decide(_cluster.State, _cluster[1], seen));
    }

    private void Migrate(int to)
    {
        _cluster.Change(state => state.Nodes.Values.Aggregate(state, (next, node) => next.With(node with { MigratesLive = true })));
        _cluster.Give(new MoveResource(Cluster.Vm(1), Cluster.Node(to), MoveKind.Migrate, "an operator wants it"));
    }

    private Observations Changed(int node, Func<GuestReport, GuestReport> change)
    {
        var seen = _cluster.Seen();
        var report = seen.Reports[Cluster.Node(node)];
        return seen with { Reports = seen.Reports.SetItem(Cluster.Node(node), report with { Guests = report.Guests.SetItem(Cluster.Vm(1), change(report.Guests[Cluster.Vm(1)])) }) };
    }
}
