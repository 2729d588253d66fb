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

    /// <summary>
    /// How long after the end of a reading other than off it is repeated. A host may lose power late.
    /// </summary>
    public static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);

    // A reading that has not ended by then is abandoned.
    private static readonly TimeSpan ReadingTimeout = TimeSpan.FromSeconds(6);

    /// <summary>How many consecutive readings must say off. Some BMCs briefly read off after their own reset.</summary>
    public const int RequiredReadings = 2;

    /// <summary>The time between those readings.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <summary>After this time without a report, a member's power is read.</summary>
    public static readonly TimeSpan QuietFor = TimeSpan.FromMilliseconds(700);

    /// <summary>
    /// After this time without a report, a member is missing: a healthy one would have reported again.
    /// </summary>
    public static readonly TimeSpan GoneFor = ResolverSettings.RepeatInterval + (ResolverSettings.TickInterval * 2);

    private static readonly TimeSpan ValidFor = TimeSpan.FromSeconds(5);

    private sealed record Reading(TimeSpan AskedAt, TimeSpan RepeatAt, bool IsOff = false);

    private ImmutableSortedDictionary<Peer, Reading> Readings { get; init; } = ImmutableSortedDictionary<Peer, Reading>.Empty;

    /// <summary>The members that have read as off since they stopped responding.</summary>
    public ImmutableSortedSet<Peer> Off => Readings.IsEmpty ? [] : [.. Readings.Where(q => q.Value.IsOff).Select(q => q.Key)];

    /// <summary>
    /// Whether an off reading explains why a member is downed now. An old reading, or one of a node that responds, is
    /// outdated or was wrong.
    /// </summary>
    public static bool Explains(TimeSpan readAt, bool isMissing, TimeSpan now) => isMissing && now - readAt < ValidFor;

    /// <summary>
    /// Returns the members whose power is to be read now. Without a majority there are none, since a reading would
    /// change nothing.
    /// </summary>
    public (PowerWatch Next, ImmutableSortedSet<Peer> Read) Check(Peer self, Surroundings view, Electorate electorate, TimeSpan now)
    {
        if (view.Missing.IsEmpty && Readings.IsEmpty)
            return (this, []);
        // A member that responds again has power, so its readings are discarded.
        var readings = Readings.RemoveRange(Readings.Keys.Where(p => !view.Missing.Contains(p)));
        var present = view.Settled.Except(view.Missing);
        if (present.Votes(electorate) < electorate.Majority || !view.Hosts.Intersect(present).Take(Readers).Contains(self))
            return (this with { Readings = readings }, []);
        bool IsDue(Peer p) =>
            !readings.TryGetValue(p, out var last) || (!last.IsOff && now >= last.RepeatAt);
        ImmutableSortedSet<Peer> due = [.. view.Missing.Where(IsDue)];
        var asked = due.Select(p => KeyValuePair.Create(p, new Reading(now, now + ReadingTimeout)));
        return (this with { Readings = readings.SetItems(asked) }, due);
    }

    /// <summary>
    /// Records an off reading, unless it is stale: the member may have responded since it was requested.
    /// </summary>
    public PowerWatch FoundOff(Peer member, TimeSpan askedAt) =>
        Change(member, askedAt, reading => reading with { IsOff = true });

    public PowerWatch Ended(Peer member, TimeSpan askedAt, TimeSpan now) =>
        Change(member, askedAt, reading => reading with { RepeatAt = now + RepeatInterval });

    private PowerWatch Change(Peer member, TimeSpan askedAt, Func<Reading, Reading> change) =>
        Readings.TryGetValue(member, out var reading) && reading.AskedAt == askedAt
            ? this with { Readings = Readings.SetItem(member, change(reading)) }
            : this;
}
