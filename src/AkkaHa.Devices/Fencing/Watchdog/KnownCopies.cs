using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Watchdog;

/// <summary>
/// Finds copies of HA guests that were started outside their driver, under any name. The daemon writes the guests'
/// fingerprints to a file. They stay in memory here, even if the daemon dies and its files are deleted.
/// </summary>
internal sealed class KnownCopies(TraitFile file)
{
    private TraitBook _book = TraitBook.Empty;
    private DateTime? _learnedAt;
    private bool _isBehind;
    private volatile bool _mayRespawn;

    /// <summary>All HA guests, wherever they run.</summary>
    public IReadOnlyList<GuestTraits> Guests { get; private set; } = [];

    /// <summary>Reloads the fingerprints if the daemon has changed them.</summary>
    public void Learn()
    {
        try
        {
            if (file.WrittenAt is not { } writtenAt || writtenAt == _learnedAt)
                return;
            Guests = file.Read();
            _book = new TraitBook(Guests);
            (_learnedAt, _isBehind) = (writtenAt, false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The daemon may have adopted a guest since.
            _isBehind = true;
        }
    }

    /// <summary>
    /// Records whether a copy that may respawn is alive. One that was killed at lease expiry counts as alive until the
    /// next lease, because it could respawn after time has proven this node dead.
    /// </summary>
    /// <param name="hasLease">
    /// Called after the scan, because the daemon kills guests as soon as the lease expires.
    /// </param>
    public void Notice(Func<bool> hasLease)
    {
        var lives = Guests.SelectMany(guest => guest.MayRespawn).Any(process => KnownProcess.Of(process.Id) == process);
        if (hasLease())
            _mayRespawn = lives;
    }

    /// <summary>Whether any copy may be alive on this node.</summary>
    public bool AnyLives() => _isBehind || _mayRespawn || (!_book.IsEmpty && ProcessStat.ReadAll().Any(IsLiveCopy));

    private bool IsLiveCopy(ProcessStat process) =>
        !process.IsDead && _book.Of(process.Id, process.Arguments()) is not null;
}
