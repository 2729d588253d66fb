using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>The newest report of every member, with the time it was made on this node's clock.</summary>
internal sealed record Reports
{
    private ImmutableSortedDictionary<Peer, (HearingReport Report, TimeSpan MadeAt)> Known { get; init; } =
        ImmutableSortedDictionary<Peer, (HearingReport, TimeSpan)>.Empty;

    /// <summary>
    /// A marker that is replaced whenever a report's content changes. A repeated report leaves it alone.
    /// </summary>
    public object Content { get; private init; } = new();

    /// <summary>Adds a report, unless a newer one of that member is known.</summary>
    public Reports With(HearingReport report, TimeSpan madeAt)
    {
        if (!Known.TryGetValue(report.From, out var known))
            return this with { Known = Known.Add(report.From, (report, madeAt)), Content = new object() };
        if (known.Report.Sequence >= report.Sequence)
            return this;
        return this with
        {
            Known = Known.SetItem(report.From, (report, madeAt)),
            Content = report.SaysTheSameAs(known.Report) ? Content : new object(),
        };
    }

    /// <summary>Removes expired reports and those of former members.</summary>
    public Reports Without(Func<Peer, bool> isGone, TimeSpan now, TimeSpan ttl)
    {
        var gone = Known.Where(k => isGone(k.Key) || now - k.Value.MadeAt > ttl).Select(k => k.Key).ToList();
        return gone.Count == 0 ? this : this with { Known = Known.RemoveRange(gone), Content = new object() };
    }

    /// <summary>Whether a member has sent no report for the given time.</summary>
    public bool IsSilent(Peer peer, TimeSpan time, TimeSpan now) =>
        !Known.TryGetValue(peer, out var known) || now - known.MadeAt >= time;

    /// <summary>When a member made its current report; null if there is none.</summary>
    internal TimeSpan? MadeAt(Peer peer) => Known.TryGetValue(peer, out var known) ? known.MadeAt : null;

    /// <summary>A member's current report; null if there is none.</summary>
    public HearingReport? Of(Peer peer) => Known.TryGetValue(peer, out var known) ? known.Report : null;

    /// <summary>All reports with their ages, for relaying.</summary>
    public ImmutableList<DatedReport> Dated(TimeSpan now) =>
        [.. Known.Values.Select(k => new DatedReport(k.Report, now - k.MadeAt))];

    /// <summary>The pairs of members, lower one first, that do not both report each other reachable.</summary>
    public HashSet<(Peer, Peer)> Apart(ImmutableSortedSet<Peer> members)
    {
        var apart = new HashSet<(Peer, Peer)>();
        foreach (var member in members)
        {
            // Both sets are sorted, so a single pass finds the unreachable members.
            using var reachable = (Of(member)?.Hears ?? []).GetEnumerator();
            var isLeft = reachable.MoveNext();
            foreach (var other in members)
            {
                while (isLeft && reachable.Current.CompareTo(other) < 0)
                    isLeft = reachable.MoveNext();
                if (other != member && !(isLeft && reachable.Current == other))
                    apart.Add(member.CompareTo(other) < 0 ? (member, other) : (other, member));
            }
        }

        return apart;
    }

    /// <summary>
    /// The pairs whose reports must be relayed: those that are cut off, and those with a stalled connection.
    /// </summary>
    public HashSet<(Peer, Peer)> InNeedOfRelays(HashSet<(Peer, Peer)> apart)
    {
        var pairs = new HashSet<(Peer, Peer)>(apart);
        foreach (var (report, _) in Known.Values)
        {
            foreach (var other in report.Stalled)
                pairs.Add(report.From.CompareTo(other) < 0 ? (report.From, other) : (other, report.From));
        }

        return pairs;
    }

    /// <summary>The members that any member has read as off.</summary>
    public ImmutableSortedSet<Peer> Off =>
        Known.Values.All(k => k.Report.Off.IsEmpty) ? [] : [.. Known.Values.SelectMany(k => k.Report.Off)];

    /// <summary>The newest electorate among this one and all that members report now.</summary>
    public Electorate Newest(Electorate own) =>
        Known.Values.Select(k => k.Report.Electorate).Prepend(own).MaxBy(e => e.Version)!;
}
