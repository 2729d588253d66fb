using System.Text.RegularExpressions;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>The file in which libvirt keeps the state of a domain for its own next start. It tells of domains that this node has no connection for.</summary>
internal static partial class DomainStatus
{
    // A comment of a few lines comes first.
    private const int HeadLines = 16;

    /// <summary>Whether the domain is one end of a migration, and stands still for it; false also where the file cannot be read.</summary>
    /// <param name="process">The domain's process: libvirt may run in a container.</param>
    /// <param name="domain">Its name.</param>
    public static bool IsPausedByMigration(int process, string domain)
    {
        try
        {
            return File.ReadLines(FormattableString.Invariant($"/proc/{process}/root/run/libvirt/qemu/{domain}.xml")).Take(HeadLines).Any(PausedByMigration().IsMatch);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    [GeneratedRegex("^<domstatus state='paused' reason='(migration|post-copy)")]
    private static partial Regex PausedByMigration();
}
