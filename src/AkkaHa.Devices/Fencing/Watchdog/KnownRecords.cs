using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Watchdog;

/// <summary>
/// Whether guests of commands may live, by their records. Records that are gone say that their guests have ended only as long as a folder stands that nobody has emptied.
/// A new daemon makes a lost folder anew, so the feeder knows its own by a mark.
/// </summary>
/// <param name="runDirectory">Where the records are, and which service managers empty.</param>
/// <param name="secondDirectory">Where their copies are; null where there are none.</param>
internal sealed class KnownRecords(string runDirectory, string? secondDirectory)
{
    // A daemon that has had a lease for so long was asked for every guest that the log places on its node, and has written their records anew.
    private const long RelearnedAfterNanos = 60_000_000_000;

    private static readonly TimeSpan RemovalTakes = TimeSpan.FromMilliseconds(250);

    private volatile bool _sawAny;
    private volatile bool _isMarked;
    private bool _wasMissed;
    private long _checkedAtNanos;
    private Task _checking = Task.CompletedTask;

    private string MarkFile => Path.Combine(secondDirectory!, "known-to-feeder");

    /// <summary>Takes the second folder as it is now for complete.</summary>
    public void Mark()
    {
        try
        {
            if (secondDirectory is null)
                return;
            File.WriteAllBytes(MarkFile, []);
            _isMarked = true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without a mark it counts while it is there.
        }
    }

    /// <summary>Looks into the run directory while the lease runs: both folders may be gone when it has ended.</summary>
    public void Notice()
    {
        try
        {
            _sawAny = _sawAny || LivingGuests.AnyRecorded(runDirectory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next look tells.
        }
    }

    /// <summary>The daemon has sent the end of a lease.</summary>
    public void Leased()
    {
        var now = HostClock.BoottimeNanos();
        if (secondDirectory is null || now - _checkedAtNanos < RelearnedAfterNanos || !_checking.IsCompleted)
            return;
        _checkedAtNanos = now;
#pragma warning disable RS0030 // Aside: the disk of the data directory may hang, and a lease must not wait for it.
        _checking = Task.Run(() =>
        {
            var isMissed = !File.Exists(MarkFile);
            if (isMissed && _wasMissed)
                Mark();
            _wasMissed = isMissed && !_wasMissed;
        });
#pragma warning restore RS0030
    }

    /// <summary>Whether any may live. What cannot be read throws.</summary>
    public bool MayAnyLive()
    {
        if (LivingGuests.AnyRecorded(runDirectory) || (secondDirectory is not null && LivingGuests.AnyRecorded(secondDirectory)))
            _sawAny = true;
        else if (_sawAny && (secondDirectory is null || StaysWhole()))
            _sawAny = false;
        return _sawAny;
    }

    // A folder is removed file by file: its records may go before its mark does.
    private bool StaysWhole()
    {
        if (!IsWhole())
            return false;
#pragma warning disable RS0030 // The feeder's own thread: it has nothing else to do, and no answer yet.
        Thread.Sleep(RemovalTakes);
#pragma warning restore RS0030
        return IsWhole();
    }

    private bool IsWhole() => _isMarked ? File.Exists(MarkFile) : Directory.Exists(secondDirectory);
}
