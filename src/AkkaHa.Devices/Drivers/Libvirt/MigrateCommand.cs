using System.Globalization;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>The <c>virsh</c> command of a live migration. It reads the destination's XML from its input.</summary>
internal static class MigrateCommand
{
    private const long BytesPerMib = 1024 * 1024;

    public static IReadOnlyList<string> Of(
        LibvirtSettings settings, Guid uuid, string domainXml, LibvirtDestination target, MigrationLimits limits,
        MigrationChannel? channel = null) =>
    [
        "migrate", "--live", "--p2p", "--suspend", "--abort-on-error", "--xml", "/dev/stdin",
        .. channel is { IsTunnelled: true }
            ? ["--tunnelled"]
            : (string[])["--migrateuri", $"tcp://{target.Host}", "--listen-address", HostText.Bare(target.Host)],
        .. limits.BandwidthBytes is { } bytes
            ? ["--bandwidth", Math.Max(1, bytes / BytesPerMib).ToString(CultureInfo.InvariantCulture)]
            : Array.Empty<string>(),
        .. limits.AutoConverge ? ["--auto-converge"] : Array.Empty<string>(),
        .. channel?.ServerName is { } server ? ["--tls", "--tls-destination", server] : Array.Empty<string>(),
        .. settings.MigratesOverTls ? ["--tls"] : Array.Empty<string>(),
        .. CephFuseDisks.NeedOverride(domainXml, Mounts.Table())
            ? ["--unsafe"]
            : Array.Empty<string>(),
        $"{uuid}", target.Uri,
    ];
}
