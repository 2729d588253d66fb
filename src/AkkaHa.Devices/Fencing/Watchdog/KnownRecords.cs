using AkkaHa.Core.Model;
using AkkaHa.Devices.Inventory.Records;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Fencing.Watchdog;

/// <summary>
/// Decides from their records whether guests run by commands may be alive. Missing records show that the guests have
/// stopped only if the directory was not emptied. A new daemon recreates a lost directory, so the feeder recognizes the
/// original by a marker file.
/// </summary>
/// <param name="runDirectory">Holds the records. Service managers may empty it.</param>
/// <param name="secondDirectory">Holds their copies; null if there are none.</param>
internal sealed class KnownRecords(string runDirectory, string? secondDirectory)
{
    // A daemon that has held a lease this long has searched for every guest that the log places on its node, and has
    // rewritten their records.
    private const long RelearnedAfterNanos = 60_000_000_000;

    private static readonly TimeSpan RemovalDuration = TimeSpan.FromMilliseconds(250);

    private volatile bool _sawAny;
    private volatile bool _isMarked;
    private bool _wasMissed;
    private long _checkedAtNanos;
    private Task _checking = Task.CompletedTask;

    private string MarkFile => Path.Combine(secondDirectory!, "known-to-feeder");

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
            // Without a marker, the directory counts as complete as long as it exists.
        }
    }

    /// <summary>Scans the run directory during the lease, because both directories may be gone by its expiry.</summary>
    public void Scan()
    {
        try
        {
            _sawAny = _sawAny || GuestRecords.HasAny(runDirectory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next scan retries.
        }
    }

    /// <summary>Called when the daemon has sent a deadline.</summary>
    public void OnDeadline()
    {
        var now = HostClock.BoottimeNanos();
        if (secondDirectory is null || now - _checkedAtNanos < RelearnedAfterNanos || !_checking.IsCompleted)
            return;
        _checkedAtNanos = now;
#pragma warning disable RS0030 // In the background: the data directory's disk may hang, and a lease must not wait.
        _checking = Task.Run(() =>
        {
            var isMissed = !File.Exists(MarkFile);
            if (isMissed && _wasMissed)
                Mark();
            _wasMissed = isMissed && !_wasMissed;
        });
#pragma warning restore RS0030
    }

    /// <summary>Whether any guest may be alive. Throws if the records cannot be read.</summary>
    public bool MayAnyBeAlive(IReadOnlySet<ResourceId>? except = null)
    {
        if (GuestRecords.HasAny(runDirectory, except)
            || (secondDirectory is not null && GuestRecords.HasAny(secondDirectory, except)))
            _sawAny = true;
        else if (_sawAny && (secondDirectory is null || StaysIntact()))
            _sawAny = false;
        return _sawAny;
    }

    // A directory is deleted file by file, so its records may disappear before its marker does.
    private bool StaysIntact()
    {
        if (!IsIntact())
            return false;
#pragma warning disable RS0030 // This is the feeder's own thread, which has nothing to do until it has the answer.
        Thread.Sleep(RemovalDuration);
#pragma warning restore RS0030
        return IsIntact();
    }

    private bool IsIntact() => _isMarked ? File.Exists(MarkFile) : Directory.Exists(secondDirectory);
}
