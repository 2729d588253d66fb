using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.Ipmi;

/// <summary>A home directory for ipmitool that overrides its vendor registry with a minimal one.</summary>
/// <remarks>
/// ipmitool 1.8.19 parses the system's registry of 5 MB at every start. That is most of a call's CPU time, and a
/// failover makes about ten calls in a row. Fencing needs no vendor names. See FILES in ipmitool(1).
/// </remarks>
internal sealed class IpmitoolHome(string directory)
{
    // ipmitool refuses to start with an empty registry.
    private const string Registry = "0\n  Reserved\n";

    private readonly Lazy<Dictionary<string, string?>> _environment = new(() => Create(directory));

    /// <summary>The variables that select it; none if it cannot be written, which only costs time.</summary>
    public IReadOnlyDictionary<string, string?> Environment => _environment.Value;

    private static Dictionary<string, string?> Create(string directory)
    {
        var file = Path.Combine(directory, ".local/usr/share/misc/enterprise-numbers.txt");
        // The daemon creates the run directory, with its own permissions.
        if (!Directory.Exists(Path.GetDirectoryName(directory)))
            return [];
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            // Other processes may be reading it, so it is never truncated in place.
            AtomicFile.Write(file, Registry, FileStyle.Plain with { DraftSuffix = null });
            return new() { ["HOME"] = Path.GetFullPath(directory) };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
