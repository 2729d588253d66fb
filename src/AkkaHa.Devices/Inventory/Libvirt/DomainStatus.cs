using System.Text.RegularExpressions;
using AkkaHa.Devices.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Inventory.Libvirt;

/// <summary>
/// The file in which libvirt saves a domain's state across its own restarts. It can be read without a connection.
/// </summary>
internal sealed partial class DomainStatus : IDisposable
{
    // The file starts with a comment of a few lines.
    private const int HeadLines = 16;

    private readonly SafeFileHandle? _directory;
    private readonly string? _file;

    /// <summary>
    /// Locates the file while the guest runs. libvirt may run in a container, so the directory is resolved through the
    /// guest's process and kept open.
    /// </summary>
    public DomainStatus(int process, string domain)
    {
        var path = FormattableString.Invariant($"/proc/{process}/root/run/libvirt/qemu");
        if (LibC.Open(path, LibC.OReadOnly | LibC.OCloseOnExec, 0) is >= 0 and var held)
        {
            _directory = new SafeFileHandle(held, ownsHandle: true);
            _file = FormattableString.Invariant($"/proc/self/fd/{held}/{domain}.xml");
        }
    }

    /// <summary>Whether libvirt has noticed that the domain stopped, and removed the file.</summary>
    public bool IsRemoved => _file is not null && !File.Exists(_file);

    public bool IsPausedByMigration() => HasLine(PausedByMigration().IsMatch);

    /// <summary>Whether the domain is paused for a reason other than a failure of the guest itself.</summary>
    public bool IsPaused() => HasLine(Paused().IsMatch);

    /// <summary>Whether the domain is the destination of a migration that has not resumed it.</summary>
    public bool IsIncoming() => IsPaused() && HasLine(IncomingJob().IsMatch, within: int.MaxValue);

    /// <summary>Whether a migration, a snapshot or a save is under way, which pauses and resumes the domain.</summary>
    public bool HasJobThatPauses() => HasLine(PausingJob().IsMatch, within: int.MaxValue);

    public bool IsPausedBySnapshot() =>
        HasLine(line => line.StartsWith("<domstatus state='paused' reason='from snapshot'", StringComparison.Ordinal));

    public bool IsRunning() => HasLine(line => line.StartsWith("<domstatus state='running'", StringComparison.Ordinal));

    /// <summary>Whether QEMU has reported a shutdown, and libvirt has not finished its cleanup.</summary>
    public bool IsShuttingDown() =>
        HasLine(line => line.StartsWith("<domstatus state='shutdown'", StringComparison.Ordinal));

    public void Dispose() => _directory?.Dispose();

    private bool HasLine(Func<string, bool> matches, int within = HeadLines) =>
        BestEffort.Read(() => _file is not null && File.ReadLines(_file).Take(within).Any(matches));

    [GeneratedRegex("^<domstatus state='paused' reason='(migration|post-copy)")]
    private static partial Regex PausedByMigration();

    [GeneratedRegex("^<domstatus state='paused' reason='(?!watchdog|panicked)")]
    private static partial Regex Paused();

    // The indentation excludes the domain's own metadata.
    [GeneratedRegex("^  <job [^>]*async='migration in'")]
    private static partial Regex IncomingJob();

    [GeneratedRegex("^  <job [^>]*async='(?!none|backup)")]
    private static partial Regex PausingJob();
}
