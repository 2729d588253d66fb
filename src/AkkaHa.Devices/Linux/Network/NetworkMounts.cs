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

    public static IReadOnlyList<NetworkMount> All() => Parse(File.ReadLines("/proc/self/mounts"));

    /// <summary>Parses a mount table (<c>/proc/self/mounts</c>), without accessing any mount.</summary>
    public static IReadOnlyList<NetworkMount> Parse(IEnumerable<string> mounts) =>
        [.. mounts.Select(line => line.Split(' ')).Where(fields => fields.Length > 2)
            .Select(WithAddress).OfType<NetworkMount>()];

    // NFS only, because a CIFS mount may switch to another address by itself.
    private static NetworkMount? WithAddress(string[] fields) =>
        Of(fields) is { } mount
        && fields is [_, _, "nfs" or "nfs4", var options, ..]
        && Regex.Match(options, "(?:^|,)addr=([^,]+)") is { Success: true } address
            ? mount with { Address = address.Groups[1].Value }
            : Of(fields);

    private static NetworkMount? Of(string[] fields) => fields[2] switch
    {
        // A volume file names the servers.
        "glusterfs" or "fuse.glusterfs" when fields[0].StartsWith('/') => new(Mounts.Unescape(fields[1]), ""),
        // server:/export or [2001:db8::1]:/export. Ceph separates several servers by commas; the first is used.
        "nfs" or "nfs4" or "ceph" or "glusterfs" or "fuse.glusterfs"
            when ServerOf(fields[0].Split(',')[0]) is { } server => new(Mounts.Unescape(fields[1]), server),
        "cifs" or "smb3" when fields[0].TrimStart('/').Split('/')[0] is { Length: > 0 } server =>
            new(Mounts.Unescape(fields[1]), server),
        "fuse.ceph-fuse" => new(Mounts.Unescape(fields[1]), ""),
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
