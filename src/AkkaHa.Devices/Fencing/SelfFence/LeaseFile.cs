using System.Globalization;
using System.Text;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>The lease that a daemon inherits from an earlier daemon of the same boot.</summary>
/// <param name="Until">Its expiry on CLOCK_BOOTTIME; zero if there is none.</param>
/// <param name="LeaseFreeSince">The index of the disarm command under which guests need no lease; else null.</param>
/// <param name="Grantor">The cluster that granted it; null while disarmed, or if an older version wrote it.</param>
internal readonly record struct LeaseLeft(TimeSpan Until, long? LeaseFreeSince, LeaseGrantor? Grantor = null);

/// <summary>
/// Stores the lease expiry for a later daemon of the same boot, which inherits the guests and their deadline. The file
/// need not survive the boot, so it is not synced.
/// </summary>
/// <param name="folder">A directory for this boot, usually the guests' run directory.</param>
/// <param name="copy">A copy in case that directory is emptied; null for none.</param>
internal sealed class LeaseFile(string folder, LeaseCopy? copy = null) : ILeaseFile
{
    private const string Name = "lease";

    /// <summary>The lease that an earlier daemon of this boot left; the default value if there is none.</summary>
    public LeaseLeft Read(BootId boot)
    {
        var left = Read(folder, boot);
        var copied = copy is null ? default : Read(copy.DirectoryPath, boot);
        return copied.Until > left.Until ? copied : left;
    }

    private static LeaseLeft Read(string folder, BootId boot)
    {
        try
        {
            return CheckedFile.ReadText(Path.Combine(folder, Name))?.Split(' ') is [var id, var ticks, .. var rest]
                && id == boot.Value
                && long.TryParse(ticks, NumberStyles.None, CultureInfo.InvariantCulture, out var until)
                ? new LeaseLeft(
                    TimeSpan.FromTicks(until),
                    rest is [var disarming]
                        && long.TryParse(disarming, NumberStyles.None, CultureInfo.InvariantCulture, out var since)
                            ? since
                            : null,
                    rest is [var grantor] ? LeaseGrantor.Parse(grantor) : null)
                : default;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>
    /// Writes the file. The copy is written in the background, because a lease must not wait for a disk.
    /// </summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void Write(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null)
    {
        Write(folder, boot, until, leaseFreeSince, grantor);
        if (copy is { FollowsRenewals: true } || leaseFreeSince is not null)
            copy?.Begin(to => Write(to, boot, until, leaseFreeSince, grantor));
    }

    /// <summary>
    /// Writes the file and waits for the copy too. Use it when a later daemon must not read the old content.
    /// </summary>
    /// <exception cref="IOException">One of them could not be written.</exception>
    /// <exception cref="TimeoutException">The disk of the copy does not answer.</exception>
    public async Task WriteAllAsync(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null)
    {
        Write(folder, boot, until, leaseFreeSince, grantor);
        if (copy is not null)
            await copy.WriteAsync(to => Write(to, boot, until, leaseFreeSince, grantor)).ConfigureAwait(false);
    }

    private static void Write(string folder, BootId boot, TimeSpan until, long? leaseFreeSince, LeaseGrantor? grantor)
    {
        Directory.CreateDirectory(folder);
        var holdsBy = leaseFreeSince?.ToString(CultureInfo.InvariantCulture) ?? grantor?.ToString();
        var text = string.Create(CultureInfo.InvariantCulture, $"{boot.Value} {until.Ticks} {holdsBy}").TrimEnd();
        var path = Path.Combine(folder, Name);
        try
        {
            AtomicFile.Write(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && File.Exists(path))
        {
            // A full run directory must not cost the lease. Overwriting the old file needs no new space.
            var content = Encoding.UTF8.GetBytes(text);
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
            RandomAccess.Write(file, content, 0);
            RandomAccess.SetLength(file, content.Length);
            CheckedFile.Seal(file, content);
        }
    }
}
