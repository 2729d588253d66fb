using System.Collections.Immutable;
using System.Net;

namespace AkkaHa.Core.Model;

/// <summary>
/// What a disk is, as far as its name tells. People and QEMU write one disk in many ways; all of them give the same identity. What only a node can see,
/// such as links, mounts and the numbers of devices, is found out where the guest is started.
/// </summary>
/// <param name="Key">What it is, without the servers that it is asked of.</param>
/// <param name="Servers">Those servers, any of which will do; empty where the key alone tells.</param>
public sealed record DiskIdentity(string Key, ImmutableArray<string> Servers)
{
    /// <summary>Whether its name tells which disk it is.</summary>
    public bool IsKnown { get; init; } = true;

    /// <summary>Whether it only lies below the disk: a backing file, the device under a volume. Others may have it so, too, and nobody as a disk.</summary>
    public bool IsBelow { get; init; }

    /// <summary>Where a node can look what it really is; null for what it reaches over the network.</summary>
    public string? Path { get; init; }

    /// <summary>The socket of the node behind which an NBD server exports it; null for any other disk.</summary>
    internal (string Path, string Export)? Socket { get; init; }

    /// <summary>The name under which a node tells what it sees behind it; null where the key tells all.</summary>
    public string? Place => Path ?? (Socket is not null ? Key : Servers.IsEmpty ? null : $"{Key} on {string.Join(' ', Servers)}");

    /// <summary>Whether two guests that have these disks would harm each other. In doubt they would.</summary>
    public bool ClashesWith(DiskIdentity other) =>
        Key == other.Key && !(IsBelow && other.IsBelow)
        && (Servers.IsEmpty || other.Servers.IsEmpty || Servers.Any(one => other.Servers.Any(two => MayBeOne(one, two))));

    /// <summary>A server in one spelling: letter case, a dot at the end and the ways to write an address make no other server of it.</summary>
    internal static string Server(string host)
    {
        var name = host.Trim('[', ']').TrimEnd('.').ToLowerInvariant();
        return IPAddress.TryParse(name, out var address) ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString() : name;
    }

    // A name may stand for any address, and a short name for a long one.
    private static bool MayBeOne(string one, string other) =>
        one == other || IPAddress.TryParse(one, out _) != IPAddress.TryParse(other, out _)
        || one.StartsWith(other + ".", StringComparison.Ordinal) || other.StartsWith(one + ".", StringComparison.Ordinal);
}
