using System.Text.RegularExpressions;
using AkkaHa.Devices.Processes;
using Microsoft.Win32.SafeHandles;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>The file in which libvirt keeps the state of a domain for its own next start. It tells of domains that this node has no connection for.</summary>
internal sealed partial class DomainStatus : IDisposable
{
    // A comment of a few lines comes first.
    private const int HeadLines = 16;

    private readonly SafeFileHandle? _folder;
    private readonly string? _file;

    /// <summary>Finds the file while the guest lives. Libvirt may run in a container, so the folder is looked up as the guest's process sees it, and held.</summary>
    public DomainStatus(int process, string domain)
    {
        if (LibC.Open(FormattableString.Invariant($"/proc/{process}/root/run/libvirt/qemu"), LibC.OReadOnly | LibC.OCloseOnExec, 0) is >= 0 and var held)
            (_folder, _file) = (new SafeFileHandle(held, ownsHandle: true), FormattableString.Invariant($"/proc/self/fd/{held}/{domain}.xml"));
    }

    /// <summary>Whether libvirt has taken note of the domain's end. It removes the file then.</summary>
    public bool IsRemoved => _file is not null && !File.Exists(_file);

    /// <summary>Whether the domain is one end of a migration, and stands still for it; false also where the file cannot be read.</summary>
    public bool IsPausedByMigration() => Says(PausedByMigration().IsMatch);

    /// <summary>Whether the domain is paused, and not for a failure of the guest itself.</summary>
    public bool IsPaused() => Says(Paused().IsMatch);

    /// <summary>Whether libvirt has last written that the domain runs.</summary>
    public bool IsRunning() => Says(line => line.StartsWith("<domstatus state='running'", StringComparison.Ordinal));

    /// <summary>Whether QEMU has reported a shutdown, and libvirt has not finished its cleanup.</summary>
    public bool IsShuttingDown() =>
        Says(line => line.StartsWith("<domstatus state='shutdown'", StringComparison.Ordinal));

    /// <inheritdoc />
    public void Dispose() => _folder?.Dispose();

    private bool Says(Func<string, bool> isMeant)
    {
        try
        {
            return _file is not null && File.ReadLines(_file).Take(HeadLines).Any(isMeant);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    [GeneratedRegex("^<domstatus state='paused' reason='(migration|post-copy)")]
    private static partial Regex PausedByMigration();

    [GeneratedRegex("^<domstatus state='paused' reason='(?!watchdog|panicked)")]
    private static partial Regex Paused();
}
