using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Storages;

/// <summary>A disk belongs to at most one guest.</summary>
public sealed class DiskRefusalTests
{
    private readonly Cluster _cluster = new(2);

    [Fact]
    public void A_disk_belongs_to_one_resource_however_its_path_is_spelled()
    {
        _cluster.Add(1, on: 1).Run();

        Assert.Contains("the disk //./1 on the storage nfs, which is /1, belongs to vm:1", Refusal(2, "//./1"), StringComparison.Ordinal);
        Assert.Contains("the disk /2 on storage nfs is listed twice", Refusal(2, "/2", "/2"), StringComparison.Ordinal);
        Assert.Contains("belongs to vm:1", Refusal(2, new DiskDefinition("rbd", "/x/../1")), StringComparison.Ordinal);
        Assert.Null(Refusal(2, new DiskDefinition("rbd", "pool/1")));
        Assert.Null(_cluster.Refusal(new SetResource(Cluster.Definition(1))));
    }

    [Fact]
    public void An_export_is_refused_if_its_name_resolves_to_the_socket_of_another_guest()
    {
        _cluster.Add(1, On(1, "nbd+unix:///db?socket=/run/s")).Run();
        var linked = On(2, "nbd+unix:///db?socket=/var/run/s");
        var seen = DiskRefusals.ToInspect(_cluster.State, linked).ToImmutableDictionary(use => use.Identity.Place!, _ => ImmutableArray.Create(DiskNames.NbdSocket("/run/s", "db")));

        Assert.Contains("belongs to vm:1", DiskRefusals.Of(_cluster.State, linked, new DiskSights(seen)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/dev/vg/lv")]
    [InlineData("/dev/mapper/vg-lv")]
    [InlineData("/dev/disk/by-id/wwn-0x5000c500a1b2c3d4")]
    [InlineData("nbd+unix:///db?socket=/run/s")]
    public void A_disk_that_resolves_to_its_own_name_is_not_a_duplicate(string name)
    {
        var guest = On(2, name);
        var seen = DiskUse.Of(guest).ToImmutableDictionary(use => use.Identity.Place!, use => ImmutableArray.Create(new DiskIdentity("device 253:0", []), use.Identity));

        Assert.Null(DiskRefusals.Of(_cluster.State, guest, new DiskSights(seen)));
    }

    [Fact]
    public void Server_names_are_resolved_if_nothing_else_distinguishes_two_disks()
    {
        _cluster.Add(1, On(1, "nbd://nas/db")).Run();
        var sameExport = On(2, "nbd://store/db");
        var looked = DiskRefusals.ToInspect(_cluster.State, sameExport);
        DiskSights Seen(Func<DiskUse, string> address) => new(looked.ToImmutableDictionary(use => use.Identity.Place!, use => ImmutableArray.Create(new DiskIdentity(address(use), []))));

        Assert.Contains("which is nbd://nas/db, belongs to vm:1", DiskRefusals.Of(_cluster.State, sameExport, Seen(_ => "one address")), StringComparison.Ordinal);
        Assert.Null(DiskRefusals.Of(_cluster.State, sameExport, Seen(use => use.Disk.Path)));
        Assert.Empty(DiskRefusals.ToInspect(_cluster.State, On(2, "nbd://store/web")));
    }

    [Fact]
    public void Disks_in_extra_arguments_count_as_written_by_the_guest()
    {
        var definition = Cluster.Definition(1) with { Hardware = GuestHardware.None with { ExtraArguments = ["-drive", "file=/extra.raw,format=raw"] } };

        Assert.Equal(["/1", "/extra.raw"], DiskUse.Written(definition).Select(disk => disk.Path));
    }

    [Fact]
    public void A_guest_missing_from_the_log_keeps_its_disk_while_a_node_reports_it_alive()
    {
        bool MayHold() => DiskRefusals.MayHold(_cluster.State, _cluster.Seen(), Cluster.Vm(1), _cluster.State.Nodes[Cluster.Node(1)].Admitted!.Value, "/1");

        _cluster.RunByHand(1, node: 1);
        Assert.True(MayHold());
        _cluster.Die(1, node: 1);
        Assert.False(MayHold());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_ignored_guest_that_was_started_by_hand_keeps_the_disk_that_it_runs_with(bool isRemoved)
    {
        _cluster.Add(1, requested: RequestedState.Ignored).Run();
        _cluster.RunByHand(1, node: 2);
        Core.Log.LogCommand given = isRemoved ? new RemoveResource(Cluster.Vm(1)) : new SetResource(Cluster.Definition(1) with { Disks = [new DiskDefinition("nfs", "/new")] });

        foreach (var command in Submissions.Decide(_cluster.State, given, _cluster.Seen(), _cluster.Manager).Commands)
            _cluster.Give(command);

        Assert.Contains("may still run", Refusal(2, "/1"), StringComparison.Ordinal);
    }

    [Fact]
    public void An_inspection_is_repeated_if_another_guest_has_got_a_disk_meanwhile()
    {
        ResourceDefinition[] added = [On(2, "/2"), On(3, "/3")];
        var inspected = DiskRefusals.ToInspect(_cluster.State, added).ToList();
        _cluster.Add(2, added[0]).Run();
        Assert.False(DiskRefusals.MissesDisks(_cluster.State, added, inspected));

        _cluster.Add(4, On(4, "/4")).Run();

        Assert.True(DiskRefusals.MissesDisks(_cluster.State, added, inspected));
    }

    [Fact]
    public void The_CRMs_node_inspects_disks_unless_only_another_node_reaches_their_storage()
    {
        NodeName Looker() =>
            DiskRefusals.Inspector(_cluster.State, Cluster.Definition(1), _cluster.Seen(), Cluster.Node(2));

        _cluster.Storages(1, ("nfs", true));
        _cluster.Storages(2, ("nfs", true));
        Assert.Equal(Cluster.Node(2), Looker());
        _cluster.Storages(2, ("nfs", false));
        Assert.Equal(Cluster.Node(1), Looker());
        _cluster.Storages(1, ("nfs", false));
        Assert.Equal(Cluster.Node(2), Looker());
    }

    [Fact]
    public void An_unidentifiable_disk_is_refused()
    {
        Assert.Contains("cannot identify the disk json:{'driver':'nbd'};", Refusal(2, "json:{'driver':'nbd'}"), StringComparison.Ordinal);
        Assert.Contains("cannot identify", Refusal(2, """json:{"driver":"raw"}"""), StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_resource_keeps_its_disks_while_a_copy_may_be_alive()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.Give(new RemoveResource(Cluster.Vm(1)));

        Assert.Contains("belongs to vm:1, which was removed and may still run", Refusal(2, "/1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RequestedState.Started)]
    [InlineData(RequestedState.Ignored)]
    internal void A_guest_that_runs_keeps_its_disk_when_its_resource_is_given_another(RequestedState requested)
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.Give(new SetResource(On(1, "/new")) { Requested = requested });
        _cluster.Run();

        Assert.Contains("belongs to vm:1, which may still run with it", Refusal(2, "/1"), StringComparison.Ordinal);
        Assert.Contains("belongs to vm:1", Refusal(2, "/new"), StringComparison.Ordinal);

        _cluster.Give(new RemoveResource(Cluster.Vm(1)));
        Assert.Contains("belongs to vm:1, which was removed and may still run", Refusal(2, "/1"), StringComparison.Ordinal);
        // Its disk may have been moved there while it ran.
        Assert.Contains("belongs to vm:1, which was removed and may still run", Refusal(2, "/new"), StringComparison.Ordinal);

        _cluster.Give(new AddResource(On(1, "/other"), RequestedState.Started));
        Assert.Contains("belongs to vm:1, which may still run with it", Refusal(2, "/1"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_is_free_again_when_the_guest_that_was_started_with_it_has_ended()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.Give(new SetResource(On(1, "/new")));
        _cluster.Give(new SetRequested(Cluster.Vm(1), RequestedState.Stopped));
        _cluster.Run();

        Assert.Null(Refusal(2, "/1"));
        Assert.Null(_cluster[1].StartedAs);
    }

    [Fact]
    public void A_disk_that_was_set_by_mistake_and_never_started_with_is_free_at_once()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.Give(new SetResource(On(1, "/mistake")));
        _cluster.Give(new SetResource(On(1, "/1")));

        Assert.Null(Refusal(2, "/mistake"));
        Assert.Null(_cluster[1].StartedAs);
    }

    [Fact]
    public void A_moved_guest_keeps_its_current_disks_and_gets_the_new_ones_at_its_next_start()
    {
        _cluster.MigratesLive = true;
        foreach (var node in _cluster.State.Nodes.Values)
            _cluster.Change(state => state.With(node with { MigratesLive = true }));
        _cluster.Add(1, on: 1).Run();
        _cluster.Give(new SetResource(On(1, "/new")));
        _cluster.Give(new MoveResource(Cluster.Vm(1), Cluster.Node(2), MoveKind.Migrate, "a test"));
        var receive = Assert.Single(Orders.Outstanding(_cluster.State, _cluster.Seen()).OfType<Order.Receive>());
        Assert.Equal("/1", Assert.Single(receive.Definition.Disks).Path);

        _cluster.Kill(1);
        _cluster.Kill(2);
        _cluster.PowerOn(Cluster.Node(1));
        _cluster.PowerOn(Cluster.Node(2));
        _cluster.Run();
        Assert.Equal("/new", Assert.Single(_cluster[1].Running.Disks).Path);
    }

    [Fact]
    public void The_id_of_a_removed_guest_that_still_runs_is_not_reused()
    {
        _cluster.Add(1, on: 1).Run();
        _cluster.Give(new RemoveResource(Cluster.Vm(1)));

        Assert.Contains("may still run on pve1", Refusal(1, "/other"), StringComparison.Ordinal);
        Assert.Null(Refusal(1, "/1"));
    }

    private string? Refusal(int vm, params string[] paths) => Refusal(vm, [.. paths.Select(path => new DiskDefinition("nfs", path))]);

    private string? Refusal(int vm, params DiskDefinition[] disks) =>
        _cluster.Refusal(new AddResource(Cluster.Definition(vm) with { Disks = [.. disks] }, RequestedState.Disabled));

    private static ResourceDefinition On(int vm, string path) => Cluster.Definition(vm) with { Disks = [new DiskDefinition("nfs", path)] };
}
