using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.Qemu;
using AkkaHa.Devices.Hypervisors.Qmp;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>QEMU without a management layer.</summary>
internal sealed class QemuDriverType() : DriverType("qemu")
{
    public override IHypervisor Create(NodeSettings settings, DriverTools host)
    {
        var hypervisor = settings.Hypervisor;
        return new QemuHypervisor(
            new QemuSettings(settings.Node, hypervisor.RunDirectory)
            {
                Program = hypervisor.Program,
                Accelerator = hypervisor.Accelerator,
                Machine = hypervisor.Machine,
                Cpu = hypervisor.Cpu,
                User = hypervisor.QemuUser,
                Sandbox = hypervisor.QemuSandbox,
                Storages = [.. settings.Storages.Values.Select(storage => storage.Definition)],
                AllowHostCache = hypervisor.AllowHostCache,
                MigrationTlsFolder = hypervisor.MigrationTlsFolder,
                Cgroup = hypervisor.MemoryOverheadBytes is { } overhead
                    ? new GuestCgroup(GuestCgroup.DefaultRoot, "akkaha", overhead)
                    : null,
            },
            host.Tools,
            host.Time);
    }
}
