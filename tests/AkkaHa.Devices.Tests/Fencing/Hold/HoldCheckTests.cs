using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

public sealed class HoldCheckTests
{
    [Theory]
    [InlineData("ext4", "rw", null)]
    [InlineData("zfs", "rw,xattr", null)]
    [InlineData("nfs4", "rw,vers=4.2,hard,proto=tcp,addr=10.0.0.9", null)]
    [InlineData("nfs4", "rw,vers=4.2,hard,proto=tcp6,noresvport,addr=fd00::9", null)]
    [InlineData("nfs", "rw,vers=3,hard,proto=tcp,addr=10.0.0.9", null)]
    [InlineData("nfs", "rw,vers=3,hard,proto=tcp,noresvport,addr=10.0.0.9", "noresvport")]
    [InlineData("nfs4", "rw,vers=4.2,soft,proto=tcp,addr=10.0.0.9", "hard")]
    [InlineData("nfs4", "rw,vers=4.2,hard,proto=rdma,addr=10.0.0.9", "without TCP")]
    [InlineData("ceph", "rw", "on ceph")]
    [InlineData("cifs", "rw,hard", "on cifs")]
    [InlineData("fuse.glusterfs", "rw", "on fuse.glusterfs")]
    [InlineData("gfs2", "rw", "on gfs2")]
    public void Only_local_file_systems_and_hard_NFS_mounts_can_be_held(string type, string options, string? reason)
    {
        var obstacle = HoldCheck.OfMount(type, options.Split(','));

        Assert.Equal(reason is null, obstacle is null);
        Assert.Contains(reason ?? "", obstacle ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("LAYOUT_NFSV4_1_FILES", true)]
    [InlineData("LAYOUT_SCSI", true)]
    [InlineData("not configured", false)]
    public void A_mount_with_a_pNFS_layout_is_neither_held_nor_taken_for_filtered(string layout, bool isParallel)
    {
        static MountEntry Entry(string source) =>
            MountEntry.Parse($"1 0 0:50 / /mnt rw - nfs4 {source} rw,vers=4.2,hard,proto=tcp,addr=10.0.0.9");
        string[] mountStats =
        [
            @"device nas:/all\040vms mounted on /mnt/a with fstype nfs4 statvers=1.1",
            $"\tnfsv4:\tbm0=0xfdffbfff,bm1=0xf9be3e,bm2=0x60800,acl=0x3,sessions,pnfs={layout},lease_time=90",
            "device nas:/other mounted on /mnt/b with fstype nfs4 statvers=1.1",
        ];

        var mounts = ParallelNfs.Mark([Entry(@"nas:/all\040vms"), Entry("nas:/other")], mountStats);

        Assert.Equal([isParallel, false], mounts.Select(mount => HoldCheck.OfMount(mount).Obstacle is not null));
        Assert.Equal(isParallel, NfsServer.Of("nfs4", mounts[0].Options) is null);
    }

    [Theory]
    [InlineData("pci0000:00/ata1/host0/target0:0:0/0:0:0:0/block/sda", true)]
    [InlineData("virtual/block/zd16", true)]
    [InlineData("platform/host3/session1/target3:0:0/3:0:0:1/block/sdb", false)]
    [InlineData("pci0000:00/host5/rport-5:0-0/target5:0:0/5:0:0:1/block/sdc", false)]
    [InlineData("rbd/0/block/rbd0", false)]
    [InlineData("virtual/block/drbd0", false)]
    [InlineData("virtual/block/nbd0", false)]
    public void A_block_device_is_local_only_if_all_of_its_parts_are(string path, bool isLocal)
    {
        using var sysfs = new TempFolder();
        var disk = Directory.CreateDirectory(sysfs[$"devices/{path}/device"]).Parent!.FullName;
        Directory.CreateDirectory($"{disk}/part1");
        File.WriteAllText($"{disk}/part1/partition", "1");
        var volume = Directory.CreateDirectory(sysfs["devices/virtual/block/dm-3/slaves"]);
        Directory.CreateSymbolicLink($"{volume.FullName}/part1", $"{disk}/part1");

        Assert.Equal((isLocal, isLocal), (HoldCheck.IsLocalDevice(disk), HoldCheck.IsLocalDevice(volume.Parent!.FullName)));
    }
}
