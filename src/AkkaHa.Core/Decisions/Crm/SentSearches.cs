using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Tracks the searches in flight. They carry whole definitions, so they are resent only after
/// <paramref name="retryAfter"/>, or when they name more guests.
/// </summary>
internal sealed class SentSearches(TimeSpan retryAfter)
{
    private readonly Dictionary<Session, (HashSet<ResourceId> Guests, TimeSpan At)> _sent = [];

    /// <summary>The searches to send now. They are recorded as sent.</summary>
    public IEnumerable<GuestSearch> Due(IEnumerable<GuestSearch> open, TimeSpan now)
    {
        foreach (var search in open)
        {
            HashSet<ResourceId> guests = [.. search.Placed.Concat(search.Unwatched).Select(guest => guest.Id)];
            if (_sent.TryGetValue(search.Session, out var sent) && now - sent.At < retryAfter && guests.IsSubsetOf(sent.Guests))
                continue;
            _sent[search.Session] = (guests, now);
            yield return search;
        }
    }

    public void Clear() => _sent.Clear();
}
