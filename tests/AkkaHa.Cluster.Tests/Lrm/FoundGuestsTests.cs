using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Cluster.Tests.Lrm;

/// <summary>How disks are assigned to storages, whatever the source of their names.</summary>
public sealed class FoundGuestsTests
{
    private static readonly StorageDefinition[] _storages =
    [
        StorageDefinition.Create("nfs", StorageType.Nfs, "/mnt/vm"), StorageDefinition.Create("fast", StorageType.Nfs, "/mnt/vm/fast/"), StorageDefinition.Create("own", StorageType.Local, "/srv"),
    ];

    [Theory]
    [InlineData("/mnt/vm/1.raw", "nfs")]
    [InlineData("/mnt/vm/fast/1.raw", "fast")]
    public void A_guest_on_shared_storage_can_be_taken_over(string path, string storage)
    {
        var judged = FoundGuests.Assess(Found(path), _storages);

        Assert.Equal((storage, null), (Assert.Single(judged.Definition.Disks).Storage, judged.Obstacle));
    }

    [Theory]
    [InlineData("/srv/1.raw", "is on storage own, which is not shared")]
    [InlineData("/mnt/vm2/1.raw", "is not on a storage configured on this node (nfs, fast, own)")]
    public void A_guest_whose_disk_no_other_node_reaches_cannot_be_taken_over(string path, string reason) =>
        Assert.Contains(reason, FoundGuests.Assess(Found(path), _storages).Obstacle, StringComparison.Ordinal);

    [Fact]
    public void Without_storages_a_guest_is_not_taken_over_and_one_that_is_managed_is_bound_with_its_disks()
    {
        var found = Found("/mnt/vm/1.raw");
        var followed = FoundGuests.OnSharedStorages(found.Definition with { Driver = new("libvirt") }, []);

        Assert.Contains("akkaha config edit", FoundGuests.Assess(found, []).Obstacle, StringComparison.Ordinal);
        Assert.NotNull(followed.Driver!.BoundBecause);
        Assert.Single(followed.Disks);
    }

    [Fact]
    public void A_partly_known_guest_is_listed_with_the_command_that_adds_it() => Assert.Contains(
        "akkaha add vm:100 --disk nfs:/mnt/vm/1.raw --memory-mib 64 --cpus 1", FoundGuests.Assess(Found("/mnt/vm/1.raw") with { IsPartial = true, HasId = true }, _storages).Obstacle, StringComparison.Ordinal);

    [Theory]
    [InlineData("nfs", "vm-100.raw", "/mnt/vm/vm-100.raw")]
    [InlineData("nfs", "100/a.raw", "/mnt/vm/100/a.raw")]
    [InlineData("nfs", "/else/a.raw", "/else/a.raw")]
    [InlineData("nfs", "nbd:store:10809", "nbd:store:10809")]
    [InlineData("elsewhere", "a.raw", "a.raw")]
    public void A_relative_disk_path_is_resolved_in_its_storage(string storage, string named, string path)
    {
        var given = new AddResource(TestNode.Vm(100) with { Disks = [new DiskDefinition(storage, named)] }, RequestedState.Started);

        var whole = Assert.IsType<AddResource>(DiskPaths.Complete(given, _storages));

        Assert.Equal(path, Assert.Single(whole.Definition.Disks).Path);
    }

    private static FoundGuest Found(string path) => new("web01", TestNode.Vm(100) with { Disks = [new DiskDefinition("", path)] });
}
