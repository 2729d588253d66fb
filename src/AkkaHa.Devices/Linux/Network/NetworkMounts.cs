using System.Text.RegularExpressions;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Network;

/// <summary>A file system of this host that comes over the network.</summary>
/// <param name="MountPoint">Where it is mounted.</param>
/// <param name="Server">The host it comes from; empty if the mount table does not name it.</param>
internal sealed record NetworkMount(string MountPoint, string Server)
{
    /// <summary>The address at which the kernel reaches an NFS server, whose name may lead elsewhere by now; else <see cref="Server"/>.</summary>
    public string Address { get => field ?? Server; init; }

    /// <summary>Those of this host.</summary>
    public static IReadOnlyList<NetworkMount> All() => Parse(File.ReadLines("/proc/self/mounts"));

    /// <summary>Those in a mount table (<c>/proc/self/mounts</c>), read without touching any of them.</summary>
    public static IReadOnlyList<NetworkMount> Parse(IEnumerable<string> mounts) =>
        [.. mounts.Select(line => line.Split(' ')).Where(fields => fields.Length > 2).Select(WithAddress).OfType<NetworkMount>()];

    // A mount of CIFS may go over to another address by itself.
    private static NetworkMount? WithAddress(string[] fields) =>
        Of(fields) is { } mount && fields is [_, _, "nfs" or "nfs4", var options, ..] && Regex.Match(options, "(?:^|,)addr=([^,]+)") is { Success: true } address
            ? mount with { Address = address.Groups[1].Value }
            : Of(fields);

    private static NetworkMount? Of(string[] fields) => fields[2] switch
    {
        // server:/export, [2001:db8::1]:/export; several servers of Ceph are divided by commas, the first stands for all.
        "nfs" or "nfs4" or "ceph" or "glusterfs" or "fuse.glusterfs" when ServerOf(fields[0].Split(',')[0]) is { } server => new(Mounts.Unescape(fields[1]), server),
        "cifs" or "smb3" when fields[0].TrimStart('/').Split('/')[0] is { Length: > 0 } server => new(Mounts.Unescape(fields[1]), server),
        "fuse.ceph-fuse" => new(Mounts.Unescape(fields[1]), ""),
        _ => null,
    };

    private static string? ServerOf(string source)
    {
        var bracketed = Regex.Match(source, @"\A\[([^\]]+)\]");
        return bracketed.Success ? bracketed.Groups[1].Value : source.Split(':')[0] is { Length: > 0 } name ? name : null;
    }
}
