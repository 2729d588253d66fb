using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>QEMU without a management layer.</summary>
internal sealed class QemuDriverType : DriverType
{
    public QemuDriverType()
        : base("qemu")
    {
        Setup = new QemuSetup();
        ReportsDefaultsLate = true;
        Acceleration = Acceleration.NodeSetting;
        RunFilesOwner = typeof(QmpHypervisor);
        CanBypassGuard = false;
        HasKnownCephClients = true;
    }

    /// <summary>QEMU has no limit of its own, and its guests need as long as they would under libvirt.</summary>
    public override TimeSpan StopTimeout => TimeSpan.FromMinutes(5);

    public override string AcceleratorOf(DriverNode node) => node.Options<QemuDriverOptions>().Accelerator;

    public override object Read(ISettingsSection section, IEnumerable<string> types)
    {
        var qemu = section.Child("qemu");
        return new QemuDriverOptions(
            qemu.Text("program"),
            qemu.Choice("accelerator", "auto", "tcg", "kvm") is var chosen and not "auto"
                ? chosen
                : HostFacts.Accelerator,
            qemu.Text("machine"),
            qemu.Flag("allow-host-cache"),
            qemu.Text("cpu") is var cpu and not "auto" ? cpu : null,
            qemu.Text("user") is var user and not "root" ? user : null,
            qemu.Flag("sandbox"),
            qemu.Choice("cgroup", "auto", "off") == "auto" ? qemu.Bytes("memory-overhead") : null);
    }

    public override IHypervisor Create(DriverNode node, DriverTools host)
    {
        var options = node.Options<QemuDriverOptions>();
        var settings = new QemuSettings(node.Name, node.RunDirectory)
        {
            Program = options.Program,
            Accelerator = options.Accelerator,
            Machine = options.Machine,
            Cpu = options.Cpu,
            User = options.User,
            Sandbox = options.Sandbox,
            Storages = host.Storages,
            LocksCanaries = node.HasLockingDriver,
            AllowHostCache = options.AllowHostCache,
            MigrationTlsDirectory = node.MigrationTlsDirectory,
            // QEMU must know before it listens, and an older source could not use the ticket.
            EncryptsIncoming =
                () => node.EncryptsMigrations && host.HasMemberBelow?.Invoke(FeatureLevel.Release06) != true,
            Cgroup = options.MemoryOverheadBytes is { } overhead
                ? new GuestCgroup(GuestCgroup.DefaultRoot, "akkaha", overhead)
                : null,
        };
        return new QemuHypervisor(settings, host.Tools, host.Time);
    }

    public override string Program(DriverNode node) => node.Options<QemuDriverOptions>().Program;

    public override FeederSettings AddToFeeder(FeederSettings feeder, DriverNode node) =>
        feeder with { Cgroups = GuestGroup.ParentDirectories };
}
