namespace AkkaHa.Devices.Storage;

/// <summary>The options of an NFS mount that decide what the server keeps of a dead client.</summary>
/// <param name="Version">The protocol version, such as <c>3</c> or <c>4.2</c>.</param>
/// <param name="HasServerLocks">Whether byte-range locks reach the server.</param>
internal sealed record NfsMount(string Version, bool HasServerLocks)
{
    /// <summary>The mount that a path is on; null if that is not NFS. It touches no storage.</summary>
    /// <param name="path">An absolute path. Links are not followed.</param>
    /// <param name="mounts">The lines of a mount table; null for that of this process.</param>
    public static NfsMount? Of(string path, IEnumerable<string>? mounts = null)
    {
        if (Mounts.EntryOf(path, mounts) is not [_, _, "nfs" or "nfs4", var list, ..])
            return null;
        var options = list.Split(',');
        return new NfsMount(
            options.FirstOrDefault(option => option.StartsWith("vers=", StringComparison.Ordinal))?.Split('=')[1] ?? "",
            !options.Any(option => option is "nolock" or "local_lock=all" or "local_lock=posix"));
    }
}
