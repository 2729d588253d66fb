using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Qmp;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>Guests that libvirt's QEMU driver runs on this node.</summary>
/// <param name="Node">This node; told to each guest, so that a disk can say who wrote it and a later daemon finds what is its own.</param>
/// <param name="Uri">The connection: <c>qemu:///system</c>, <c>qemu:///session</c>, <c>qemu+unix:///session?socket=PATH</c>.</param>
/// <param name="RunDirectory">Where the serial output of the guests is kept.</param>
public sealed record LibvirtSettings(NodeName Node, string Uri, string RunDirectory)
{
    /// <summary>How instructions are run: <c>tcg</c> works everywhere, <c>kvm</c> is for hosts known to have it.</summary>
    public string Accelerator { get; init; } = "tcg";

    /// <summary>The machine type.</summary>
    public string Machine { get; init; } = "pc";

    /// <summary>The processor model of new guests (<see cref="CpuModel"/>); null for the highest level that the host has.</summary>
    public string? Cpu { get; init; }

    /// <summary>How the libvirt of another node reaches this one's, for guests that move while they run; <c>{host}</c> in it is the address for migrations. Null where none does.</summary>
    public string? MigrationUri { get; init; }

    /// <summary>Whether a guest's memory travels encrypted, with libvirt's own certificates.</summary>
    public bool MigratesOverTls { get; init; }

    /// <summary>A directory that survives a reboot, for the XML of domains that were undefined here.</summary>
    public string StateDirectory { get; init; } = RunDirectory;

    /// <summary>The directories in which all nodes see the same files.</summary>
    public IReadOnlyList<string> SharedDirectories { get; init; } = [];

    /// <summary>How long libvirt and its guests may take to answer.</summary>
    public QmpTimeouts Timeouts { get; init; } = new();

    /// <summary>
    /// Null if this connection can be used. Only QEMU's processes on this very host can be killed at the end of a lease while libvirt hangs, so
    /// other drivers and other hosts are refused.
    /// </summary>
    public static string? Problem(string uri) =>
        !System.Uri.TryCreate(uri, UriKind.Absolute, out var parsed)
            ? "is not a URI; expected one such as qemu:///system"
        : parsed.Scheme.Split('+')[0] != "qemu"
            ? $"uses the driver '{parsed.Scheme.Split('+')[0]}'; only qemu is supported, "
                + "because its guests can be killed when libvirt hangs"
        : parsed.Host.Length > 0 ? $"points to the host {parsed.Host}; expected a local URI such as qemu:///system"
        : null;

    /// <summary>Null if other nodes can reach a libvirt by this.</summary>
    public static string? MigrationProblem(string uri) =>
        System.Uri.TryCreate(uri.Replace("{host}", "host", StringComparison.Ordinal), UriKind.Absolute, out var parsed) && parsed.Scheme.StartsWith("qemu+", StringComparison.Ordinal) && parsed.Host.Length > 0
            ? null
            : "is not a remote URI for this node's libvirt; expected one such as qemu+ssh://root@{host}/system or "
                + "qemu+tls://{host}/system";
}
