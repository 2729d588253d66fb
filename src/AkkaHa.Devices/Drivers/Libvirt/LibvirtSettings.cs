using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Qemu;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>The settings of the libvirt driver on this node.</summary>
/// <param name="Node">
/// This node. It is passed to each guest, so that a disk can record its writer and a later daemon finds its own guests.
/// </param>
/// <param name="Uri">
/// The connection: <c>qemu:///system</c>, <c>qemu:///session</c> or <c>qemu+unix:///session?socket=PATH</c>.
/// </param>
/// <param name="RunDirectory">The directory for the guests' serial logs.</param>
internal sealed record LibvirtSettings(NodeName Node, string Uri, string RunDirectory)
{
    /// <summary>The accelerator: <c>tcg</c> works everywhere, <c>kvm</c> only on hosts that support it.</summary>
    public string Accelerator { get; init; } = "tcg";

    /// <summary>The machine type.</summary>
    public string Machine { get; init; } = "pc";

    /// <summary>The <see cref="CpuModel"/> of new guests; null for the highest level that the host supports.</summary>
    public string? Cpu { get; init; }

    /// <summary>
    /// The URI at which other nodes reach this libvirt for live migration; null disables live migration. <c>{host}</c>
    /// stands for the migration address.
    /// </summary>
    public string? MigrationUri { get; init; }

    /// <summary>Whether migrations are encrypted, with libvirt's own certificates.</summary>
    public bool MigratesOverTls { get; init; }

    /// <summary>Whether migrations are encrypted without certificates of the administrator's.</summary>
    internal bool EncryptsMigrations { get; init; }

    /// <summary>A directory that survives a reboot, for the XML of domains that were undefined here.</summary>
    public string StateDirectory { get; init; } = RunDirectory;

    /// <summary>The directories in which all nodes see the same files.</summary>
    public IReadOnlyList<string> SharedDirectories { get; init; } = [];

    /// <summary>How long libvirt and its guests may take to answer.</summary>
    public QmpTimeouts Timeouts { get; init; } = new();

    /// <summary>
    /// Why a connection URI cannot be used; null if it can. Other drivers and remote hosts are refused, because only
    /// local QEMU processes can be killed at lease expiry while libvirt hangs.
    /// </summary>
    public static string? Problem(string uri) =>
        !System.Uri.TryCreate(uri, UriKind.Absolute, out var parsed)
            ? "is not a URI; expected one such as qemu:///system"
        : parsed.Scheme.Split('+')[0] != "qemu"
            ? $"uses the driver '{parsed.Scheme.Split('+')[0]}'; only qemu is supported, "
                + "because its guests can be killed when libvirt hangs"
        : parsed.Host.Length > 0 ? $"points to the host {parsed.Host}; expected a local URI such as qemu:///system"
        : null;

    /// <summary>Why other nodes cannot reach libvirt at this URI; null if they can.</summary>
    public static string? MigrationProblem(string uri) =>
        System.Uri.TryCreate(uri.Replace("{host}", "host", StringComparison.Ordinal), UriKind.Absolute, out var parsed)
        && IsRemote(parsed)
            ? null
            : "is not a remote URI for this node's libvirt; expected one such as qemu+ssh://root@{host}/system or "
                + "qemu+tls://{host}/system";

    private static bool IsRemote(Uri uri) =>
        uri.Scheme.StartsWith("qemu+", StringComparison.Ordinal) && uri.Host.Length > 0;
}
