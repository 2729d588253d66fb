using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Starts;

/// <summary>vm:1 runs on pve1, and is given the disk of vm:2, which runs on pve2.</summary>
public sealed class BorrowedDiskTests
{
    private static readonly DiskDefinition _lent = Cluster.Definition(2).Disks[0];
    private Cluster _cluster = NewCluster("libvirt");

    [Fact]
    public void A_definition_with_a_borrowed_disk_is_recorded_and_so_is_the_snapshot_after_it()
    {
        Request(2, RequestedState.Stopped);
        Borrow();

        Update(_cluster[1].Definition with { Disks = [new("nfs", "/overlay"), _lent] });

        Assert.Equal(["/overlay", "/2"], _cluster[1].Definition.Disks.Select(disk => disk.Path));
        Assert.Equal([Cluster.Vm(1)], _cluster[2].Borrowers);
        _cluster.Kill(1);
        Assert.NotNull(_cluster.Run().Where(1));
    }

    [Theory]
    [InlineData("libvirt", 1)]
    [InlineData("libvirt", 2)]
    [InlineData(DriverDefinition.Proxmox, 1)]
    [InlineData(DriverDefinition.Proxmox, 2)]
    public void Neither_guest_starts_while_the_other_runs_with_the_disk(string driver, int stopped)
    {
        _cluster = NewCluster(driver);
        Request(stopped, RequestedState.Stopped);
        Borrow();

        Assert.Contains("its disk /2 is also attached", Permit(PermitFor(stopped)).Refusal, StringComparison.Ordinal);
        Request(stopped, RequestedState.Started);
        Assert.Equal(BlockerKind.BorrowedDisk, _cluster.Blocker(stopped)?.Kind);

        Update(_cluster[1].Definition with { Disks = Cluster.Definition(1).Disks });
        Assert.NotNull(_cluster.Run().Where(stopped));
    }

    [Fact]
    public void Of_two_guests_that_wait_for_one_disk_the_one_that_went_down_with_it_starts()
    {
        Request(1, RequestedState.Stopped);
        Borrow();
        Request(1, RequestedState.Started);

        _cluster.Kill(2);

        Assert.NotNull(_cluster.Run().Where(2));
        Assert.Null(_cluster.Where(1));
    }

    [Fact]
    public void A_disk_for_the_next_start_costs_only_the_borrower_its_failover()
    {
        Borrow(isPending: true);
        var problem = Assert.Single(
            ClusterProblems.Of(_cluster.State, _cluster.Seen(), _cluster.Manager),
            each => each.Kind == ProblemKinds.NoFailover);
        Assert.Equal("vm:1", problem.Subject);

        _cluster.Kill(2);

        Assert.NotNull(_cluster.Run().Where(2));
    }

    [Theory]
    [InlineData(RequestedState.Started, false)]
    [InlineData(RequestedState.Stopped, true)]
    internal void A_permit_counts_the_disks_that_are_not_replicated_yet(RequestedState lender, bool isPermitted)
    {
        Request(1, RequestedState.Stopped);
        Request(2, lender);

        Assert.Equal(isPermitted, Permit(PermitFor(1) with { UnlistedDisks = [_lent.Path] }).Refusal is null);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("the QEMU process 7", false)]
    public void A_permit_waits_for_the_other_members_to_search_for_writers(string? writer, bool isPermitted)
    {
        Request(2, RequestedState.Stopped);
        var request = PermitFor(2) with { Waited = TimeSpan.Zero };
        _cluster.Amend = report => report with { HidesStrangers = true };
        var searches = Permit(request).Searches;
        Assert.Equal([Cluster.Node(1), Cluster.Node(3)], searches.Select(search => search.Session.Node));
        Assert.Null(Permit(request with { Waited = PermitSearches.Timeout }).Refusal);

        var answer = new GuestReport(Cluster.Vm(2), Guid.Empty, GuestState.Stopped, Token.None)
        {
            SearchRound = searches[0].Round,
            DiskWriter = writer,
        };
        _cluster.Amend = report =>
            report with { HidesStrangers = true, Guests = report.Guests.SetItem(answer.Id, answer) };

        Assert.Equal(isPermitted, Permit(request).Refusal is null);
    }

    private static Cluster NewCluster(string driver)
    {
        var cluster = new Cluster(3, hasManualTools: false);
        cluster.Give(new RaiseFeatureLevel(FeatureLevel.Current));
        foreach (var vm in new[] { 1, 2 })
            cluster.Add(vm, Cluster.Definition(vm) with { Driver = new(driver) { Source = Cluster.Node(vm) } }, on: vm);
        return cluster.Run();
    }

    private void Request(int vm, RequestedState requested)
    {
        _cluster.Submit(new SetRequested(Cluster.Vm(vm), requested));
        _cluster.Run();
    }

    private void Borrow(bool isPending = false)
    {
        var guest = _cluster[1].Definition;
        var driver = guest.Driver! with { PendingDisks = isPending ? _lent.Path : "" };
        Update(guest with { Disks = guest.Disks.Add(_lent), Driver = driver });
    }

    private void Update(ResourceDefinition read) =>
        _cluster.Submit(Core.Node.DefinitionDuties.Update(_cluster[1], read)!);

    private PermitRequest PermitFor(int vm) =>
        new(_cluster.State.Nodes[Cluster.Node(vm)].Admitted!.Value, Cluster.Vm(vm), IsMigration: false);

    private PermitDecision Permit(PermitRequest request) =>
        StartPermits.Decide(_cluster.State, _cluster.State, request, _cluster.Seen(), _cluster.Settings);
}
