using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Linux.Host;

/// <summary>Finds the small files of a data directory that are damaged. Their readers ignore them silently.</summary>
internal static class DamagedFiles
{
    public const string Suffix = ".damaged";

    private static readonly EnumerationOptions Everything = new()
    {
        RecurseSubdirectories = true,
        MaxRecursionDepth = 1,
        AttributesToSkip = FileAttributes.ReparsePoint,
    };

    /// <summary>Keeps a copy of each damaged file, and returns those that had none yet.</summary>
    /// <remarks>The original stays until its owner rewrites it, because some mean more than their absence.</remarks>
    public static List<string> Find(string directory) =>
        BestEffort.Read(() => Directory.GetFiles(directory, "*", Everything))
            ?.Where(file => CheckedFile.IsSealed(file) && BestEffort.Read(() => IsNewlyDamaged(file))).ToList() ?? [];

    private static bool IsNewlyDamaged(string file)
    {
        if (CheckedFile.ReadBytes(file) is not null)
            return false;
        var (content, copy) = (File.ReadAllBytes(file), file + Suffix);
        if (File.Exists(copy) && File.ReadAllBytes(copy).SequenceEqual(content))
            return false;
        BestEffort.Try(() => AtomicFile.Write(copy, content, FileStyle.Plain with { IsPrivate = true }));
        return true;
    }
}
