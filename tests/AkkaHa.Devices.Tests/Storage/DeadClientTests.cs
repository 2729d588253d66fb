using AkkaHa.Devices.Storage;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Storage;

/// <summary>What a node may leave on a share. <c>tests/Benchmarks/nfs</c> shows it on a real server.</summary>
public sealed class DeadClientTests : IDisposable
{
    private readonly TempFolder _folder = new();

    private FileRecordStore Store => new(new StorageDefinition("share", StorageType.Dir, _folder.Path, true));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("/my vms/a.raw", "nfs4 rw,vers=4.2,local_lock=none", false, false)]
    [InlineData("/my vms/a.raw", "nfs rw,vers=3,local_lock=flock", false, false)]
    [InlineData("/my vms/a.raw", "nfs rw,vers=3,nolock,local_lock=all", false, true)]
    [InlineData("/my vms/a.raw", "nfs4 rw,vers=4.2", true, true)]
    [InlineData("/my vms/a.raw", "gfs2 rw", false, true)]
    [InlineData("/my vms/local/a.raw", "nfs4 rw,vers=4.2", false, true)]
    [InlineData("/my vms2/a.raw", "nfs4 rw,vers=4.2", false, true)]
    public void Images_are_locked_unless_an_nfs_server_would_keep_the_lock_and_there_are_owner_records(
        string image, string mount, bool isForced, bool isLocked)
    {
        string[] mounts =
        [
            "/dev/a / ext4 rw", @"auto /my\040vms autofs rw", $@"s:/a /my\040vms {mount}", $@"s:/b /my\040vms2 {mount}",
            @"/dev/b /my\040vms/local ext4 rw",
        ];
        var storage = new StorageDefinition("vms", StorageType.Dir, "/my vms/", true) { ForcesImageLocks = isForced };

        Assert.Equal(isLocked, ImageLocks.AreUsed(image, [storage], MountTable.Of(mounts)));
    }

    [Theory]
    [InlineData("vers=4.2", true, true, true)]
    [InlineData("vers=4.1", true, true, true)]
    [InlineData("vers=4.2", false, true, false)]
    [InlineData("vers=4.2", true, false, false)]
    [InlineData("vers=4.2,sec=krb5", true, true, false)]
    [InlineData("vers=4.0", true, true, false)]
    [InlineData("vers=3", true, true, false)]
    public void An_image_on_NFS_is_locked_wherever_the_lock_of_a_dead_node_can_be_released(
        string options, bool isPowerRead, bool releasesLocks, bool isLocked)
    {
        var storage = StorageDefinition.Create("vms", StorageType.Nfs, "/vms") with
        {
            IsNodePowerRead = isPowerRead,
            ReleasesLocks = releasesLocks,
        };
        string[] mounts = [$"nas:/vms /vms nfs4 rw,{options},proto=tcp,addr=192.0.2.1 0 0"];

        Assert.Equal(isLocked, ImageLocks.AreUsed("/vms/100.raw", [storage], MountTable.Of(mounts)));
    }

    [Fact]
    public void An_update_that_stalls_blocks_no_other_and_cannot_overwrite_it()
    {
        Assert.False(Store.TryUpdate("vm-1", _ => Store.TryUpdate("vm-1", _ => "winner\n") ? "loser\n" : null));

        Assert.Equal("winner\n", Store.Read("vm-1"));
        Assert.Single(Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public void Updates_of_different_records_do_not_disturb_each_other()
    {
        Assert.True(Store.TryUpdate("vm-10", _ => Store.TryUpdate("vm-1", _ => "one\n") ? "ten\n" : null));

        Assert.Equal(("one\n", "ten\n"), (Store.Read("vm-1"), Store.Read("vm-10")));
    }

    [Theory]
    [Requires("root")]
    [InlineData("size=4k")]
    [InlineData("nr_inodes=4")]
    public async Task A_record_is_updated_on_a_full_storage(string limit)
    {
        await Real.RunAsync("mount", "-t", "tmpfs", "-o", limit, "full", _folder.Path);
        try
        {
            Assert.True(Store.TryUpdate("vm-1", _ => "first\n"));

            Assert.True(Store.TryUpdate("vm-1", found => found == "first\n" ? "next\n" : null));

            Assert.Equal("next\n\n", Store.Read("vm-1"));
        }
        finally
        {
            await Real.RunAsync("umount", "--lazy", _folder.Path);
        }
    }
}
