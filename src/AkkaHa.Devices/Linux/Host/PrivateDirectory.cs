namespace AkkaHa.Devices.Linux.Host;

/// <summary>Keeps other users out of a node's directories, also those that an earlier version left open.</summary>
internal static class PrivateDirectory
{
    private const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    // What holds definitions, secrets, or the output of guests and tools.
    private static readonly string[] Confidential =
    [
        "journal.db*", "events.db*", "credentials", "alerts-*.json", "maintenance.log", "platform-storages.conf",
        "domains", "rehearsal", "boot-*", "config-staged", "config-check", "vm-*.serial", "vm-*.log",
    ];

    /// <summary>Creates the directory if it is missing, and closes it and its confidential entries.</summary>
    /// <param name="directory">The data directory or the run directory.</param>
    /// <param name="neededByOthers">
    /// Paths that other users must reach, such as QEMU's. A directory that contains one keeps its mode, and so does a
    /// public one such as <c>/tmp</c>.
    /// </param>
    /// <returns>Null on success; otherwise the reason.</returns>
    public static string? Close(string directory, IEnumerable<string> neededByOthers)
    {
        if (OperatingSystem.IsWindows())
            return null;
        try
        {
            var own = Directory.CreateDirectory(directory);
            var prefix = Path.TrimEndingDirectorySeparator(own.FullName) + '/';
            var isShared = own.UnixFileMode.HasFlag(UnixFileMode.StickyBit)
                || neededByOthers.Any(path => $"{path}/".StartsWith(prefix, StringComparison.Ordinal));
            var entries = Confidential.SelectMany(own.GetFileSystemInfos).Where(entry => entry.LinkTarget is null);
            foreach (var entry in isShared ? entries : entries.Prepend(own))
            {
                if (entry.Exists && (entry.UnixFileMode & ~Owner) != 0)
                    entry.UnixFileMode &= Owner;
            }

            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }
}
