using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.TestSupport;

namespace AkkaHa.Devices.Tests.Drivers.Libvirt;

[Trait("Tier", "Quick")]
public sealed class CephFuseDisksTests
{
    private const string OnCeph = "<disk type='file'><source file='/mnt/my vms/100.raw'/></disk>";

    private static readonly string[] _mounts =
    [
        "/dev/sda1 / ext4 rw 0 0",
        @"ceph-fuse /mnt/my\040vms fuse.ceph-fuse rw 0 0",
        @"tmpfs /mnt/my\040vms/scratch tmpfs rw 0 0",
    ];

    [Theory]
    [InlineData(OnCeph, true)]
    [InlineData(OnCeph + "<disk type='network'><source protocol='rbd' name='vms/101'/></disk>", true)]
    [InlineData(OnCeph + "<disk type='file'><source file='/iso/a.iso'/><readonly/></disk>", true)]
    [InlineData(OnCeph + "<disk type='file'><source file='/mnt/my vms2/101.raw'/></disk>", false)]
    [InlineData(OnCeph + "<disk type='file'><source file='/mnt/my vms/scratch/101.raw'/></disk>", false)]
    [InlineData(OnCeph + "<disk type='block'><source dev='/dev/vg/101'/></disk>", false)]
    [InlineData("", false)]
    public void Libvirts_check_is_skipped_only_if_it_has_no_other_disk_to_check(string disks, bool isSkipped) =>
        Assert.Equal(
            isSkipped,
            CephFuseDisks.NeedOverride($"<domain><devices>{disks}</devices></domain>", MountTable.Of(_mounts)));
}
