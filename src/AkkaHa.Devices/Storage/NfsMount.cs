using System.Net;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Storage;

/// <summary>The options of an NFS mount that decide what the server keeps of a dead client.</summary>
/// <param name="Version">The protocol version, such as <c>3</c> or <c>4.2</c>.</param>
/// <param name="HasServerLocks">Whether byte-range locks reach the server.</param>
internal sealed record NfsMount(string Version, bool HasServerLocks)
{
    private const int DefaultPort = 2049;

    /// <summary>The server's address and port; null if the mount table lacks it.</summary>
    public IPEndPoint? Server { get; init; }

    /// <summary>The option that prevents a release of locks, such as <c>sec=krb5</c>; null if none does.</summary>
    public string? UnsupportedOption { get; init; }

    /// <summary>Whether another host can release this client's locks.</summary>
    public bool IsReleasable => Version is "4.1" or "4.2" && UnsupportedOption is null;

    /// <summary>The mount that a path is on; null if that is not NFS. It touches no storage.</summary>
    /// <param name="path">An absolute path. Links are not followed.</param>
    /// <param name="mounts">A mount table; null for that of this process.</param>
    public static NfsMount? Of(string path, IReadOnlyList<MountEntry>? mounts = null) =>
        Mounts.EntryOf(path, mounts) is { Mount.Type: "nfs" or "nfs4" } entry ? Of(entry.Options) : null;

    /// <summary>An NFS mount with these options.</summary>
    public static NfsMount Of(IReadOnlyList<string> options)
    {
        string? Value(string key) =>
            options.FirstOrDefault(option => option.StartsWith($"{key}=", StringComparison.Ordinal))?[(key.Length + 1)..];
        string? Unless(string key, params string[] supported) =>
            Value(key) is { } value && !supported.Contains(value) ? $"{key}={value}" : null;
        var port = ushort.TryParse(Value("port"), out var given) && given > 0 ? given : DefaultPort;
        var hasLocalLocks = options.Any(option => option is "nolock" or "local_lock=all" or "local_lock=posix");
        return new NfsMount(Value("vers") ?? "", !hasLocalLocks)
        {
            Server = IPAddress.TryParse(Value("addr"), out var address) ? new IPEndPoint(address, port) : null,
            UnsupportedOption = Unless("sec", "sys") ?? Unless("xprtsec", "none") ?? Unless("proto", "tcp", "tcp6"),
        };
    }
}
