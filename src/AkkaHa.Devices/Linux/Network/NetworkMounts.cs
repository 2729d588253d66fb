using System.Net;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Linux.Network;

/// <summary>A mounted network file system. <c>Server</c> is empty if the mount table does not name it.</summary>
internal sealed record NetworkMount(string MountPoint, string Server)
{
    /// <summary>
    /// The address that the kernel uses for an NFS server, whose name may now resolve to another one. For other file
    /// systems, <see cref="Server"/>.
    /// </summary>
    public string Address { get => field ?? Server; init; }

    public static IReadOnlyList<NetworkMount> All() => In(Mounts.Table());

    public static IReadOnlyList<NetworkMount> In(IEnumerable<MountEntry> mounts) =>
    [
        .. from entry in mounts
           let server = ServerOf(entry.Mount)
           where server is not null
           select new NetworkMount(entry.Mount.Point, server) { Address = AddressOf(entry) ?? server },
    ];

    // NFS only, because a CIFS mount may switch to another address by itself.
    private static string? AddressOf(MountEntry entry) => entry.Mount.Type is "nfs" or "nfs4"
        ? Array.Find(entry.Options, option => option.StartsWith("addr=", StringComparison.Ordinal))?["addr=".Length..]
        : null;

    private static string? ServerOf(Mount mount) => mount.Type switch
    {
        // A volume file names the servers.
        "glusterfs" or "fuse.glusterfs" when mount.Source.StartsWith('/') => "",
        // server:/export or [2001:db8::1]:/export. Ceph separates several servers by commas; the first is used.
        "nfs" or "nfs4" or "ceph" or "glusterfs" or "fuse.glusterfs" => ServerOf(mount.Source.Split(',')[0]),
        "cifs" or "smb3" when mount.Source.TrimStart('/').Split('/')[0] is { Length: > 0 } server => server,
        "fuse.ceph-fuse" => "",
        _ => null,
    };

    private static string? ServerOf(string source)
    {
        var bracketed = Regex.Match(source, @"\A\[([^\]]+)\]");
        if (bracketed.Success)
            return bracketed.Groups[1].Value;

        // GlusterFS takes an IPv6 address without brackets.
        var server = source[..Math.Max(0, source.LastIndexOf(':'))];
        return IPAddress.TryParse(server, out _) ? server : source.Split(':')[0] is { Length: > 0 } name ? name : null;
    }
}
