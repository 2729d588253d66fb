using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>Names guests in a sentence.</summary>
internal static class GuestList
{
    private const int Shown = 5;

    /// <summary>The first few ids; null if there are none.</summary>
    public static string? Of(IEnumerable<ResourceRecord> guests) => guests.Select(guest => guest.Id).ToList() switch
    {
        [] => null,
        { Count: <= Shown } few => string.Join(", ", few),
        var many => FormattableString.Invariant($"{string.Join(", ", many.Take(Shown))} and {many.Count - Shown} more"),
    };
}
