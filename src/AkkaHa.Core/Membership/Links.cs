using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>The state of the link between two members.</summary>
internal enum LinkCondition
{
    /// <summary>Both have reported each other reachable for long enough.</summary>
    Connected,

    /// <summary>It changed recently, so no decision may depend on it.</summary>
    Changing,

    /// <summary>One has been unable to reach the other for long enough, or the link has kept flapping.</summary>
    Cut,
}

/// <summary>
/// The links between members. Each stabilizes separately, so a flapping link delays only the decisions that depend on
/// it.
/// </summary>
internal sealed record Links(ResolverSettings Settings)
{
    // ChangedAt is null if the link has stayed up since it first came up.
    private readonly record struct Link(bool IsUp, TimeSpan? ChangedAt, TimeSpan FlappingSince, bool WasUp)
    {
        // Both ends are known to be alive, so only the link has failed.
        public bool AreEndsAlive { get; init; }
    }

    private static readonly Link Healthy = new(IsUp: true, ChangedAt: null, FlappingSince: default, WasUp: true);

    // Healthy links, which have always been up or have been stable for long enough, are omitted. Nearly all links are
    // healthy, and a large cluster has too many pairs for every member to visit on every tick.
    private ImmutableSortedDictionary<(Peer, Peer), Link> Unhealthy { get; init; } =
        ImmutableSortedDictionary<(Peer, Peer), Link>.Empty;

    private ImmutableSortedSet<Peer> Members { get; init; } = [];

    // The members that are still within their join grace period, and when each was first seen.
    private ImmutableSortedDictionary<Peer, TimeSpan> Joined { get; init; } = ImmutableSortedDictionary<Peer, TimeSpan>.Empty;

    /// <summary>Updates all links, and drops those of former members.</summary>
    /// <param name="members">All members.</param>
    /// <param name="apart">The pairs, lower member first, that do not both report each other reachable.</param>
    /// <param name="lives">Whether a fresh report of a member is known, even a relayed one.</param>
    /// <param name="now">The monotonic time.</param>
    public Links Observe(ImmutableSortedSet<Peer> members, IReadOnlySet<(Peer, Peer)> apart, Func<Peer, bool> lives, TimeSpan now)
    {
        var unhealthy = ImmutableSortedDictionary.CreateBuilder<(Peer, Peer), Link>();
        foreach (var pair in Unhealthy.Keys.Union(apart).Where(pair => members.Contains(pair.Item1) && members.Contains(pair.Item2)))
        {
            var up = !apart.Contains(pair);
            var link = !Members.Contains(pair.Item1) || !Members.Contains(pair.Item2) ? new Link(up, now, now, WasUp: false)
                : Unhealthy.GetValueOrDefault(pair, Healthy) is var before && before.IsUp != up ? Changed(before, up, now)
                : before;
            if (!link.IsUp || !IsStable(link, now))
                unhealthy[pair] = link with { AreEndsAlive = lives(pair.Item1) && lives(pair.Item2) };
        }

        var joined = Joined.Concat(members.Except(Members).Select(peer => KeyValuePair.Create(peer, now)))
            .Where(peer => members.Contains(peer.Key) && now - peer.Value < Settings.JoinGrace);
        return this with { Unhealthy = unhealthy.ToImmutable(), Members = members, Joined = joined.ToImmutableSortedDictionary() };
    }

    /// <summary>The state of the link between two members.</summary>
    public LinkCondition Between(Peer one, Peer other, TimeSpan now)
    {
        if (one == other)
            return LinkCondition.Connected;
        if (!Unhealthy.TryGetValue(one.CompareTo(other) < 0 ? (one, other) : (other, one), out var link))
            return Members.Contains(one) && Members.Contains(other) ? LinkCondition.Connected : LinkCondition.Changing;
        var condition = ConditionOf(link, now);
        // A host is busiest just after it has booted, while it starts its services and takes guests.
        bool IsNew(Peer peer) => Joined.TryGetValue(peer, out var at) && now - at < Settings.JoinGrace;
        return condition == LinkCondition.Cut && (IsNew(one) || IsNew(other)) ? LinkCondition.Changing : condition;
    }

    private LinkCondition ConditionOf(Link link, TimeSpan now)
    {
        if (IsStable(link, now))
        {
            // Packet loss can stall one connection for seconds. If both ends are alive, there is time to wait for it.
            return link.IsUp ? LinkCondition.Connected
                : link.AreEndsAlive && now - link.ChangedAt < Settings.LoneCutAfter ? LinkCondition.Changing
                : LinkCondition.Cut;
        }

        return now - link.FlappingSince >= Settings.CutAfter ? LinkCondition.Cut : LinkCondition.Changing;
    }

    /// <summary>The links that are cut, and optionally those that are changing, lower member first.</summary>
    public ImmutableList<(Peer, Peer)> Apart(bool withChanging, TimeSpan now) =>
        [.. Unhealthy.Keys.Where(pair => Between(pair.Item1, pair.Item2, now) is var condition
            && (condition == LinkCondition.Cut || (withChanging && condition == LinkCondition.Changing)))];

    /// <summary>Whether every link is up and stable.</summary>
    public bool AllConnected(TimeSpan now) => Unhealthy.Values.All(l => l.IsUp && IsStable(l, now));

    /// <summary>Lists the first few links in a state: <c>pve1-pve3, pve2-pve3</c>.</summary>
    public string Describe(LinkCondition condition, TimeSpan now)
    {
        const int Shown = 8;
        var names = Unhealthy.Keys.Where(pair => Between(pair.Item1, pair.Item2, now) == condition)
            .Select(pair => $"{pair.Item1}-{pair.Item2}").ToList();
        return string.Join(", ", names.Take(Shown))
            + (names.Count > Shown ? FormattableString.Invariant($" and {names.Count - Shown} more") : "");
    }

    // A link that was never up gets as much time as a flapping one, since a new member reports only after the first
    // gossip. Once it comes up, it is stable at once.
    private bool IsStable(Link link, TimeSpan now) =>
        link.ChangedAt is not { } changed || now - changed >= (link.WasUp ? Settings.StableAfter : Settings.CutAfter);

    private Link Changed(Link link, bool up, TimeSpan now) => link.WasUp
        ? new Link(up, now, IsStable(link, now) ? now : link.FlappingSince, WasUp: true)
        : new Link(up, null, now, WasUp: true);
}
