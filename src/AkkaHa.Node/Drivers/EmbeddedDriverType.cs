using AkkaHa.Devices.Drivers.Embedded;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>The lab's stand-in for QEMU.</summary>
internal sealed class EmbeddedDriverType() : DriverType("embedded")
{
    public override IHypervisor Create(NodeSettings settings, DriverTools host)
    {
        var hypervisor = settings.Hypervisor;
        return host.EmbeddedGuest is { } command
            ? new EmbeddedHypervisor(new EmbeddedSettings(settings.Node, hypervisor.RunDirectory, command), host.Time)
            : throw new InvalidOperationException(
                "akkaha.hypervisor.type is embedded, but this program cannot run embedded guests.");
    }
}
