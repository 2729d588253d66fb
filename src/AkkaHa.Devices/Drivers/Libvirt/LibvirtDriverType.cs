using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Drivers.Libvirt.Rpc;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory.Libvirt;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>The keys below <c>akkaha.hypervisor.libvirt</c>.</summary>
internal sealed record LibvirtOptions(string Uri, string? MigrationUri);

internal sealed class LibvirtDriverType : DriverType
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    public LibvirtDriverType()
        : base(DomainBundle.Driver)
    {
        Setup = new LibvirtSetup();
        Acceleration = Acceleration.GuestSetting;
        CanBypassGuard = false;
        HasKnownCephClients = true;
        AlwaysLocksImages = true;
        NeedsUnitOrder = true;
        ReportsDefaultsLate = true;
    }

    public override TimeSpan StopTimeout => LibvirtGuestsService.ShutdownTimeout(LibvirtGuestsService.SettingsFile);

    /// <summary>
    /// The hook of the system's libvirt; null if the node cannot use it. The guard's list includes the default driver's
    /// guests, so that driver must offer no way to start them that bypasses the hook.
    /// </summary>
    public static LibvirtHook? Hook(DriverNode node, TimeProvider time) =>
        !node.Default.CanBypassGuard && node.Options<LibvirtOptions>().Uri is var uri
        && new Uri(uri).AbsolutePath == "/system"
            ? new(node.GuardFiles, uri, new ToolRunner(time))
            : null;

    public override object Read(ISettingsSection section, IEnumerable<string> types)
    {
        var own = section.Child("libvirt");
        string Checked(string key, Func<string, string?> problemOf) =>
            own.Text(key) is var uri && problemOf(uri) is { } problem
                ? throw own.Wrong(key, $"is '{uri}', which {problem}")
                : uri;
        return new LibvirtOptions(
            Checked("uri", LibvirtSettings.Problem),
            own.IsOff("migration-uri") ? null : Checked("migration-uri", LibvirtSettings.MigrationProblem));
    }

    public static LibvirtSettings Settings(DriverNode node)
    {
        var (options, qemu) = (node.Options<LibvirtOptions>(), node.Options<QemuDriverOptions>());
        return new LibvirtSettings(node.Name, options.Uri, node.RunDirectory)
        {
            Accelerator = qemu.Accelerator,
            Machine = qemu.Machine,
            Cpu = qemu.Cpu,
            MigrationUri = options.MigrationUri,
            StateDirectory = Path.Combine(node.DataDirectory, "domains"),
            MigratesOverTls = node.MigrationTlsDirectory is not null,
            EncryptsMigrations = node.EncryptsMigrations,
        };
    }

    public override IHypervisor Create(DriverNode node, DriverTools host)
    {
        var settings = Settings(node) with
        {
            SharedDirectories = new LiveList<string>(
                () => host.Storages.Where(s => s is { IsShared: true, HasFiles: true }).Select(s => s.Path)),
        };
        return new LibvirtHypervisor(settings, host.Tools, host.Time);
    }

    public override string Program(DriverNode node) => "virsh";

    public override async Task<string?> ProblemAsync(DriverNode node, IToolRunner tools)
    {
        if (ToolPath.Find("virsh") is null)
            return null;
        var uri = node.Options<LibvirtOptions>().Uri;
        using var connections = new LibvirtConnections(uri, new Virsh(uri, tools));
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        try
        {
            await connections.CallAsync(Procedure.GetLibraryVersion, [], timeout.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            var reason = e is IOException ? e.Message : "it does not answer";
            return $"akkaha.hypervisor.libvirt.uri is {uri}, but libvirt is not responding there ({reason}), "
                + "so guests cannot start here. Start libvirt, or correct the URI.";
        }
    }

    public override IGuardHook? StartGuard(DriverNode node, TimeProvider time) => Hook(node, time);

    public override FeederSettings AddToFeeder(FeederSettings feeder, DriverNode node) =>
        feeder with { LibvirtNode = node.Name, LibvirtUri = node.Options<LibvirtOptions>().Uri };
}
