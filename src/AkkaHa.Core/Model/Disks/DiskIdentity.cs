using System.Collections.Immutable;
using System.Net;

namespace AkkaHa.Core.Model;

/// <summary>
/// Identifies a disk from its name. All spellings of one disk give the same identity. Links, mounts and device numbers
/// are resolved later, on the node that starts the guest.
/// </summary>
/// <param name="Key">The disk, without its servers.</param>
/// <param name="Servers">The servers that each provide it; empty if the key alone identifies it.</param>
internal sealed record DiskIdentity(string Key, ImmutableArray<string> Servers)
{
    /// <summary>Whether the name identifies a disk.</summary>
    public bool IsKnown { get; init; } = true;

    /// <summary>
    /// Whether it only backs the disk, as a backing file or a volume's device does. Guests may share it in that role,
    /// but none may use it as a disk.
    /// </summary>
    public bool IsBelow { get; init; }

    /// <summary>The local path that a node can resolve; null for a network disk.</summary>
    public string? Path { get; init; }

    /// <summary>The local socket and export of an NBD disk; null for any other disk.</summary>
    internal (string Path, string Export)? Socket { get; init; }

    /// <summary>The name under which a node reports what it resolves to; null if the key suffices.</summary>
    public string? Place => Path ?? (Socket is not null ? Key : Servers.IsEmpty ? null : $"{Key} on {string.Join(' ', Servers)}");

    /// <summary>Whether two guests with these disks would conflict. True if that is uncertain.</summary>
    public bool ClashesWith(DiskIdentity other) =>
        Key == other.Key && !(IsBelow && other.IsBelow)
        && (Servers.IsEmpty || other.Servers.IsEmpty || Servers.Any(one => other.Servers.Any(two => MayBeSameServer(one, two))));

    /// <summary>Normalizes a server's letter case, trailing dot and address notation.</summary>
    internal static string Server(string host)
    {
        var name = host.Trim('[', ']').TrimEnd('.').ToLowerInvariant();
        return IPAddress.TryParse(name, out var address)
            ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
            : name;
    }

    // A name may resolve to any address, and a short name may stand for a qualified one.
    private static bool MayBeSameServer(string one, string other) =>
        one == other || IPAddress.TryParse(one, out _) != IPAddress.TryParse(other, out _)
        || one.StartsWith(other + ".", StringComparison.Ordinal) || other.StartsWith(one + ".", StringComparison.Ordinal);
}
