using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>How the link between two members stands.</summary>
public enum LinkCondition
{
    /// <summary>Both say that they hear each other, and have said so for long enough.</summary>
    Connected,

    /// <summary>It changed lately; nothing may rest on it.</summary>
    Changing,

    /// <summary>One of the two does not hear the other, and has not for long enough; or it did not come to rest.</summary>
    Cut,
}

/// <summary>The links between members, each with its own stability: a link that flaps holds up nothing that does not depend on it.</summary>
public sealed record Links(ResolverSettings Settings)
{
    // ChangedAt is null for one that has been up since it was first seen to be.
    private readonly record struct Link(bool IsUp, TimeSpan? ChangedAt, TimeSpan RestlessSince, bool WasUp)
    {
        // Both ends are known to live: somebody hears each of them.
        public bool IsAlone { get; init; }
    }

    private static readonly Link Sound = new(IsUp: true, ChangedAt: null, RestlessSince: default, WasUp: true);

    // A link between two members that is not here is sound: up since it was first seen, or for so long that its past counts no more. Nearly all
    // are, and a large cluster has too many pairs to visit each of them with every look of every member.
    private ImmutableSortedDictionary<(Peer, Peer), Link> Troubled { get; init; } = ImmutableSortedDictionary<(Peer, Peer), Link>.Empty;

    private ImmutableSortedSet<Peer> Members { get; init; } = [];

    // The members that were first seen within the grace for joining, and when.
    private ImmutableSortedDictionary<Peer, TimeSpan> Joined { get; init; } = ImmutableSortedDictionary<Peer, TimeSpan>.Empty;

    /// <summary>The links after a look at all of them; members that are no more are forgotten.</summary>
    /// <param name="members">Everybody.</param>
    /// <param name="apart">The pairs, the lower one first, whose fresh reports do not both say that they hear each other.</param>
    /// <param name="lives">Whether a fresh report of a member is known, be it over others.</param>
    /// <param name="now">The monotonic time.</param>
    public Links Observe(ImmutableSortedSet<Peer> members, IReadOnlySet<(Peer, Peer)> apart, Func<Peer, bool> lives, TimeSpan now)
    {
        var troubled = ImmutableSortedDictionary.CreateBuilder<(Peer, Peer), Link>();
        foreach (var pair in Troubled.Keys.Union(apart).Where(pair => members.Contains(pair.Item1) && members.Contains(pair.Item2)))
        {
            var up = !apart.Contains(pair);
            var link = !Members.Contains(pair.Item1) || !Members.Contains(pair.Item2) ? new Link(up, now, now, WasUp: false)
                : Troubled.GetValueOrDefault(pair, Sound) is var before && before.IsUp != up ? Changed(before, up, now)
                : before;
            if (!link.IsUp || !IsQuiet(link, now))
                troubled[pair] = link with { IsAlone = lives(pair.Item1) && lives(pair.Item2) };
        }

        var joined = Joined.Concat(members.Except(Members).Select(peer => KeyValuePair.Create(peer, now)))
            .Where(peer => members.Contains(peer.Key) && now - peer.Value < Settings.JoinGrace);
        return this with { Troubled = troubled.ToImmutable(), Members = members, Joined = joined.ToImmutableSortedDictionary() };
    }

    /// <summary>How the link between two members stands.</summary>
    public LinkCondition Between(Peer one, Peer other, TimeSpan now)
    {
        if (one == other)
            return LinkCondition.Connected;
        if (!Troubled.TryGetValue(one.CompareTo(other) < 0 ? (one, other) : (other, one), out var link))
            return Members.Contains(one) && Members.Contains(other) ? LinkCondition.Connected : LinkCondition.Changing;
        var condition = ConditionOf(link, now);
        // A host is busiest just after it has booted, while it starts its services and takes guests.
        bool IsNew(Peer peer) => Joined.TryGetValue(peer, out var at) && now - at < Settings.JoinGrace;
        return condition == LinkCondition.Cut && (IsNew(one) || IsNew(other)) ? LinkCondition.Changing : condition;
    }

    private LinkCondition ConditionOf(Link link, TimeSpan now)
    {
        if (IsQuiet(link, now))
        {
            // Loss can hold one stream up for seconds, and nobody is dead: there is time to see whether it comes back.
            return link.IsUp ? LinkCondition.Connected
                : link.IsAlone && now - link.ChangedAt < Settings.LoneCutAfter ? LinkCondition.Changing
                : LinkCondition.Cut;
        }

        return now - link.RestlessSince >= Settings.CutAfter ? LinkCondition.Cut : LinkCondition.Changing;
    }

    /// <summary>The links, the lower member first, that are cut; with those that are changing if wanted.</summary>
    public ImmutableList<(Peer, Peer)> Apart(bool withChanging, TimeSpan now) =>
        [.. Troubled.Keys.Where(pair => Between(pair.Item1, pair.Item2, now) is var condition && (condition == LinkCondition.Cut || (withChanging && condition == LinkCondition.Changing)))];

    /// <summary>Whether every link is up, and will count as such until one changes.</summary>
    public bool AllConnected(TimeSpan now) => Troubled.Values.All(l => l.IsUp && IsQuiet(l, now));

    /// <summary>The links that are cut, or changing, for people: <c>pve1-pve3, pve2-pve3</c>; the first few where they are many.</summary>
    public string Describe(LinkCondition condition, TimeSpan now)
    {
        const int Shown = 8;
        var names = Troubled.Keys.Where(pair => Between(pair.Item1, pair.Item2, now) == condition).Select(pair => $"{pair.Item1}-{pair.Item2}").ToList();
        return string.Join(", ", names.Take(Shown)) + (names.Count > Shown ? FormattableString.Invariant($" and {names.Count - Shown} more") : "");
    }

    // A link that was never up has all the time of a restless one to come up: who has just joined reports after the first gossip only.
    // Once it comes up it has nothing to live down.
    private bool IsQuiet(Link link, TimeSpan now) =>
        link.ChangedAt is not { } changed || now - changed >= (link.WasUp ? Settings.StableAfter : Settings.CutAfter);

    private Link Changed(Link link, bool up, TimeSpan now) => link.WasUp
        ? new Link(up, now, IsQuiet(link, now) ? now : link.RestlessSince, WasUp: true)
        : new Link(up, null, now, WasUp: true);
}
