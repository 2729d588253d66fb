using AkkaHa.Devices.Drivers.Qemu;
using AkkaHa.Devices.Drivers.Qmp;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Drivers;

/// <summary>QEMU without a management layer.</summary>
internal sealed class QemuDriverType() : DriverType("qemu")
{
    public override HypervisorSettings Read(Section section, HypervisorSettings settings)
    {
        var qemu = section.Child("qemu");
        return settings with
        {
            Program = qemu.Text("program"),
            Accelerator = qemu.Choice("accelerator", "tcg", "kvm"),
            Machine = qemu.Text("machine"),
            AllowHostCache = qemu.Flag("allow-host-cache"),
            Cpu = qemu.Text("cpu") is var cpu and not "auto" ? cpu : null,
            QemuUser = qemu.Text("user") is var user and not "root" ? user : null,
            QemuSandbox = qemu.Flag("sandbox"),
            MemoryOverheadBytes = qemu.Choice("cgroup", "auto", "off") == "auto" ? qemu.Bytes("memory-overhead") : null,
        };
    }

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
                Storages = host.Storages,
                AllowHostCache = hypervisor.AllowHostCache,
                MigrationTlsDirectory = hypervisor.MigrationTlsFolder,
                Cgroup = hypervisor.MemoryOverheadBytes is { } overhead
                    ? new GuestCgroup(GuestCgroup.DefaultRoot, "akkaha", overhead)
                    : null,
            },
            host.Tools,
            host.Time);
    }
}
