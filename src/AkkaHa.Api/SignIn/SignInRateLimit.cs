using System.Net;

namespace AkkaHa.Api.SignIn;

/// <summary>Slows down password guessing: each failure doubles the delay for that source address.</summary>
internal sealed class SignInRateLimit(TimeProvider time)
{
    private const int MaxSources = 10_000;
    private const int Ipv6PrefixBytes = 8;

    private static readonly TimeSpan _initialDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _maxDelay = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan _retention = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Penalty> _penalties = new(StringComparer.Ordinal);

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
            if (!_penalties.TryGetValue(SourceOf(from), out var penalty))
                return _penalties.Count < MaxSources || PruneAndCheckRoom() ? null : _initialDelay;
            var left = penalty.Until - time.GetUtcNow();
            if (left <= TimeSpan.Zero || (isKnown && !penalty.IsGuessing))
                return null;
            _penalties[SourceOf(from)] = penalty with { IsGuessing = true };
            return left;
        }
    }

    /// <summary>Records a wrong password, and returns the delay before the next attempt.</summary>
    public TimeSpan Failed(IPAddress? from)
    {
        lock (_lock)
        {
            var failures = _penalties.GetValueOrDefault(SourceOf(from)).Failures;
            var delay = TimeSpan.FromTicks(Math.Min(_maxDelay.Ticks, _initialDelay.Ticks << Math.Min(failures, 10)));
            _penalties[SourceOf(from)] = new(failures + 1, time.GetUtcNow() + delay, IsGuessing: false);
            return delay;
        }
    }

    public void Passed(IPAddress? from)
    {
        lock (_lock)
            _penalties.Remove(SourceOf(from));
    }

    private bool PruneAndCheckRoom()
    {
        var old = time.GetUtcNow() - _retention;
        foreach (var source in _penalties.Where(p => p.Value.Until < old).Select(p => p.Key).ToList())
            _penalties.Remove(source);
        return _penalties.Count < MaxSources;
    }

    // Whoever has one IPv6 address controls its whole /64.
    private static string SourceOf(IPAddress? from)
    {
        var bytes = from is null ? [] : (from.IsIPv4MappedToIPv6 ? from.MapToIPv4() : from).GetAddressBytes();
        return Convert.ToHexString(bytes.AsSpan(0, Math.Min(bytes.Length, Ipv6PrefixBytes)));
    }

    private readonly record struct Penalty(int Failures, DateTimeOffset Until, bool IsGuessing);
}
