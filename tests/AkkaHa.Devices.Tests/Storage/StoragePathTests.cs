using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Storage;

public sealed class StoragePathTests
{
    private static readonly StorageDefinition _ceph = new("ceph", StorageType.Rbd, "/dev/rbd/vms", true)
    {
        Ceph = new("vms") { Monitors = "[fd00::1]:3300;b", User = "vm" },
    };

    [Theory]
    [InlineData("rbd:vms/a", "ceph", @":id=vm:mon_host=[fd00\:\:1]\:3300;b")]
    [InlineData("rbd:vms/a:mon-host=c", "", ":id=vm")]
    [InlineData("rbd:vms/a:id=own:mon_host=c", "ceph", "")]
    [InlineData("rbd:other/a", "", "")]
    [InlineData("rbd:vms/a", "another", "")]
    [InlineData("/dev/rbd/vms/a", "ceph", "")]
    public void A_disk_gets_the_login_options_that_it_lacks(string path, string storage, string added) =>
        Assert.Equal(path + added, RbdPath.WithLogin(path, storage, [_ceph]));

    [Fact]
    public void Any_name_resolves_to_the_same_image_with_and_without_its_login()
    {
        var random = new Random(1);
        string[] parts = ["vms", "a", "/", ":", "@", @"\:", "=", "id=", "mon_host=", ";", "ä"];
        for (var i = 0; i < 2000; i++)
        {
            var path = "rbd:" + string.Concat(random.GetItems(parts, random.Next(9)));

            Assert.Equal(
                RbdPath.Resolve(path, "ceph", [_ceph]), RbdPath.Resolve(RbdPath.WithLogin(path, "ceph", [_ceph]), "", []));
        }
    }

    [Theory]
    [InlineData("auto 139643345791728", true)]
    [InlineData("auto 18446462598732840961", false)]
    [InlineData("backup", false)]
    public void Locks_of_the_kernel_and_of_administrators_are_not_broken(string cookie, bool isBreakable) =>
        Assert.Equal(isBreakable, new RbdLock(new RbdImage(_ceph.Ceph!, "a"), "", "", cookie, "").IsHeldByLibrbd);

    [Fact]
    public void Only_writable_shared_mounts_are_found()
    {
        string[] mounts =
        [
            "/dev/sda1 /srv ext4 rw 0 0", @"nas:/vm /mnt/vm\040images nfs4 rw,hard 0 0", "nas:/iso /iso nfs ro 0 0",
            "/dev/sdb /san gfs2 rw 0 0", "nfsd /proc/fs/nfsd nfsd rw 0 0",
        ];

        Assert.Equal(["/mnt/vm images", "/san"], StorageDiscovery.SharedMounts(MountTable.Of(mounts)));
    }
}
