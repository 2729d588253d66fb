using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Tests.Host.Hypervisors;

public sealed class StartErrorsTests
{
    [Theory]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Failed to get \"write\" lock", true)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Failed to get shared \"write\" lock", true)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Failed to lock byte 100", true)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Failed to lock byte 201: Resource temporarily unavailable", true)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Failed to lock byte 100: No locks available", false)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Could not open 'd.raw': No such file or directory", false)]
    [InlineData("qemu-system-x86_64: Failed to get clock", false)]
    public void A_disk_is_held_where_qemu_could_not_lock_it(string words, bool isHeld) => Assert.Equal(isHeld, StartErrors.IsHeld(words));

    [Theory]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Could not open 'd.raw': No such file or directory", StartVerdict.DiskMissing)]
    [InlineData("qemu-system-x86_64: -blockdev x: Could not open '/dev/disk/by-id/wwn-0x1': No such device or address", StartVerdict.DiskMissing)]
    [InlineData("qemu-system-x86_64: -drive file=nbd://10.0.0.1/d: Failed to connect to '10.0.0.1:10809': Connection refused", StartVerdict.DiskMissing)]
    [InlineData("qemu-system-x86_64: -drive file=rbd:vm/d: error connecting: Connection timed out", StartVerdict.DiskMissing)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Failed to get \"write\" lock", StartVerdict.DiskLocked)]
    [InlineData("qemu-system-x86_64: -drive file=d.raw: Image is not in qcow2 format", StartVerdict.Failed)]
    [InlineData("qemu-system-x86_64: -accel kvm: failed to initialize kvm: No such file or directory", StartVerdict.HostLacks)]
    [InlineData("qemu-system-x86_64: cannot set up guest memory 'pc.ram': Cannot allocate memory", StartVerdict.HostLacks)]
    [InlineData("qemu-system-x86_64: -netdev bridge,id=n,br=vmbr9: bridge helper failed", StartVerdict.HostLacks)]
    public void An_unopenable_disk_or_a_missing_host_feature_is_not_a_guest_failure(string words, StartVerdict expected) =>
        Assert.Equal(expected, StartErrors.Classify(words));
}
