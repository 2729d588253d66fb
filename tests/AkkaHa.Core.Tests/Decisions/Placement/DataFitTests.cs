using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>Fingerprints of disks. The marks on storages are tested in the simulation.</summary>
public sealed class DataFitTests
{
    private readonly Cluster _cluster = new(3);

    private IEnumerable<string> NamedNodes =>
        DataProblems.Of(_cluster.State, _cluster.Seen()).Select(problem => $"{problem.Node}");

    [Theory]
    [InlineData(nameof(FingerprintKind.BackingFile))]
    [InlineData(nameof(FingerprintKind.ReadOnlyDisk))]
    [InlineData(nameof(FingerprintKind.Device))]
    [InlineData(nameof(FingerprintKind.Place))]
    public void A_node_with_other_data_is_named_and_gets_no_guest_from_a_dead_owner(string kind)
    {
        Start(Enum.Parse<FingerprintKind>(kind), "a", "b", "a");
        Assert.Equal(["pve2"], NamedNodes);

        FailOwner();

        Assert.Equal("pve3", _cluster.Where(1));
    }

    [Theory]
    [InlineData("b")]
    [InlineData(null)]
    public void A_recovery_waits_for_a_node_that_has_found_the_same_data(string? atFirst)
    {
        Start(FingerprintKind.BackingFile, "a", atFirst, atFirst);

        FailOwner();
        Assert.Null(_cluster.Where(1));

        See(FingerprintKind.BackingFile, "a", atFirst, "a");
        Assert.Equal("pve3", _cluster.Where(1));
    }

    [Fact]
    public void A_backing_file_that_changes_on_the_owner_counts_only_once_no_node_has_the_old_one()
    {
        Start(FingerprintKind.BackingFile, "a", "a", "a");

        See(FingerprintKind.BackingFile, "b", "b", "a");
        Assert.Equal(["pve1", "pve2"], NamedNodes);

        See(FingerprintKind.BackingFile, "b", "b", "b");
        Assert.Empty(NamedNodes);
    }

    [Fact]
    public void A_new_read_only_disk_on_the_owner_counts_at_once()
    {
        Start(FingerprintKind.ReadOnlyDisk, "a", "a", "a");

        See(FingerprintKind.ReadOnlyDisk, "b", "a", "a");

        Assert.Equal(["pve2", "pve3"], NamedNodes);
    }

    [Fact]
    public void A_volume_group_that_has_grown_is_the_same()
    {
        Start(FingerprintKind.Device, "naa.1 naa.2", "naa.1", "naa.3");

        Assert.Equal(["pve3"], NamedNodes);
    }

    [Fact]
    public void A_mount_that_hides_a_shared_disk_on_one_node_keeps_the_guest_away()
    {
        Start(FingerprintKind.Diverted, null, "old-nas:/vm", null);

        FailOwner();

        Assert.Equal("pve3", _cluster.Where(1));
    }

    [Fact]
    public void Ignoring_a_running_guest_does_not_forget_its_data()
    {
        Start(FingerprintKind.BackingFile, "a", "b", "a");

        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Ignored));

        Assert.Equal("a", Assert.Single(_cluster[1].Data.Disks.All).Value);
    }

    [Fact]
    public void A_guest_with_a_hardware_record_avoids_a_node_whose_check_has_failed()
    {
        _cluster.Amend = report => report.Session.Node == Cluster.Node(3)
            ? report
            : report with { CannotRun = report.CannotRun.Add(Cluster.Vm(1), "a damaged owner record") };
        _cluster.Add(1, on: 1).Run();
        Assert.Equal("pve1", _cluster.Where(1));

        FailOwner();

        Assert.Equal("pve3", _cluster.Where(1));
    }

    private void Start(FingerprintKind kind, params string?[] values)
    {
        _cluster.Add(1, on: 1).Run();
        See(kind, values);
    }

    private void See(FingerprintKind kind, params string?[] values)
    {
        _cluster.Amend = report => values[report.Session.Node.Value[^1] - '1'] is { } value
            ? report with { Disks = report.Disks.Add(Cluster.Vm(1), new GuestDisks([new("/base", kind, value)])) }
            : report;
        _cluster.Run();
    }

    private void FailOwner()
    {
        _cluster.Kill(1);
        _cluster.Run();
    }
}
