using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Embedded;

/// <summary>The lab's stand-in for QEMU.</summary>
internal sealed class EmbeddedDriverType : DriverType
{
    public EmbeddedDriverType()
        : base("embedded")
    {
        RunFilesOwner = typeof(QmpHypervisor);
        CanBeAdditional = false;
    }

    public override IHypervisor Create(DriverNode node, DriverTools host) => host.EmbeddedGuest is { } command
        ? new EmbeddedHypervisor(new EmbeddedSettings(node.Name, node.RunDirectory, command), host.Time)
        : throw new InvalidOperationException(
            "akkaha.hypervisor.type is embedded, but this program cannot run embedded guests.");
}
