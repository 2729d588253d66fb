using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Host.Qemu;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Drivers.Qemu;

/// <summary>The settings of the QEMU driver on this node.</summary>
/// <param name="Node">This node. Each guest gets it (<c>-fw_cfg</c>), so that a disk can record its writer.</param>
/// <param name="RunDirectory">
/// Holds the guests' pidfiles, sockets and logs. It must be short: a socket's path has at most 107 bytes.
/// </param>
internal sealed record QemuSettings(NodeName Node, string RunDirectory)
{
    /// <summary>The program; <c>qemu-system-i386</c> is enough for small guests.</summary>
    public string Program { get; init; } = "qemu-system-x86_64";

    /// <summary>The accelerator: <c>tcg</c> works everywhere, <c>kvm</c> only on hosts that support it.</summary>
    public string Accelerator { get; init; } = "tcg";

    /// <summary>The machine type of guests that name none.</summary>
    public string Machine { get; init; } = "pc";

    /// <summary>The <see cref="CpuModel"/> of new guests; null for the highest level that the host supports.</summary>
    public string? Cpu { get; init; }

    /// <summary>The user that QEMU runs as: a name or <see cref="QemuUser.Auto"/>. Null for the daemon's.</summary>
    public string? User { get; init; }

    public bool Sandbox { get; init; }

    /// <summary>The storages, which supply the logins for disks that QEMU accesses directly.</summary>
    public IReadOnlyCollection<StorageDefinition> Storages { get; init; } = [];

    public BridgeAccess Bridges { get; init; } = new();

    /// <summary>The name under which a guest reads its node from the firmware configuration.</summary>
    public string NodeKey { get; init; } = "opt/i";

    /// <summary>
    /// Sends writes through the host's cache (<c>writethrough</c>). Only for labs on a file system without O_DIRECT,
    /// where a disk is otherwise refused.
    /// </summary>
    public bool AllowHostCache { get; init; }

    /// <summary>
    /// The directory with <c>ca-cert.pem</c>, <c>server-cert.pem</c>, <c>server-key.pem</c>, <c>client-cert.pem</c> and
    /// <c>client-key.pem</c> for encrypted, mutually authenticated migrations; null for plain text. An additional
    /// <c>dh-params.pem</c> (a named group, <c>openssl genpkey -genparam</c>) saves seconds per incoming migration.
    /// </summary>
    public string? MigrationTlsDirectory { get; init; }

    /// <summary>Whether an incoming migration gets certificates of its own, which its source must then use.</summary>
    internal Func<bool> EncryptsIncoming { get; init; } = () => false;

    /// <summary>Limits the guests' memory and CPU time; null for no limits.</summary>
    public GuestCgroup? Cgroup { get; init; }

    public QmpTimeouts Timeouts { get; init; } = new();

    /// <summary>Whether a canary locks its image even on NFS, so that a drill meets the locks of real guests.</summary>
    public bool LocksCanaries { get; init; }
}
