using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// Libvirt's log of a domain. It tells why a domain has ended if libvirt's event was missed. The reason is written
/// before the process is ended (<c>qemuProcessStop</c>).
/// </summary>
internal sealed partial class DomainLog : IDisposable
{
    /// <summary>What follows from <see cref="IsSilent"/>, for people.</summary>
    public const string Silence = "libvirt could not log the reason, so it may have been migrated";

    private const int TailBytes = 16 * 1024;

    // The log's folder and those above it: who cleans up may make them anew.
    private const int HeldFolders = 3;

    private readonly List<SafeFileHandle> _held = [];
    private readonly List<string> _ways = [];
    private readonly string _name;
    private readonly bool _wasThere;
    private readonly string _startedAt;

    /// <summary>Finds the log while the guest lives. Libvirt may run in a container, so the folder is looked up as the guest's process sees it, and held.</summary>
    public DomainLog(int process, string domain, string uri)
    {
        var folder = new Uri(uri).AbsolutePath == "/session" ? Path.Combine(CacheOfUser, "libvirt/qemu/log") : "/var/log/libvirt/qemu";
        for (var above = folder; above is not null && _held.Count < HeldFolders; above = Path.GetDirectoryName(above))
        {
            if (LibC.Open(FormattableString.Invariant($"/proc/{process}/root{above}"), LibC.OReadOnly | LibC.OCloseOnExec, 0) is not (>= 0 and var held))
                continue;
            _held.Add(new SafeFileHandle(held, ownsHandle: true));
            _ways.Add(FormattableString.Invariant($"/proc/self/fd/{held}/{Path.GetRelativePath(above, folder)}"));
        }

        if (_ways.Count == 0)
            _ways.Add(folder);
        _name = domain + ".log";
        var tails = Tails().ToList();
        _wasThere = tails.Count > 0;
        _startedAt = tails.Select(StartOfOpenRun).Max(StringComparer.Ordinal) ?? "";
    }

    /// <summary>
    /// Whether it tells of no end, and libvirt may be unable to write one: the disk is full, or somebody has removed the log or its folder. A log that takes lines would tell of
    /// a migration already, so a crash does not wait for libvirt.
    /// </summary>
    public bool IsSilent => _wasThere && !Reasons().Any() && !_ways.Exists(way => TakesLines(Path.Combine(way, _name)));

    /// <summary>Why the newest run that a log tells of has ended; null where it does not say.</summary>
    /// <param name="text">The end of the log.</param>
    /// <param name="startedAt">When the run began, as the log writes times. An earlier end is that of another run.</param>
    public static string? ReasonOfEnd(string text, string startedAt) =>
        StartOrEnd().Matches(text) is [.., { Groups: var last }] && last["reason"].Success && string.CompareOrdinal(last["at"].Value, startedAt) >= 0 ? last["reason"].Value : null;

    /// <summary>Whether the guest has left by a migration; false also where the log cannot be read.</summary>
    public bool TellsOfMigration() => Reasons().Contains("migrated");

    /// <summary>Whether libvirt has logged the end of this run, or there is no log to wait for.</summary>
    public bool IsComplete => !_wasThere || Reasons().Any();

    /// <summary>Whether the guest powered itself off. libvirt also logs a foreign SIGTERM as a shutdown.</summary>
    public bool TellsOfShutdown() =>
        Tails().Any(tail => ReasonOfEnd(tail, _startedAt) == "shutdown" && IsSignalOfLibvirt(tail) != false);

    /// <summary>Whether libvirt has told QEMU to exit, as it does after a shutdown.</summary>
    public bool WasEndedByLibvirt() => Tails().Any(tail => IsSignalOfLibvirt(tail) == true);

    /// <inheritdoc />
    public void Dispose() => _held.ForEach(folder => folder.Dispose());

    private IEnumerable<string> Reasons() => Tails().Select(tail => ReasonOfEnd(tail, _startedAt)).OfType<string>();

    // The ways may lead to different files: a folder that was renamed still has the old log, and so has one that a mount had covered.
    private IEnumerable<string> Tails() => _ways.Select(way => Tail(Path.Combine(way, _name))).OfType<string>();

    /// <summary>When the newest run began; null if the log tells of none, or of its end.</summary>
    private static string? StartOfOpenRun(string text) => StartOrEnd().Matches(text) is [.., { Groups: var last }] && !last["reason"].Success ? last["at"].Value : null;

    /// <summary>Whether libvirt has sent the signal that QEMU exited on; null if there was none.</summary>
    private static bool? IsSignalOfLibvirt(string tail)
    {
        var run = tail[Math.Max(0, tail.LastIndexOf(": starting up ", StringComparison.Ordinal))..];
        if (Signal().Match(run) is not { Success: true } signal)
            return null;
        return int.TryParse(signal.Groups["pid"].Value, CultureInfo.InvariantCulture, out var sender)
            && ProcessStat.Read(sender)?.Name is "libvirtd" or "virtqemud";
    }

    private static bool TakesLines(string path)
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

    private static string CacheOfUser =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } cache ? cache : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");

    [GeneratedRegex(@"(?<at>[0-9-]{10} [0-9:.]{12})\+0000: (starting up |shutting down, reason=(?<reason>\w+))")]
    private static partial Regex StartOrEnd();

    [GeneratedRegex(@"terminating on signal [0-9]+( from pid (?<pid>[0-9]+))?")]
    private static partial Regex Signal();
}
