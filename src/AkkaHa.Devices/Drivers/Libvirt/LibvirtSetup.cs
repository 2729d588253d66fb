using System.Security.Cryptography;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Prepares and checks a libvirt host: the start guard, and live migration to the other nodes.</summary>
internal sealed class LibvirtSetup : DriverSetup
{
    private static readonly TimeSpan ReloadTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(1);

    public override bool IsOffered => true;

    public override string ClusterSettings =>
        "  hypervisor.libvirt.migration-uri = \"qemu+ssh://root@{host}/system\"\n";

    public override string ProgramPurpose => "controls libvirt";

    /// <summary>Whether the system's libvirt runs, or starts on demand.</summary>
    public override bool IsPresent => ToolPath.Find("virsh") is not null
        && (File.Exists("/run/libvirt/libvirt-sock") || File.Exists("/run/libvirt/virtqemud-sock"));

    /// <summary>Installs the guard, and migrates an empty test domain to each other node.</summary>
    public override async Task FinishAsync(SetupHost host, CancellationToken stop)
    {
        if (LibvirtDriverType.Hook(host.Node, host.Time) is not { } hook || !IsPresent)
            return;
        await InstallGuardAsync(host, hook, stop).ConfigureAwait(false);
        foreach (var peer in Peers(host))
        {
            var finding = await Connect(host, peer, stop).ConfigureAwait(false);
            if (!finding.IsProblem)
                finding = await Migrate(host, peer, stop).ConfigureAwait(false);
            host.Print($"{(finding.IsProblem ? "!!" : "ok")}  {finding.Text}");
        }
    }

    public override async Task<IEnumerable<Finding>> CheckPlatformAsync(SetupHost host, IClusterQueries cluster)
    {
        if (LibvirtDriverType.Hook(host.Node, host.Time) is not { } hook || ToolPath.Find("virsh") is null)
            return [];
        var connections = Peers(host).Select(peer => Connect(host, peer, CancellationToken.None));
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
    private static IEnumerable<SetupPeer> Peers(SetupHost host) =>
        Options(host).MigrationUri is null || host.Node.MigrationNetwork is not null
            ? []
            : host.Nodes.Where(peer => !peer.IsArbiter && peer.Name != host.Node.Name);

    private static async Task<Finding> Connect(SetupHost host, SetupPeer peer, CancellationToken stop)
    {
        var uri = UriOf(host, peer);
        if (await Virsh(host, uri, ["uri"], ConnectTimeout, "", stop).ConfigureAwait(false) is not { } problem)
            return new(false, $"Libvirt on {peer.Name} is reachable for live migration.");
        var remedy = IsSsh(uri) ? $" If root cannot log in there with a key, run: ssh-copy-id root@{peer.Host}" : "";
        return new(true, $"Live migration to {peer.Name} cannot connect to {uri}: {problem}.{remedy}");
    }

    private static async Task<Finding> Migrate(SetupHost host, SetupPeer peer, CancellationToken stop)
    {
        var (here, there) = (Options(host).Uri, UriOf(host, peer));
        var name = "akkaha-migration-test-" + RandomNumberGenerator.GetHexString(8, lowercase: true);
        string[] create = ["create", "/dev/stdin", "--paused"];
        string[] migrate = ["migrate", "--live", "--p2p", "--migrateuri", $"tcp://{HostOf(peer)}", name, there];
        try
        {
            var domain = LibvirtHook.EmptyDomain(name);
            var problem = await Virsh(host, here, create, MigrationTimeout, domain, stop).ConfigureAwait(false)
                ?? await Virsh(host, here, migrate, MigrationTimeout, "", stop).ConfigureAwait(false);
            return problem is null
                ? new(false, $"A test domain migrated live to {peer.Name}.")
                : new(true, $"A test migration to {peer.Name} failed: {problem}. It needs TCP ports 49152-49215.");
        }
        finally
        {
            foreach (var uri in new[] { here, there })
                await Virsh(host, uri, ["destroy", name], ConnectTimeout, "", default).ConfigureAwait(false);
        }
    }

    // Libvirt's daemon cannot answer a password prompt, so the test must not get one either.
    private static string UriOf(SetupHost host, SetupPeer peer)
    {
        var uri = Options(host).MigrationUri!.Replace("{host}", HostOf(peer), StringComparison.Ordinal);
        return IsSsh(uri) ? $"{uri}{(uri.Contains('?', StringComparison.Ordinal) ? '&' : '?')}no_tty=1" : uri;
    }

    private static LibvirtOptions Options(SetupHost host) => host.Node.Options<LibvirtOptions>();

    private static bool IsSsh(string uri) => uri.StartsWith("qemu+ssh:", StringComparison.Ordinal);

    private static string HostOf(SetupPeer peer) =>
        peer.Host.Contains(':', StringComparison.Ordinal) ? $"[{peer.Host.Trim('[', ']')}]" : peer.Host;

    private static async Task<string?> Virsh(
        SetupHost host, string uri, string[] arguments, TimeSpan timeout, string input, CancellationToken stop)
    {
        var command = new ToolCommand("virsh", ["--quiet", "--connect", uri, .. arguments], timeout)
        {
            Input = input,
            // Libvirt's daemon has no access to the administrator's SSH agent, so the test must not use it.
            Environment = new Dictionary<string, string?> { ["SSH_AUTH_SOCK"] = null },
        };
        var result = await host.Tools.RunAsync(command, stop).ConfigureAwait(false);
        return result.Succeeded ? null
            : result.TimedOut ? "timed out"
            : result.Error.Replace("error: ", "", StringComparison.Ordinal).ReplaceLineEndings(" ").TrimEnd(' ', '.');
    }
}
