using System.Text;
using System.Text.RegularExpressions;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>
/// Libvirt's log of a domain. Libvirt forgets a transient domain when it ends, so only the log tells why it did. The reason is written before the process is ended
/// (<c>qemuProcessStop</c>).
/// </summary>
internal sealed partial class DomainLog : IDisposable
{
    private const int TailBytes = 16 * 1024;

    // The log's folder and those above it: who cleans up may make them anew.
    private const int HeldFolders = 3;

    private readonly List<SafeFileHandle> _held = [];
    private readonly List<string> _ways = [];
    private readonly string _name;
    private readonly bool _wasThere;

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
        _wasThere = Directory.Exists(_ways[^1]);
    }

    /// <summary>Whether the folder was removed since, so that libvirt cannot write why the guest has ended.</summary>
    public bool IsLost => _wasThere && !Directory.Exists(_ways[^1]) && Find() is null;

    /// <summary>Whether the newest run that a log tells of has ended by a migration.</summary>
    public static bool EndsWithMigration(string text) => StartOrEnd().Matches(text) is [.., var last] && last.Groups["reason"].Value == "migrated";

    /// <summary>Whether the guest has left by a migration; false also where the log cannot be read.</summary>
    public bool TellsOfMigration()
    {
        if (Find() is not { } path)
            return false;
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var tail = new byte[TailBytes];
            var length = RandomAccess.Read(file, tail, Math.Max(0, RandomAccess.GetLength(file) - TailBytes));
            return EndsWithMigration(Encoding.UTF8.GetString(tail, 0, length));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <inheritdoc />
    public void Dispose() => _held.ForEach(folder => folder.Dispose());

    // From the top: a folder that was renamed still has the old log.
    private string? Find() => _ways.Select(way => Path.Combine(way, _name)).LastOrDefault(File.Exists);

    private static string CacheOfUser =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } cache ? cache : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");

    [GeneratedRegex(@"\+0000: (starting up |shutting down, reason=(?<reason>\w+))")]
    private static partial Regex StartOrEnd();
}
