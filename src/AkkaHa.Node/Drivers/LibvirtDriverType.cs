using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>Domains of libvirt.</summary>
internal sealed class LibvirtDriverType() : DriverType("libvirt")
{
    public override IHypervisor Create(NodeSettings settings, DriverTools host)
    {
        var hypervisor = settings.Hypervisor;
        var libvirt = new LibvirtSettings(settings.Node, hypervisor.LibvirtUri, hypervisor.RunDirectory)
        {
            Accelerator = hypervisor.Accelerator,
            Machine = hypervisor.Machine,
            Cpu = hypervisor.Cpu,
            MigrationUri = hypervisor.LibvirtMigrationUri,
            StateDirectory = Path.Combine(settings.DataDirectory, "domains"),
            SharedDirectories =
            [
                .. from storage in settings.Storages.Values
                   where storage.Definition is { IsShared: true, HasFiles: true }
                   select storage.Definition.Path,
            ],
            MigratesOverTls = hypervisor.MigrationTlsFolder is not null,
        };
        return new LibvirtHypervisor(libvirt, host.Tools, host.Time);
    }
}
