using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Libvirt;
using AkkaHa.Node.Reload;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

internal sealed class LibvirtDriverType() : DriverType("libvirt")
{
    public override HypervisorSettings Read(Section section, HypervisorSettings settings) => settings with
    {
        LibvirtUri = LibvirtUri(section.Child("libvirt")),
        LibvirtMigrationUri = LibvirtMigrationUri(section.Child("libvirt")),
    };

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
            SharedDirectories = new LiveList<string>(
                () => host.Storages.Where(s => s is { IsShared: true, HasFiles: true }).Select(s => s.Path)),
            MigratesOverTls = hypervisor.MigrationTlsFolder is not null,
        };
        return new LibvirtHypervisor(libvirt, host.Tools, host.Time);
    }

    private static string LibvirtUri(Section section)
    {
        var uri = section.Text("uri");
        return LibvirtSettings.Problem(uri) is { } problem ? throw section.Wrong("uri", $"is '{uri}', which {problem}") : uri;
    }

    private static string? LibvirtMigrationUri(Section section)
    {
        const string Key = "migration-uri";
        if (section.IsOff(Key))
            return null;
        var uri = section.Text(Key);
        return LibvirtSettings.MigrationProblem(uri) is { } problem ? throw section.Wrong(Key, $"is '{uri}', which {problem}") : uri;
    }
}
