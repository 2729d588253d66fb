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

    private readonly SafeFileHandle? _folder;
    private readonly string _file;

    private DomainLog(SafeFileHandle? folder, string file) => (_folder, _file) = (folder, file);

    /// <summary>Finds the log while the guest lives. Libvirt may run in a container, so the folder is looked up as the guest's process sees it, and held.</summary>
    public static DomainLog Of(LibvirtProcess guest, string uri)
    {
        var folder = new Uri(uri).AbsolutePath == "/session" ? Path.Combine(CacheOfUser, "libvirt/qemu/log") : "/var/log/libvirt/qemu";
        var held = LibC.Open(FormattableString.Invariant($"/proc/{guest.Id}/root{folder}"), LibC.OReadOnly | LibC.OCloseOnExec, 0);
        return held < 0
            ? new DomainLog(null, $"{folder}/{guest.Domain}.log")
            : new DomainLog(new SafeFileHandle(held, ownsHandle: true), FormattableString.Invariant($"/proc/self/fd/{held}/{guest.Domain}.log"));
    }

    /// <summary>Whether the newest run that a log tells of has ended by a migration.</summary>
    public static bool EndsWithMigration(string text) => StartOrEnd().Matches(text) is [.., var last] && last.Groups["reason"].Value == "migrated";

    /// <summary>Whether the guest has left by a migration; false also where the log cannot be read.</summary>
    public bool TellsOfMigration()
    {
        try
        {
            using var file = File.OpenHandle(_file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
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
    public void Dispose() => _folder?.Dispose();

    private static string CacheOfUser =>
        Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { Length: > 0 } cache ? cache : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache");

    [GeneratedRegex(@"\+0000: (starting up |shutting down, reason=(?<reason>\w+))")]
    private static partial Regex StartOrEnd();
}
