using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Tests.Decisions.Placement;

/// <summary>Guests with a disk that only one host may use.</summary>
public sealed class BoundDiskTests
{
    private const string Reason = "Its disk /1 is not on a shared storage.";

    private readonly Cluster _cluster = new(3) { MigratesLive = true };

    [Theory]
    [InlineData(1)]
    [InlineData(2, 3)]
    public void The_guest_is_reported_and_waits_for_its_node_whoever_has_found_the_disk(params int[] finders)
    {
        _cluster.Add(1, on: 1).Run();
        FoundBy(finders);
        var problem = DriverFit.WithoutFailover(_cluster.State, _cluster.Seen())[Cluster.Vm(1)];
        Assert.Contains(Reason, problem, StringComparison.Ordinal);
        Assert.Contains("is bound to pve1", _cluster.Refusal(Move with { IsForced = true }), StringComparison.Ordinal);

        _cluster.Kill(1);
        Assert.Null(_cluster.Run().Where(1));

        _cluster.PowerOn(Cluster.Node(1));
        Assert.Equal("pve1", _cluster.Run().Where(1));
    }

    [Fact]
    public void A_running_guest_is_not_touched_and_is_free_again_once_its_storage_is_configured()
    {
        _cluster.Add(1, on: 1).Run();
        FoundBy(1, 2, 3);
        FoundBy();

        Assert.Single(_cluster.Starts);
        Assert.Empty(DriverFit.WithoutFailover(_cluster.State, _cluster.Seen()));
        Assert.Null(_cluster.Refusal(Move));
    }

    [Fact]
    public void A_new_disk_is_refused_but_a_guest_that_has_one_can_still_be_changed()
    {
        var guest = Cluster.Definition(1);
        Assert.Contains(Reason, Refusal(new AddResource(guest, RequestedState.Started)), StringComparison.Ordinal);

        _cluster.Add(1, on: 1).Run();
        Assert.Null(Refusal(new SetResource(guest with { Disks = guest.Disks.Add(new("nfs", "/shared")) })));
        var moved = guest with { Disks = [new("nfs", "/2")] };
        Assert.Contains(Reason, Refusal(new SetResource(moved)), StringComparison.Ordinal);
    }

    private static MoveResource Move => new(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "a test");

    private string? Refusal(LogCommand command)
    {
        var bindings = ImmutableDictionary<string, string>.Empty.Add("/1", Reason).Add("/2", Reason);
        var seen = _cluster.Seen() with { Disks = DiskSights.None with { Bindings = bindings } };
        return Submissions.Refusal(_cluster.State, command, seen, _cluster.Manager);
    }

    private void FoundBy(params int[] nodes)
    {
        GuestDisks On(NodeName node) =>
            GuestDisks.None with { BoundBecause = nodes.Select(Cluster.Node).Contains(node) ? Reason : null };
        _cluster.Amend = report => report with { Disks = report.Disks.Add(Cluster.Vm(1), On(report.Session.Node)) };
        _cluster.Run();
    }
}
