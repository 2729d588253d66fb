using System.Security.Cryptography;
using AkkaHa.Cli.Commands.Guests;
using AkkaHa.Devices.Drivers.Guard;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Node.Guard;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;

namespace AkkaHa.Cli.Setup;

/// <summary>Prepares and checks a libvirt host: the start guard, and live migration to the other nodes.</summary>
internal static class LibvirtSetup
{
    public const string MigrationUri = "qemu+ssh://root@{host}/system";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Whether the system's libvirt runs, or starts on demand.</summary>
    public static bool IsPresent => ToolPath.Find("virsh") is not null
        && (File.Exists("/run/libvirt/libvirt-sock") || File.Exists("/run/libvirt/virtqemud-sock"));

    /// <summary>Installs the guard, and migrates an empty test domain to each other node.</summary>
    public static async Task Run(NodeSettings settings, CancellationToken stop)
    {
        if (!NodeGuard.Applies(settings) || !IsPresent)
            return;
        await GuardCommand.Install(settings, stop).ConfigureAwait(false);
        foreach (var peer in Peers(settings))
        {
            var finding = await Connect(settings, peer, stop).ConfigureAwait(false);
            if (!finding.IsProblem)
                finding = await Migrate(settings, peer, stop).ConfigureAwait(false);
            Console.WriteLine($"{(finding.IsProblem ? "!!" : "ok")}  {finding.Text}");
        }
    }

    /// <summary>The checks that change nothing, for <c>doctor</c>.</summary>
    public static async Task<Finding[]> Check(NodeSettings settings)
    {
        if (!NodeGuard.Applies(settings) || ToolPath.Find("virsh") is null)
            return [];
        var connections = Peers(settings).Select(peer => Connect(settings, peer, CancellationToken.None));
        return await Task.WhenAll(connections.Prepend(GuardCommand.Check(settings))).ConfigureAwait(false);
    }

    // With a separate migration network, only each node itself knows its address there.
    private static IEnumerable<PeerSettings> Peers(NodeSettings settings) =>
        settings.Hypervisor.LibvirtMigrationUri is null || settings.Network.Migration is not null
            ? []
            : settings.Nodes.Values.Where(peer => !peer.IsArbiter && peer.Name != settings.Node);

    private static async Task<Finding> Connect(NodeSettings settings, PeerSettings peer, CancellationToken stop)
    {
        var uri = UriOf(settings, peer);
        if (await Virsh(uri, ["uri"], ConnectTimeout, "", stop).ConfigureAwait(false) is not { } problem)
            return new(false, $"Libvirt on {peer.Name} is reachable for live migration.");
        var remedy = IsSsh(uri) ? $" If root cannot log in there with a key, run: ssh-copy-id root@{peer.Host}" : "";
        return new(true, $"Live migration to {peer.Name} cannot connect to {uri}: {problem}.{remedy}");
    }

    private static async Task<Finding> Migrate(NodeSettings settings, PeerSettings peer, CancellationToken stop)
    {
        var (here, there) = (settings.Hypervisor.LibvirtUri, UriOf(settings, peer));
        var name = "akkaha-migration-test-" + RandomNumberGenerator.GetHexString(8, lowercase: true);
        string[] create = ["create", "/dev/stdin", "--paused"];
        string[] migrate = ["migrate", "--live", "--p2p", "--migrateuri", $"tcp://{HostOf(peer)}", name, there];
        try
        {
            var problem =
                await Virsh(here, create, MigrationTimeout, LibvirtHook.EmptyDomain(name), stop).ConfigureAwait(false)
                ?? await Virsh(here, migrate, MigrationTimeout, "", stop).ConfigureAwait(false);
            return problem is null
                ? new(false, $"A test domain migrated live to {peer.Name}.")
                : new(true, $"A test migration to {peer.Name} failed: {problem}. It needs TCP ports 49152-49215.");
        }
        finally
        {
            foreach (var uri in new[] { here, there })
                await Virsh(uri, ["destroy", name], ConnectTimeout, "", CancellationToken.None).ConfigureAwait(false);
        }
    }

    // Libvirt's daemon cannot answer a password prompt, so the test must not get one either.
    private static string UriOf(NodeSettings settings, PeerSettings peer)
    {
        var uri = settings.Hypervisor.LibvirtMigrationUri!.Replace("{host}", HostOf(peer), StringComparison.Ordinal);
        return IsSsh(uri) ? $"{uri}{(uri.Contains('?', StringComparison.Ordinal) ? '&' : '?')}no_tty=1" : uri;
    }

    private static bool IsSsh(string uri) => uri.StartsWith("qemu+ssh:", StringComparison.Ordinal);

    private static string HostOf(PeerSettings peer) =>
        peer.Host.Contains(':', StringComparison.Ordinal) ? $"[{peer.Host.Trim('[', ']')}]" : peer.Host;

    private static async Task<string?> Virsh(
        string uri, string[] arguments, TimeSpan timeout, string input, CancellationToken stop)
    {
        var command = new ToolCommand("virsh", ["--quiet", "--connect", uri, .. arguments], timeout)
        {
            Input = input,
            // Libvirt's daemon has no access to the administrator's SSH agent, so the test must not use it.
            Environment = new Dictionary<string, string?> { ["SSH_AUTH_SOCK"] = null },
        };
        var result = await new ToolRunner(SystemClock.Instance).RunAsync(command, stop).ConfigureAwait(false);
        return result.Succeeded ? null
            : result.TimedOut ? "timed out"
            : result.Error.Replace("error: ", "", StringComparison.Ordinal).ReplaceLineEndings(" ").TrimEnd(' ', '.');
    }
}
