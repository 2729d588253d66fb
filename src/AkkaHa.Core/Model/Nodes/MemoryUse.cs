using System.Collections.Immutable;

namespace AkkaHa.Core.Model;

/// <summary>What a host's memory is really used for, from one measurement.</summary>
/// <param name="AvailableMib">What new processes could take before the OOM killer acts.</param>
/// <param name="GuestsMib">What each guest uses. One that cannot be measured is missing.</param>
internal sealed record MemoryUse(long AvailableMib, ImmutableSortedDictionary<ResourceId, int> GuestsMib)
{
    // A smaller change is not reported, since each new report makes the CRM decide again.
    private const int Resolution = 16;
    private const int SmallestChangeMib = 16;

    private const int ReserveMib = 64;

    /// <summary>Whether guests may be configured with more in all than the host offers.</summary>
    public bool AllowsOvercommit { get; init; }

    /// <summary>What guests may take, even if the measurement is as outdated as it can be.</summary>
    public long SpareMib => AvailableMib - (AvailableMib / Resolution) - ReserveMib;

    /// <summary>The measurement to report: the last one, unless this one differs by enough to matter.</summary>
    public MemoryUse After(MemoryUse? last)
    {
        var isAlike = last is not null && IsClose(last.AvailableMib, AvailableMib)
            && last.GuestsMib.Keys.SequenceEqual(GuestsMib.Keys)
            && GuestsMib.All(guest => IsClose(last.GuestsMib[guest.Key], guest.Value));
        return isAlike ? last! : this;
    }

    public bool Equals(MemoryUse? other) => other is not null
        && (AvailableMib, AllowsOvercommit) == (other.AvailableMib, other.AllowsOvercommit)
        && GuestsMib.SequenceEqual(other.GuestsMib);

    public override int GetHashCode() => AvailableMib.GetHashCode();

    private static bool IsClose(long reported, long now) =>
        Math.Abs(now - reported) <= Math.Max(SmallestChangeMib, reported / Resolution);
}
