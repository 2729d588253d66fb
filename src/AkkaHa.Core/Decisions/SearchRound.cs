namespace AkkaHa.Core.Decisions;

/// <summary>
/// Identifies a question to the nodes by the CRM that asked and its monotonic time. Nodes echo it as one opaque number.
/// </summary>
/// <param name="Epoch">The low bits of the epoch number.</param>
/// <param name="Milliseconds">When it was asked.</param>
internal readonly record struct SearchRound(long Epoch, long Milliseconds)
{
    private const int TimeBits = 40;

    /// <summary>The wire form. It is never negative: reports omit negative numbers.</summary>
    public long Number => (Epoch << TimeBits) | Milliseconds;

    /// <summary>A question that is asked now.</summary>
    public static SearchRound Of(Observations seen) =>
        new(seen.Epoch.Number & (long.MaxValue >> TimeBits), (long)seen.Now.TotalMilliseconds);

    public static SearchRound FromNumber(long number) => new(number >> TimeBits, number & ((1L << TimeBits) - 1));

    /// <summary>Whether this CRM asked it, and no earlier than the given time.</summary>
    public bool WasAskedSince(TimeSpan earliest, Observations seen)
    {
        // A CRM of another generation may share the epoch bits, and its clock may be ahead.
        var now = Of(seen);
        return Epoch == now.Epoch
            && Milliseconds <= now.Milliseconds
            && Milliseconds >= (long)earliest.TotalMilliseconds;
    }
}
