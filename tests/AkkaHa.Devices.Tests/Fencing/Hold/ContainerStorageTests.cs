using System.Net;
using AkkaHa.Devices.Fencing.Hold;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

/// <summary>A container's volume on each of Proxmox's storages, in an imitation of sysfs.</summary>
[Trait("Tier", "Quick")]
public sealed class ContainerStorageTests : IDisposable
{
    private const string Local = "pci0000:00/ata1/host0/target0:0:0/0:0:0:0/block/sda";
    private const string Iscsi = "platform/host3/session1/target3:0:0/3:0:0:1/block/sdb";
    private const string Nfs = "rw,vers=4.2,hard,proto=tcp,addr=10.0.0.9";

    private static readonly MountEntry _volume = Entry("250:1", "/", "ext4", "rw");

    private readonly TempFolder _sysfs = new();

    public void Dispose() => _sysfs.Dispose();

    [Theory]
    [InlineData("virtual/block/zd16", null, null)]
    [InlineData(Local, "thin", null)]
    [InlineData(Local, "thick", "another host may share")]
    [InlineData(Local, null, "another host may share")]
    [InlineData(Iscsi, "thin", "not a local disk")]
    [InlineData("rbd/0/block/rbd0", null, "not a local disk")]
    public void A_volume_must_be_on_a_disk_that_no_other_host_can_use(string disk, string? lvm, string? reason)
    {
        var device = Directory.CreateDirectory(_sysfs[$"devices/{disk}/device"]).Parent!.FullName;
        device = lvm == "thin" ? Mapping("dm-1", "LVM-pool-tpool", device) : device;
        Publish(lvm is null ? device : Mapping("dm-2", "LVM-volume", device));

        AssertObstacle(reason, Of(_volume));
    }

    [Theory]
    [InlineData("rbd/0/block/rbd0", "", true)]
    [InlineData(Iscsi, "iscsi_tcp", true)]
    [InlineData(Iscsi, "bnx2i", false)]
    [InlineData("pci0000:00/host3/rport-3:0-0/target3:0:0/3:0:0:1/block/sdb", "qla2xxx", false)]
    public void A_packet_filter_stops_only_the_writes_that_the_kernel_sends_by_TCP(
        string disk, string driver, bool stops)
    {
        var adapter = Directory.CreateDirectory(_sysfs["devices/platform/host3/scsi_host/host3"]);
        File.WriteAllText($"{adapter}/proc_name", driver + "\n");
        var device = Directory.CreateDirectory(_sysfs[$"devices/{disk}/device"]).Parent!.FullName;
        Publish(Mapping("dm-2", "LVM-volume", device));

        Assert.Equal(stops, Of(_volume).IsOverTcp);
    }

    [Theory]
    [InlineData("/srv", null)]
    [InlineData("/var/lib/lxc/200/rootfs", "another host may share")]
    public void A_local_disk_that_the_host_has_mounted_for_itself_is_its_own(string point, string? reason)
    {
        Publish(Directory.CreateDirectory(_sysfs[$"devices/{Local}/device"]).Parent!.FullName);

        AssertObstacle(reason, Of(_volume, Entry("250:1", point, "ext4", "rw")));
    }

    [Theory]
    [InlineData("nfs4", Nfs, null)]
    [InlineData("nfs4", $"{Nfs},{ParallelNfs.Option}", "pNFS")]
    [InlineData("cifs", "rw", "on cifs")]
    [InlineData("zfs", "rw", "no longer mounted")]
    public void An_image_is_judged_by_the_mount_that_has_it(string type, string options, string? reason)
    {
        var loop = Directory.CreateDirectory(_sysfs["devices/virtual/block/loop-absent/loop"]);
        File.WriteAllText($"{loop}/backing_file", "/mnt/pve/nas/images/200/disk.raw\n");
        Publish(loop.Parent!.FullName);

        var target = Of(_volume, Entry("0:50", "/mnt/pve/nas", type, options));

        AssertObstacle(reason, target);
        Assert.Equal(reason is null ? new NfsServer(IPAddress.Parse("10.0.0.9"), 2049) : null, target.Server);
    }

    [Theory]
    [InlineData("1 0 0:50 / /mnt ro - cifs //nas/media rw", false)]
    [InlineData("1 0 7:1 / /snap ro - squashfs /dev/loop1 ro", false)]
    [InlineData("1 0 252:0 / /mnt ro - ext4 /dev/rbd0 rw", true)]
    public void A_read_only_mount_is_ignored_unless_its_disk_is_written(string line, bool mayBeWritten) =>
        Assert.Equal(mayBeWritten, ContainerStorage.MayBeWritten(MountEntry.Parse(line)));

    private static MountEntry Entry(string device, string point, string type, string options) =>
        MountEntry.Parse($"1 0 {device} / {point} rw - {type} source {options}");

    private static void AssertObstacle(string? reason, WriteTarget target)
    {
        Assert.Equal(reason is null, target.Obstacle is null);
        Assert.Contains(reason ?? "", target.Obstacle ?? "", StringComparison.Ordinal);
    }

    private WriteTarget Of(MountEntry mount, params MountEntry[] host) =>
        new ContainerStorage(host, _sysfs.Path).Of(mount);

    private void Publish(string device) => Directory.CreateSymbolicLink(_sysfs[_volume.Device], device);

    private string Mapping(string name, string uuid, string part)
    {
        var device = Directory.CreateDirectory(_sysfs[$"devices/virtual/block/{name}/dm"]).Parent!;
        File.WriteAllText($"{device}/dm/uuid", uuid + "\n");
        Directory.CreateSymbolicLink($"{device.CreateSubdirectory("slaves")}/part", part);
        return device.FullName;
    }
}
