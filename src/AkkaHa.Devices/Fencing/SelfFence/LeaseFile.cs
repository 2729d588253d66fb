using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.SelfFence;

/// <summary>What is left of a boot's lease for a later daemon.</summary>
/// <param name="Until">Its end on CLOCK_BOOTTIME; zero if there is none.</param>
/// <param name="LeaseFreeSince">The disarming under which guests need none; null where they do.</param>
/// <param name="Grantor">Who has granted it; null under a disarming, and from a daemon of an earlier version.</param>
public readonly record struct LeaseLeft(TimeSpan Until, long? LeaseFreeSince, LeaseGrantor? Grantor = null);

/// <summary>
/// The end of this boot's lease, where a later daemon of the same boot finds it: the guests that it adopts live on borrowed time. It need not
/// survive the boot, so it is not synced.
/// </summary>
/// <param name="folder">A folder of this boot, usually the run directory of the guests.</param>
/// <param name="copy">A copy that a later daemon finds where the folder was emptied meanwhile; null without one.</param>
public sealed class LeaseFile(string folder, LeaseCopy? copy = null)
{
    private const string Name = "lease";

    /// <summary>What an earlier daemon of this boot left; nothing if none did.</summary>
    public LeaseLeft Read(BootId boot)
    {
        var left = Read(folder, boot);
        var copied = copy is null ? default : Read(copy.Folder, boot);
        return copied.Until > left.Until ? copied : left;
    }

    private static LeaseLeft Read(string folder, BootId boot)
    {
        try
        {
            return File.ReadAllText(Path.Combine(folder, Name)).Split(' ') is [var id, var ticks, .. var rest] && id == boot.Value
                && long.TryParse(ticks, NumberStyles.None, CultureInfo.InvariantCulture, out var until)
                ? new LeaseLeft(
                    TimeSpan.FromTicks(until),
                    rest is [var disarming] && long.TryParse(disarming, NumberStyles.None, CultureInfo.InvariantCulture, out var since) ? since : null,
                    rest is [var grantor] ? LeaseGrantor.Parse(grantor) : null)
                : default;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>Writes it; the copy follows by itself, since a lease waits for no disk.</summary>
    /// <exception cref="IOException">It could not be written.</exception>
    public void Write(BootId boot, TimeSpan until, long? leaseFreeSince = null, LeaseGrantor? grantor = null)
    {
        Write(folder, boot, until, leaseFreeSince, grantor);
        copy?.Begin(to => Write(to, boot, until, leaseFreeSince, grantor));
    }

    /// <summary>Writes it and ends when the copy is written, too: for what a later daemon must not read any more.</summary>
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
            WholeFile.Write(path, text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && File.Exists(path))
        {
            // A full run directory has no room for a new file, and must not end the lease: the old one has its room.
            using var file = new StreamWriter(path, new FileStreamOptions { Mode = FileMode.Open, Access = FileAccess.Write });
            file.Write(text);
            file.Flush();
            file.BaseStream.SetLength(file.BaseStream.Position);
        }
    }
}
