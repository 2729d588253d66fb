using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Node.Guard;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>Proxmox VE's VMs and containers.</summary>
internal sealed class ProxmoxDriverType() : DriverType(DriverDefinition.Proxmox)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(180);

    // A node has one start guard, and Proxmox's would not see the manual starts of another platform.
    public override HypervisorSettings Read(Section section, HypervisorSettings settings) =>
        settings.Has(Name) && settings.Types.FirstOrDefault(type => type != Name && type != "qemu") is { } other
            ? throw section.Wrong("additional-types", $"combines proxmox with {other}; only qemu can run beside it")
            : settings with
            {
                ProxmoxHookscript = section.Child("proxmox").Flag("hookscript"),
                PlatformStopTimeout = settings.Has(Name) ? StopTimeout : settings.PlatformStopTimeout,
            };

    public override IHypervisor Create(NodeSettings settings, DriverTools host) => new ProxmoxHypervisor(
        settings.Node, settings.Hypervisor.RunDirectory, new ProxmoxHost(), NodeGuard.Hookscript(settings, host.Time),
        host.Tools, host.Time)
    {
        MigrationNetwork = settings.Network.Migration,
    };
}
