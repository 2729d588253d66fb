using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Node;

public sealed class PlatformChangeTests
{
    private static readonly NodeName _home = Cluster.Node(1);
    private static readonly NodeName _other = Cluster.Node(2);
    private static readonly PlatformStatus _here = new(true, IsHere: true, false, false);

    private static readonly ResourceRecord _stopped = new(
        Cluster.Definition(1) with { Driver = new(DriverDefinition.Proxmox) { Source = _home } },
        RequestedState.Stopped, ActualState.Stopped)
    {
        LastNode = _home,
    };

    [Theory]
    [InlineData(Standstill.PlatformTask, GuestState.Incoming)]
    [InlineData(Standstill.Unsaid, GuestState.Stopped)]
    internal void A_new_daemon_kills_the_paused_process_of_a_stopped_guest_unless_a_backup_needs_it(
        Standstill why, GuestState expected)
    {
        var cluster = new Cluster(3).Add(1, requested: RequestedState.Stopped, on: 2).Run();
        var paused = new RunningGuest("vm-1", Guid.Empty, 7, RunState.Prelaunch) { Standstill = why };
        var daemon = new LocalManager(cluster.State.Nodes[_other].Session!.Value).Begin([new Survivor(paused)]).Next;
        cluster.AwaitByHand(1, node: 2, daemon.Guests[Cluster.Vm(1)].Standstill);

        cluster.RestartDaemon(2);
        cluster.Run();

        Assert.Equal(expected, cluster.Seen().Reports[_other].Of(Cluster.Vm(1))!.State);
        Assert.Equal(ActualState.Stopped, cluster[1].Actual);
        cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Started));
        Assert.Equal(expected == GuestState.Stopped, cluster.Run().Where(1) is not null);
    }

    [Theory]
    [InlineData(DriverDefinition.Proxmox, true, 0)]
    [InlineData(DriverDefinition.Proxmox, false, 1)]
    [InlineData("libvirt", true, 1)]
    public void No_node_searches_for_a_guest_that_was_handed_back_to_Proxmox(string driver, bool isRemoved, int count)
    {
        var cluster = new Cluster(3);
        var seen = cluster.Seen();
        var report = seen.Reports[_home] with { HidesStrangers = true };
        var guest = _stopped with
        {
            Definition = _stopped.Definition with { Driver = new(driver) { Source = _home } },
            Removed = isRemoved,
            MayRun = [report.Session.Boot],
            Unheard = [report.Session.Boot],
        };
        seen = seen with { Reports = seen.Reports.SetItem(_home, report) };

        Assert.Equal(count, GuestSearch.Open(cluster.State.With(guest), seen).Count);
    }

    [Fact]
    public void An_offline_migration_is_followed_and_a_relocation_is_carried_out()
    {
        Assert.Equal(_other, Assert.IsType<MoveResource>(PlatformChanges.Follow(_stopped, _other, _here)).Target);
        Assert.False(PlatformChanges.IsAwaited(_stopped, _home));

        var relocated = _stopped with { LastNode = _other };
        Assert.Null(PlatformChanges.Follow(relocated, _home, _here));
        Assert.True(PlatformChanges.IsAwaited(relocated, _other));
    }

    [Fact]
    public void Starts_deletions_and_another_manager_are_followed()
    {
        RequestedState? After(PlatformStatus status) =>
            (PlatformChanges.Follow(_stopped, _home, status) as SetRequested)?.Requested;

        Assert.Null(PlatformChanges.Follow(_stopped, _home, _here));
        Assert.Equal(RequestedState.Started, After(_here with { IsNewlyStarted = true }));
        Assert.Equal(RequestedState.Ignored, After(_here with { HasOtherManager = true }));
        Assert.IsType<RemoveResource>(PlatformChanges.Follow(_stopped, _home, new(false, false, false, false)));
    }

    [Theory]
    [InlineData("Member", "a local disk", false)]
    [InlineData("Off", null, false)]
    [InlineData("Off", "a local disk", true)]
    [InlineData("Unproven", "a local disk", true)]
    public void Other_nodes_review_a_bound_guest_once_its_node_is_gone(string home, string? bound, bool isReviewed)
    {
        var driver = _stopped.Definition.Driver! with { BoundBecause = bound };
        var guest = _stopped with { Definition = _stopped.Definition with { Driver = driver } };
        var hosts = new Dictionary<NodeName, HostState> { [_home] = Enum.Parse<HostState>(home) };

        Assert.Equal(isReviewed, DefinitionDuties.NeedsReview(guest, hosts));
    }

    [Fact]
    public void The_status_gives_the_age_of_each_replica()
    {
        var seen = new Cluster(3).Run().Seen();
        var report = seen.Reports[_other];
        report = report with { Replicas = report.Replicas.Add(_stopped.Id, seen.Clock.AddSeconds(-400)) };

        var text = ReplicaLag.Describe(_stopped, seen with { Reports = seen.Reports.SetItem(_other, report) });

        Assert.Equal("a failover loses the writes of up to 7 min on pve2", text);
    }
}
