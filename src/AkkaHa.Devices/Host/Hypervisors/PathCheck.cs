using AkkaHa.Devices.Host.Standby;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Storage;

namespace AkkaHa.Devices.Host.Hypervisors;

internal enum PathNeed
{
    Exists,

    /// <summary>It must be executable.</summary>
    Program,

    /// <summary>The backing files that the image's header names must exist too.</summary>
    Chain,
}

/// <summary>A path that a start needs. One that is null or not absolute is not checked.</summary>
internal sealed record NeededPath(
    string User, string? Path, PathNeed Need = PathNeed.Exists, string Remedy = NeededPath.Copy)
{
    public const string Copy = "copy it there, or mount its storage";

    /// <summary>Other paths, each of which makes this one unnecessary.</summary>
    public IReadOnlyList<string> Unless { get; init; } = [];

    /// <summary>How QEMU opens it; null for no check of permissions. It only reads the rest of a chain.</summary>
    public ImageAccess? Access { get; init; }
}

/// <summary>Finds the paths that this host certainly lacks. It writes nothing, and survives a hung share.</summary>
/// <param name="local">Maps a path of the platform to one for this process.</param>
/// <param name="time">The clock.</param>
internal sealed class PathCheck(Func<string, string> local, TimeProvider time)
{
    private const int MaxChainLength = 200;
    private const UnixFileMode Execute =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(2);

    private readonly DeviceThread _thread = new("path-check");

    /// <summary>A value that changes with these local files and directories.</summary>
    public static string Stamp(IEnumerable<string> paths) =>
        string.Join(' ', paths.Select(path => Path.Exists(path) ? File.GetLastWriteTimeUtc(path).Ticks : 0));

    public async Task<List<string>> MissingAsync(IReadOnlyList<NeededPath> needed) =>
        (await InspectAsync(needed).ConfigureAwait(false)).Missing;

    /// <summary>The paths that are missing, and those that QEMU's user may not open.</summary>
    public async Task<(List<string> Missing, List<string> Denied)> InspectAsync(IReadOnlyList<NeededPath> needed)
    {
        try
        {
            return needed.Count == 0
                ? ([], [])
                : await _thread.RunAsync(() => Inspect(needed), _timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The storage's probe reports a hung share.
            return ([], []);
        }
    }

    private (List<string> Missing, List<string> Denied) Inspect(IReadOnlyList<NeededPath> needed)
    {
        (List<string> missing, List<string> denied) = ([], []);
        foreach (var file in needed)
        {
            var access = file.Access;
            foreach (var path in Chain(file).Take(MaxChainLength))
            {
                if (Lacks(path, file.Need) && file.Unless.All(other => Lacks(other, file.Need)))
                    missing.Add($"{file.User} needs {path} ({file.Remedy})");
                else if (access?.Refusal(local(path)) is { } refusal)
                    denied.Add($"{file.User} needs {path}, which is closed to QEMU's user: {refusal}");
                access = access is null ? null : access with { Writes = false };
            }
        }

        return (missing, denied);
    }

    private IEnumerable<string> Chain(NeededPath file)
    {
        var path = file.Path;
        while (path is ['/', ..])
        {
            yield return path;
            var backing = file.Need == PathNeed.Chain ? ImageFiles.Of(local(path)).Backing : null;
            path = backing is null || backing.Contains(':', StringComparison.Ordinal)
                ? null
                : Path.Combine(Path.GetDirectoryName(path)!, backing);
        }
    }

    private bool Lacks(string path, PathNeed need)
    {
        try
        {
            // A link in another root would be followed in this one.
            var own = local(path);
            if (OperatingSystem.IsWindows() || (own != path && new FileInfo(own).LinkTarget is not null))
                return false;
            return (File.GetUnixFileMode(own) & Execute) == 0 && need == PathNeed.Program;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // With root squashing QEMU's user may read what root cannot.
            return e is FileNotFoundException or DirectoryNotFoundException;
        }
    }
}
