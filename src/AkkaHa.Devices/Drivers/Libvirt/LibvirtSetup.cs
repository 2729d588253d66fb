using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Prepares and checks a libvirt host: the start guard, and live migration to the other nodes.</summary>
internal sealed class LibvirtSetup : DriverSetup
{
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(30);

    public override bool IsOffered => true;

    public override string ClusterSettings =>
        "  hypervisor.libvirt.migration-uri = \"qemu+ssh://root@{host}/system\"\n";

    public override string ProgramPurpose => "controls libvirt";

    /// <summary>Whether the system's libvirt runs, or starts on demand.</summary>
    public override bool IsPresent => ToolPath.Find("virsh") is not null
        && (File.Exists("/run/libvirt/libvirt-sock") || File.Exists("/run/libvirt/virtqemud-sock"));

    /// <summary>Installs the guard, also if libvirt does not run yet.</summary>
    public override Task PrepareAsync(SetupHost host, CancellationToken stop) =>
        LibvirtDriverType.Hook(host.Node, host.Time) is { } hook
            ? InstallGuardAsync(host, hook, stop)
            : Task.CompletedTask;

    /// <summary>Migrates an empty test domain to each other node.</summary>
    public override async Task TestAsync(SetupHost host, CancellationToken stop)
    {
        if (LibvirtDriverType.Hook(host.Node, host.Time) is null || !IsPresent)
            return;
        foreach (var check in Checks(host))
        {
            var finding = await check.ConnectAsync(stop).ConfigureAwait(false);
            if (!finding.IsProblem)
                finding = await check.MigrateAsync(stop).ConfigureAwait(false);
            host.Print($"{(finding.IsProblem ? "!!" : "ok")}  {finding.Text}");
        }
    }

    public override Task UninstallAsync(DriverNode node, string file, IToolRunner tools)
    {
        var directory = Path.GetDirectoryName(LibvirtHook.DefaultPath)!;
        if (!File.Exists(LibvirtHook.DefaultPath))
            return Task.CompletedTask;
        File.Delete(LibvirtHook.DefaultPath);
        if (!Directory.EnumerateFileSystemEntries(directory).Any())
            Directory.Delete(directory);
        return Task.CompletedTask;
    }

    public override async Task<IEnumerable<Finding>> CheckPlatformAsync(SetupHost host, IClusterQueries cluster)
    {
        if (LibvirtDriverType.Hook(host.Node, host.Time) is not { } hook || ToolPath.Find("virsh") is null)
            return [];
        var connections = Checks(host).Select(check => check.ConnectAsync(CancellationToken.None));
        return await Task.WhenAll(connections.Prepend(hook.StatusAsync())).ConfigureAwait(false);
    }

    public static async Task InstallGuardAsync(SetupHost host, LibvirtHook hook, CancellationToken stop)
    {
        hook.Install([Path.Combine(AppContext.BaseDirectory, "akkaha")]);
        // Patterns match loaded units only, and a host has either the monolithic daemon or the modular one.
        string[] reload = ["try-reload-or-restart", "libvirt[d].service", "virtqemu[d].service"];
        var isReloaded = Directory.Exists("/run/systemd/system")
            && (await host.Tools.RunAsync(new("systemctl", reload, ReloadTimeout), stop)
                .ConfigureAwait(false)).Succeeded;
        var next = isReloaded ? "" : " Restart libvirtd to activate it.";
        host.Print($"Installed the start guard as {LibvirtHook.DefaultPath}.{next}");
    }

    // With a separate migration network, only each node itself knows its address there.
    private static IEnumerable<MigrationCheck> Checks(SetupHost host) =>
        from peer in host.Nodes
        let settings = LibvirtDriverType.Settings(host.Node)
        where settings.MigrationUri is not null && host.Node.MigrationNetwork is null
        where !peer.IsArbiter && peer.Name != host.Node.Name
        select new MigrationCheck(settings, peer, host.Tools);
}
