namespace AkkaHa.Simulation;

/// <summary>
/// A SplitMix64 generator, which gives the same numbers for a seed in every process. Each purpose has its own sequence,
/// so an extra draw for one does not affect the others, and a shrunk run stays close to the original.
/// </summary>
internal sealed class Chance
{
    private ulong _state;

    public Chance(long seed, string purpose)
    {
        // FNV-1a, because string hash codes differ between processes.
        var hash = 14695981039346656037UL ^ (ulong)seed;
        foreach (var c in purpose)
            hash = (hash ^ c) * 1099511628211UL;
        _state = hash;
        NextBits();
    }

    public ulong NextBits()
    {
        var z = _state += 0x9E3779B97F4A7C15UL;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
        return z ^ (z >> 31);
    }

    /// <summary>At least 0 and less than <paramref name="below"/>.</summary>
    public int Below(int below) => (int)(NextBits() % (ulong)below);

    /// <summary>Both bounds are inclusive.</summary>
    public int Between(int min, int max) => min + Below(max - min + 1);

    public double NextDouble() => (NextBits() >> 11) * (1.0 / (1UL << 53));

    public bool Is(double probability) => NextDouble() < probability;

    public TimeSpan Span(TimeSpan min, TimeSpan max) => min + TimeSpan.FromTicks((long)((max - min).Ticks * NextDouble()));

    public T Of<T>(IReadOnlyList<T> items) => items[Below(items.Count)];

    public Guid NextGuid()
    {
        Span<byte> bytes = stackalloc byte[16];
        BitConverter.TryWriteBytes(bytes, NextBits());
        BitConverter.TryWriteBytes(bytes[8..], NextBits());
        return new Guid(bytes);
    }
}
