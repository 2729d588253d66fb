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

    public async Task<List<string>> MissingAsync(IReadOnlyList<NeededPath> needed)
    {
        List<string> Missing() =>
        [
            .. from file in needed
               from path in Chain(file).Take(MaxChainLength)
               where Lacks(path, file.Need) && file.Unless.All(other => Lacks(other, file.Need))
               select $"{file.User} needs {path} ({file.Remedy})",
        ];
        try
        {
            return needed.Count == 0 ? [] : await _thread.RunAsync(Missing, _timeout, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            // The storage's probe reports a hung share.
            return [];
        }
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
