using AkkaHa.Devices.Drivers.Libvirt;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Tests.Drivers.Libvirt;

namespace AkkaHa.Devices.Tests.Fencing.Hold;

[Requires("root", "/dev/fuse", "/usr/include/fuse3", "gcc", "libvirtd", "virsh", "qemu-system-x86_64")]
[Collection(LibvirtCollection.Name)]
public sealed class LibvirtHoldTests(LibvirtDaemons daemons) : HoldContract
{
    private string Uri => daemons.UriOf(Real.Pve1.Value);

    private protected override IHypervisor Make(string runDirectory)
    {
        daemons.ReadyAsync(Real.Pve1.Value).GetAwaiter().GetResult();
        var settings = new LibvirtSettings(Real.Pve1, Uri, runDirectory) { Timeouts = new() { Command = Real.Patience } };
        return new LibvirtHypervisor(settings, Real.Tools, Real.Time);
    }

    private protected override FeederSettings Complete(FeederSettings settings) =>
        settings with { LibvirtNode = Real.Pve1, LibvirtUri = Uri };

    private protected override Task PauseByHandAsync(string runDirectory, Guid uuid) =>
        Real.RunAsync("virsh", "-c", Uri, "suspend", $"{uuid}");
}
