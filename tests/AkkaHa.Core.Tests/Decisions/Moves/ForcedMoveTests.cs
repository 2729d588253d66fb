using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Moves;

public class ForcedMoveTests
{
    private readonly Cluster _cluster = new(3, memoryMib: 100) { MigratesLive = true };

    public ForcedMoveTests()
    {
        // A node's capabilities are known from its next admission.
        foreach (var node in _cluster.State.Nodes.Values)
            Give(node with { MigratesLive = true });
        _cluster.Add(100, on: 1).Add(101, on: 2).Run();
    }

    [Fact]
    public void A_live_migration_to_a_node_without_configured_room_requires_force()
    {
        Assert.Contains("MiB of memory free and 64 MiB are needed. Use --force to move it anyway", Refusal(2), StringComparison.Ordinal);
        Assert.Null(Refusal(2, force: true));
        Assert.Contains("only for a live migration", Refusal(2, force: true, MoveKind.Relocate), StringComparison.Ordinal);
    }

    [Fact]
    public void A_live_migration_to_a_quarantined_node_needs_no_force()
    {
        Give(_cluster.State.Nodes[Cluster.Node(3)] with { IsQuarantined = true });

        Assert.Null(Refusal(3));
    }

    [Fact]
    public void Force_breaks_no_rule()
    {
        _cluster.Give(new PutAffinity(Cluster.Rule("apart", AffinityKind.Apart, strict: true, 100, 101)));

        Assert.Contains("--force overrides only", Refusal(2, force: true), StringComparison.Ordinal);
        Assert.DoesNotContain("--force", Refusal(2), StringComparison.Ordinal);
    }

    [Fact]
    public void A_guest_that_cannot_migrate_live_is_refused_with_the_relocate_command()
    {
        Give(_cluster.State.Nodes[Cluster.Node(3)] with { MigratesLive = false });
        var move = new MoveResource(Cluster.Vm(100), Cluster.Node(3), MoveKind.Migrate, "for the test");

        Assert.Contains("'akkaha relocate vm:100 pve3'", MoveChecks.Refusal(_cluster.State, move with { IsLiveOnly = true }, _cluster.Seen(), _cluster.Settings), StringComparison.Ordinal);
        Assert.Null(MoveChecks.Refusal(_cluster.State, move, _cluster.Seen(), _cluster.Settings));
    }

    [Fact]
    public void A_guest_with_node_local_state_cannot_migrate_live()
    {
        var disk = new DiskDefinition("nfs", "/102") { Options = "snapshot=on" };
        _cluster.Add(102, Cluster.Definition(102, memoryMib: 10) with { Disks = [disk] }, on: 1).Run();
        var move = new MoveResource(Cluster.Vm(102), Cluster.Node(3), MoveKind.Migrate, "for the test") { IsLiveOnly = true };

        Assert.Contains("snapshot=on exist only on pve1. Run 'akkaha relocate vm:102 pve3'", MoveChecks.Refusal(_cluster.State, move, _cluster.Seen(), _cluster.Settings), StringComparison.Ordinal);
    }

    private string? Refusal(int node, bool force = false, MoveKind kind = MoveKind.Migrate) => MoveChecks.Refusal(
        _cluster.State, new MoveResource(Cluster.Vm(100), Cluster.Node(node), kind, "for the test") { IsForced = force }, _cluster.Seen(), _cluster.Settings);

    private void Give(NodeRecord node) => _cluster.Change(state => state.With(node));
}
