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

    /// <summary>Whether any lives on this node, or may.</summary>
    public bool AnyLives() => _isBehind || (!_book.IsEmpty && ProcessStat.ReadAll().Any(process => !process.IsDead && _book.Of(process.Id, process.Arguments()) is not null));
}
