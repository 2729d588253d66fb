using AkkaHa.Devices.Hypervisors.ByHand;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Watchdog;

/// <summary>
/// Copies of HA's guests that somebody has started past its hypervisor, under whatever name. The daemon leaves word of what they are recognized by, and what was
/// learned once holds when the daemon is dead and its files are gone.
/// </summary>
internal sealed class KnownCopies(TraitFile file)
{
    private TraitBook _book = TraitBook.Empty;
    private DateTime? _learnedAt;
    private bool _isBehind;
    private volatile bool _mayRespawn;

    /// <summary>The guests of HA, wherever they run.</summary>
    public IReadOnlyList<GuestTraits> Guests { get; private set; } = [];

    /// <summary>Takes up what the daemon has written since.</summary>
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
    /// Notes whether a copy lives that may respawn. One that the end of the lease has killed counts as alive until there is a lease again: it could come back
    /// after time has proven this node dead.
    /// </summary>
    /// <param name="hasLease">Whether the lease runs. It is asked last, since the daemon kills as soon as the lease has ended.</param>
    public void Notice(Func<bool> hasLease)
    {
        var lives = Guests.SelectMany(guest => guest.MayRespawn).Any(process => KnownProcess.Of(process.Id) == process);
        if (hasLease())
            _mayRespawn = lives;
    }

    /// <summary>Whether any lives on this node, or may.</summary>
    public bool AnyLives() => _isBehind || _mayRespawn || (!_book.IsEmpty && ProcessStat.ReadAll().Any(process => !process.IsDead && _book.Of(process.Id, process.Arguments()) is not null));
}
