namespace AkkaHa.Core.Model;

/// <summary>One run of the node daemon within a boot. An LRM refuses orders for any other session.</summary>
/// <param name="Boot">The boot it runs in.</param>
/// <param name="StartedAtNanos">CLOCK_BOOTTIME at the daemon's start, which orders the sessions of a boot.</param>
internal readonly record struct Session(Boot Boot, long StartedAtNanos)
{
    /// <summary>The node it runs on.</summary>
    public NodeName Node => Boot.Node;

    /// <summary>Whether this session replaces the other: a later daemon of the same boot.</summary>
    public bool IsNewerThan(Session other) => Boot == other.Boot && StartedAtNanos > other.StartedAtNanos;

    /// <inheritdoc />
    public override string ToString() => FormattableString.Invariant($"{Boot}@{StartedAtNanos}");
}
