namespace AkkaHa.Core.Membership;

/// <summary>The arithmetic of majorities.</summary>
internal static class Majorities
{
    /// <summary>The smallest number of votes such that any two sets of that size share a voter.</summary>
    /// <param name="expectedVotes">All votes that exist, present or not; at least 1.</param>
    public static int Of(int expectedVotes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(expectedVotes, 1);
        return expectedVotes / 2 + 1;
    }

    /// <summary>The highest value that a majority has reached: of {3, 7, 5} it is 5, since 5 and 7 are two of three.</summary>
    /// <param name="values">One per expected vote; the lowest possible value for a voter that has not replied.</param>
    public static long ReachedBy(ReadOnlySpan<long> values)
    {
        ArgumentOutOfRangeException.ThrowIfZero(values.Length);
        // Called for every acknowledgement. A configuration has at most seven voters, so sort on the stack.
        Span<long> sorted = values.Length <= Configuration.MaxVoters ? stackalloc long[values.Length] : new long[values.Length];
        values.CopyTo(sorted);
        sorted.Sort();
        return sorted[values.Length - Of(values.Length)];
    }
}
