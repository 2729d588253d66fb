using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>
/// What this member has read of the power of members whose answers stay out. One without power is dead, so the resolver need not wait whether it comes back.
/// </summary>
/// <remarks>
/// This only makes a decision earlier that rests on confirmations all the same. Whether the node is dead is proven afterwards, as for any other.
/// </remarks>
internal sealed record PowerWatch
{
    /// <summary>So many members read, the first ones that can: a management controller bears few sessions.</summary>
    public const int Readers = 2;

    /// <summary>How long after a reading that did not say off another one is made. A slow device has ended by then.</summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(6);

    /// <summary>A member is off if it reads so so often in a row: some controllers read off for a moment after a reset of their own.</summary>
    public const int Times = 2;

    /// <summary>The time between two of these readings.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <summary>Who says nothing over its streams for so long may have no power: it is worth a reading.</summary>
    public static readonly TimeSpan QuietFor = TimeSpan.FromMilliseconds(700);

    /// <summary>Who says nothing over its streams for so long is not there: it would have said at least once that all is well.</summary>
    public static readonly TimeSpan GoneFor = ResolverSettings.RepeatInterval + (ResolverSettings.TickInterval * 2);

    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(5);

    private sealed record Question(TimeSpan AskedAt, bool IsOff);

    private ImmutableSortedDictionary<Peer, Question> Questions { get; init; } = ImmutableSortedDictionary<Peer, Question>.Empty;

    /// <summary>The members that were read as off since their answers stay out.</summary>
    public ImmutableSortedSet<Peer> Off => Questions.IsEmpty ? [] : [.. Questions.Where(q => q.Value.IsOff).Select(q => q.Key)];

    /// <summary>Whether a member that is downed now has no power. That was read a moment before; what was read earlier, or of a node that answers, was wrong or is over.</summary>
    /// <param name="readAt">When it was read as off.</param>
    /// <param name="isMissing">Whether its answers stay out.</param>
    /// <param name="now">The monotonic time.</param>
    public static bool Explains(TimeSpan readAt, bool isMissing, TimeSpan now) => isMissing && now - readAt < ValidFor;

    /// <summary>Looks again.</summary>
    /// <param name="self">This member.</param>
    /// <param name="seen">What it sees.</param>
    /// <param name="electorate">The newest voters: where no majority is left, nothing would follow from a reading.</param>
    /// <param name="now">The monotonic time.</param>
    /// <returns>Whose power is to be read now.</returns>
    public (PowerWatch Next, ImmutableSortedSet<Peer> Read) Look(Peer self, Surroundings seen, Electorate electorate, TimeSpan now)
    {
        if (seen.Missing.IsEmpty && Questions.IsEmpty)
            return (this, []);
        // Whoever answers again has power, whatever was read: it begins anew.
        var questions = Questions.RemoveRange(Questions.Keys.Where(p => !seen.Missing.Contains(p)));
        var present = seen.Settled.Except(seen.Missing);
        if (present.Votes(electorate) < electorate.Majority || !seen.Hosts.Intersect(present).Take(Readers).Contains(self))
            return (this with { Questions = questions }, []);
        ImmutableSortedSet<Peer> due = [.. seen.Missing.Where(p => !questions.TryGetValue(p, out var last) || (!last.IsOff && now - last.AskedAt >= RepeatInterval))];
        return (this with { Questions = questions.SetItems(due.Select(p => KeyValuePair.Create(p, new Question(now, IsOff: false)))) }, due);
    }

    /// <summary>A reading has ended that found a member off.</summary>
    /// <param name="member">The member.</param>
    /// <param name="askedAt">When the reading was due: an earlier one tells nothing of a member that has answered since.</param>
    public PowerWatch FoundOff(Peer member, TimeSpan askedAt) =>
        Questions.TryGetValue(member, out var question) && question.AskedAt == askedAt ? this with { Questions = Questions.SetItem(member, question with { IsOff = true }) } : this;
}
