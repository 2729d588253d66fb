using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

/// <summary>vm:1 runs on pve1 with a file that its path no longer names.</summary>
public sealed class ReplacedDiskTests
{
    private readonly Cluster _cluster = new(3, memoryMib: 100);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_drain_leaves_it_until_its_file_is_back(bool migratesLive)
    {
        _cluster.MigratesLive = migratesLive;
        Start(Cluster.Definition(1));

        _cluster.Give(new SetMaintenance(Cluster.Node(1), true));
        Assert.Equal("pve1", _cluster.Run().Where(1));
        Assert.Single(_cluster.Starts);

        _cluster.Amend = report => report;
        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_rule_does_not_move_it()
    {
        var group = Cluster.Group("only", (2, 1)) with { Restricted = true };
        Start(Cluster.Definition(1));

        _cluster.Give(new PutGroup(group));
        _cluster.Give(new SetResource(Cluster.Definition(1) with { Group = group.Name }));

        Assert.Equal("pve1", _cluster.Run().Where(1));
    }

    [Theory]
    [InlineData(MoveKind.Migrate)]
    [InlineData(MoveKind.Relocate)]
    internal void An_operator_can_stop_it_but_not_move_it(MoveKind kind)
    {
        _cluster.MigratesLive = true;
        Start(Cluster.Definition(1));
        var move = new MoveResource(Cluster.Vm(1), Cluster.Node(2), kind, "a test") { IsForced = true };

        Assert.Contains("deleted or replaced", _cluster.Refusal(move), StringComparison.Ordinal);
        Assert.Empty(_cluster.VerdictProblems());

        _cluster.Submit(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        Assert.Equal(ActualState.Stopped, _cluster.Run()[1].Actual);
    }

    [Fact]
    public void It_does_not_yield_its_room()
    {
        Start(Cluster.Definition(1) with { IsExpendable = true });
        _cluster.Add(2, on: 2).Add(3, on: 3).Run();

        _cluster.Kill(3);

        Assert.Equal("pve1", _cluster.Run().Where(1));
    }

    [Fact]
    public void Neither_a_health_check_nor_a_lost_storage_kills_it()
    {
        Start(Cluster.Definition(1) with { OnStorageFailure = StorageFailurePolicy.Stop });
        var checks = HealthDuties.Of(_cluster.State)[Cluster.Node(1)].Add(Cluster.Vm(1), null!);
        Assert.Empty(HealthDuties.WithStorage(checks, _cluster.State, _cluster.Seen().Reports[Cluster.Node(1)]));

        _cluster.See(1, "nfs", new StorageSight(IsUp: false, HasFailed: true));
        Assert.Empty(StorageFailures.Decide(_cluster.State, _cluster.Seen(), _cluster.Settings));
    }

    [Fact]
    public void It_fails_over_once_its_node_is_dead()
    {
        Start(Cluster.Definition(1));

        _cluster.Kill(1);

        Assert.Equal("pve2", _cluster.Run().Where(1));
    }

    private void Start(ResourceDefinition guest)
    {
        _cluster.Add(1, guest, on: 1).Run();
        _cluster.Amend = report => report.Session.Node == Cluster.Node(1)
            ? report with { Problems = [new(ProblemKinds.DiskReplaced, "vm:1", "It is replaced.")] }
            : report;
    }
}
