using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Inventory.Libvirt;

/// <summary>
/// libvirt's log of a domain. It shows why the domain stopped if libvirt's event was missed. libvirt logs the reason
/// before it kills the process (<c>qemuProcessStop</c>).
/// </summary>
internal sealed partial class DomainLog : IDisposable
{
    /// <summary>The explanation for operators when <see cref="MayLackReason"/> is true.</summary>
    public const string MissingReasonText = "libvirt could not log the reason, so it may have been migrated";

    private const int TailBytes = 16 * 1024;

    // The log directory and its parents, because a cleanup may delete and recreate them.
    private const int HeldDirectories = 3;

    private readonly List<SafeFileHandle> _held = [];
    private readonly List<string> _directories = [];
    private readonly string _name;
    private readonly bool _existed;
    private readonly string _startedAt;

    /// <summary>
    /// Locates the log while the guest runs. libvirt may run in a container, so the directory is resolved through the
    /// guest's process and kept open.
    /// </summary>
    public DomainLog(int process, string domain, string uri)
    {
        var directory = new Uri(uri).AbsolutePath == "/session"
            ? Path.Combine(UserCacheDirectory, "libvirt/qemu/log")
            : "/var/log/libvirt/qemu";
        for (var ancestor = directory; ancestor is not null && _held.Count < HeldDirectories; ancestor = Path.GetDirectoryName(ancestor))
        {
            var path = FormattableString.Invariant($"/proc/{process}/root{ancestor}");
            if (LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0) is not (>= 0 and var held))
                continue;
            _held.Add(new SafeFileHandle(held, ownsHandle: true));
            _directories.Add(FormattableString.Invariant($"/proc/self/fd/{held}/{Path.GetRelativePath(ancestor, directory)}"));
        }

        if (_directories.Count == 0)
            _directories.Add(directory);
        _name = domain + ".log";
        var tails = Tails().ToList();
        _existed = tails.Count > 0;
        _startedAt = tails.Select(StartOfOpenRun).Max(StringComparer.Ordinal) ?? "";
    }

    /// <summary>
    /// Whether the log shows no exit and libvirt may be unable to write one, because the disk is full or the log or its
    /// directory was removed. A writable log would already show a migration, so a crash need not wait for libvirt.
    /// </summary>
    public bool MayLackReason => _existed && !Reasons().Any() && !_directories.Exists(directory => CanLogExit(Path.Combine(directory, _name)));

    /// <summary>Why the last run in the log stopped; null if no reason is logged.</summary>
    /// <param name="text">The tail of the log.</param>
    /// <param name="startedAt">When the run began, in the log's format. An earlier exit is another run's.</param>
    public static string? ExitReason(string text, string startedAt)
    {
        if (StartOrEnd().Matches(text) is not [.., { Groups: var last }] || !last["reason"].Success)
            return null;
        var belongsToRun = string.CompareOrdinal(last["at"].Value, startedAt) >= 0;
        return belongsToRun ? last["reason"].Value : null;
    }

    /// <summary>Whether the guest migrated away; false if the log cannot be read.</summary>
    public bool ShowsMigration() => Reasons().Contains("migrated");

    public bool ShowsSave() => Reasons().Contains("saved");

    public bool ShowsRevert() => Reasons().Contains("from snapshot");

    public bool ShowsFailedStart() => Reasons().Contains("failed");

    /// <summary>Whether the log has all of this run, and libvirt has not begun a migration in it.</summary>
    public bool RulesOutMigration() => _directories.Select(directory => Path.Combine(directory, _name)).Any(path =>
        CanLogExit(path) && Tail(path) is { } tail
        && !LastRun(tail).Contains(": initiating migration", StringComparison.Ordinal));

    /// <summary>Whether libvirt has logged the exit of this run, or there is no log to wait for.</summary>
    public bool IsComplete => !_existed || Reasons().Any();

    /// <summary>Whether the guest powered itself off. libvirt also logs anyone else's SIGTERM as a shutdown.</summary>
    public bool ShowsShutdown() =>
        Tails().Any(tail => ExitReason(tail, _startedAt) == "shutdown" && IsSignalFromLibvirt(tail) != false);

    public bool WasSignaledByLibvirt() => Tails().Any(tail => IsSignalFromLibvirt(tail) == true);

    public void Dispose() => _held.ForEach(directory => directory.Dispose());

    private IEnumerable<string> Reasons() => Tails().Select(tail => ExitReason(tail, _startedAt)).OfType<string>();

    // The paths may lead to different files: a directory that was renamed or mounted over still has the old log.
    private IEnumerable<string> Tails() => _directories.Select(directory => Tail(Path.Combine(directory, _name))).OfType<string>();

    /// <summary>When the last run began; null if the log shows no run, or shows its exit.</summary>
    private static string? StartOfOpenRun(string text) =>
        StartOrEnd().Matches(text) is [.., { Groups: var last }] && !last["reason"].Success ? last["at"].Value : null;

    /// <summary>Whether libvirt has sent the signal that QEMU exited on; null if there was none.</summary>
    private static bool? IsSignalFromLibvirt(string tail)
    {
        if (Signal().Match(LastRun(tail)) is not { Success: true } signal)
            return null;
        return int.TryParse(signal.Groups["pid"].Value, CultureInfo.InvariantCulture, out var sender)
            && ProcessStat.Read(sender)?.Name is "libvirtd" or "virtqemud";
    }

    private static string LastRun(string tail) =>
        tail[Math.Max(0, tail.LastIndexOf(": starting up ", StringComparison.Ordinal))..];

    private static bool CanLogExit(string path)
    {
        try
        {
            if (StartOfOpenRun(Tail(path) ?? "") is null)
                return false;
            // Nothing is written. This fails on a file system that has become read-only.
            File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete).Dispose();
            return new DriveInfo(path).AvailableFreeSpace >= TailBytes;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string? Tail(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var tail = new byte[TailBytes];
            var length = RandomAccess.Read(file, tail, Math.Max(0, RandomAccess.GetLength(file) - TailBytes));
            return Encoding.UTF8.GetString(tail, 0, length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string UserCacheDirectory =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } cache
            ? cache
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");

    [GeneratedRegex(@"(?<at>[0-9-]{10} [0-9:.]{12})\+0000: (starting up |shutting down, reason=(?<reason>from snapshot|\w+))")]
    private static partial Regex StartOrEnd();

    [GeneratedRegex(@"terminating on signal [0-9]+( from pid (?<pid>[0-9]+))?")]
    private static partial Regex Signal();
}
