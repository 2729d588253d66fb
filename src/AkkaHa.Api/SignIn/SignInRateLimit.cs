using System.Net;

namespace AkkaHa.Api.SignIn;

/// <summary>Slows down password guessing: each failure doubles the delay for that source address.</summary>
internal sealed class SignInRateLimit(TimeProvider time)
{
    private const int MostPlaces = 10_000;
    private const int Ipv6SiteLength = 8;

    private static readonly TimeSpan _first = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _longest = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan _memory = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Penalty> _places = new(StringComparer.Ordinal);

    /// <summary>Records an attempt, and returns how long it has to wait; null if it need not.</summary>
    /// <param name="from">Its address.</param>
    /// <param name="isKnown">
    /// Whether its password was accepted before. A typo does not lock out others behind the same address. A second
    /// guess during the pause does, because otherwise the replies would tell right guesses from wrong ones.
    /// </param>
    public TimeSpan? Attempt(IPAddress? from, bool isKnown)
    {
        lock (_lock)
        {
            // While the table is full of failing sources, new sources are refused.
            if (!_places.TryGetValue(Place(from), out var place))
                return _places.Count < MostPlaces || Forget() ? null : _first;
            var left = place.Until - time.GetUtcNow();
            if (left <= TimeSpan.Zero || (isKnown && !place.IsGuessing))
                return null;
            _places[Place(from)] = place with { IsGuessing = true };
            return left;
        }
    }

    public void Failed(IPAddress? from)
    {
        lock (_lock)
        {
            var failures = _places.GetValueOrDefault(Place(from)).Failures;
            var pause = TimeSpan.FromTicks(Math.Min(_longest.Ticks, _first.Ticks << Math.Min(failures, 10)));
            _places[Place(from)] = new(failures + 1, time.GetUtcNow() + pause, IsGuessing: false);
        }
    }

    public void Passed(IPAddress? from)
    {
        lock (_lock)
            _places.Remove(Place(from));
    }

    private bool Forget()
    {
        var old = time.GetUtcNow() - _memory;
        foreach (var place in _places.Where(p => p.Value.Until < old).Select(p => p.Key).ToList())
            _places.Remove(place);
        return _places.Count < MostPlaces;
    }

    // Whoever has one IPv6 address controls its whole /64.
    private static string Place(IPAddress? from)
    {
        var bytes = from is null ? [] : (from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from).GetAddressBytes();
        return Convert.ToHexString(bytes.AsSpan(0, Math.Min(bytes.Length, Ipv6SiteLength)));
    }

    private readonly record struct Penalty(int Failures, DateTimeOffset Until, bool IsGuessing);
}
