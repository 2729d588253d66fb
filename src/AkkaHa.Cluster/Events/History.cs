using System.Collections.Immutable;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>Merges the events of all nodes into one history.</summary>
internal static class History
{
    // Each node records a membership change separately, by its own clock.
    private static readonly TimeSpan SameMoment = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The newest events, oldest first. An event that several nodes recorded at about the same time appears once, from
    /// the first of those nodes by name.
    /// </summary>
    public static ImmutableList<EventRecord> Of(IEnumerable<EventRecord> recorded, int limit)
    {
        var merged = new Dictionary<(string Kind, string Subject, string Text), List<EventRecord>>();
        foreach (var e in recorded.OrderBy(e => e.Node).ThenBy(e => e.Sequence))
        {
            var same = (e.Kind, e.Subject, e.Text);
            if (!merged.TryGetValue(same, out var known))
                merged[same] = known = [];
            if (known.All(k => k.Node == e.Node || (k.At - e.At).Duration() > SameMoment))
                known.Add(e);
        }

        return [.. merged.Values.SelectMany(e => e).OrderBy(e => e.At).ThenBy(e => e.Node).ThenBy(e => e.Sequence).TakeLast(limit)];
    }
}
