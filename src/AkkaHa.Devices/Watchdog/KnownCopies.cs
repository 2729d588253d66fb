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
            _learnedAt = writtenAt;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // What was known before still holds.
        }
    }

    /// <summary>Whether any lives on this node.</summary>
    public bool AnyLives() => !_book.IsEmpty && ProcessStat.ReadAll().Any(process => !process.IsDead && _book.Of(process.Id, process.Arguments()) is not null);
}
