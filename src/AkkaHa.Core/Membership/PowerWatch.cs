using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>
/// This member's power readings of unresponsive members. A member without power is dead, so the resolver need not wait
/// for it to come back.
/// </summary>
/// <remarks>
/// This only speeds up a decision, which still needs its confirmations. The node is proven dead afterwards, as usual.
/// </remarks>
internal sealed record PowerWatch
{
    /// <summary>How many members take readings: the first that can. A BMC supports only a few sessions.</summary>
    public const int Readers = 2;

    /// <summary>When a reading other than off is repeated. Even a slow device has finished by then.</summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(6);

    /// <summary>How many consecutive readings must say off. Some BMCs briefly read off after their own reset.</summary>
    public const int Times = 2;

    /// <summary>The time between those readings.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <summary>After this time without a report, a member's power is read.</summary>
    public static readonly TimeSpan QuietFor = TimeSpan.FromMilliseconds(700);

    /// <summary>
    /// After this time without a report, a member is missing: a healthy one would have reported again.
    /// </summary>
    public static readonly TimeSpan GoneFor = ResolverSettings.RepeatInterval + (ResolverSettings.TickInterval * 2);

    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(5);

    private sealed record Question(TimeSpan AskedAt, bool IsOff);

    private ImmutableSortedDictionary<Peer, Question> Questions { get; init; } = ImmutableSortedDictionary<Peer, Question>.Empty;

    /// <summary>The members that have read as off since they stopped responding.</summary>
    public ImmutableSortedSet<Peer> Off => Questions.IsEmpty ? [] : [.. Questions.Where(q => q.Value.IsOff).Select(q => q.Key)];

    /// <summary>
    /// Whether an off reading explains why a member is downed now. An old reading, or one of a node that responds, is
    /// outdated or was wrong.
    /// </summary>
    public static bool Explains(TimeSpan readAt, bool isMissing, TimeSpan now) => isMissing && now - readAt < ValidFor;

    /// <summary>
    /// Returns the members whose power is to be read now. Without a majority there are none, since a reading would
    /// change nothing.
    /// </summary>
    public (PowerWatch Next, ImmutableSortedSet<Peer> Read) Look(Peer self, Surroundings seen, Electorate electorate, TimeSpan now)
    {
        if (seen.Missing.IsEmpty && Questions.IsEmpty)
            return (this, []);
        // A member that responds again has power, so its readings are discarded.
        var questions = Questions.RemoveRange(Questions.Keys.Where(p => !seen.Missing.Contains(p)));
        var present = seen.Settled.Except(seen.Missing);
        if (present.Votes(electorate) < electorate.Majority || !seen.Hosts.Intersect(present).Take(Readers).Contains(self))
            return (this with { Questions = questions }, []);
        bool IsDue(Peer p) =>
            !questions.TryGetValue(p, out var last) || (!last.IsOff && now - last.AskedAt >= RepeatInterval);
        ImmutableSortedSet<Peer> due = [.. seen.Missing.Where(IsDue)];
        var asked = due.Select(p => KeyValuePair.Create(p, new Question(now, IsOff: false)));
        return (this with { Questions = questions.SetItems(asked) }, due);
    }

    /// <summary>
    /// Records an off reading, unless it is stale: the member may have responded since it was requested.
    /// </summary>
    public PowerWatch FoundOff(Peer member, TimeSpan askedAt) =>
        Questions.TryGetValue(member, out var question) && question.AskedAt == askedAt
            ? this with { Questions = Questions.SetItem(member, question with { IsOff = true }) }
            : this;
}
