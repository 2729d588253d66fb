using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// Compares, once a second, what the nodes report with what the log says. A guest that two nodes report may have moved between the two reports, and what is left of it where it
/// was may take a moment to end. So all are asked twice, with a second between, and only if both answers agree is it a split brain.
/// </summary>
internal sealed class Auditor
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <param name="Before">The reports that were known when all were asked.</param>
    /// <param name="IsSecond">Whether they were asked for the second time.</param>
    /// <param name="WasArmed">Whether the cluster was armed then.</param>
    private sealed record Question(ImmutableSortedDictionary<NodeName, (Session Session, long Sequence)> Before, bool IsSecond, bool WasArmed)
    {
        /// <summary>A disarmed cluster may have had its answers for long. No guest is ended for them: all are asked anew once it is armed.</summary>
        public bool HoldsIn(ClusterState state) => WasArmed == state.IsArmed;

        public bool IsAnswered(IReadOnlyDictionary<NodeName, NodeReport> reports) => Before.All(first =>
            !reports.TryGetValue(first.Key, out var now) || now.Session != first.Value.Session || now.Sequence > first.Value.Sequence);
    }

    private readonly Dictionary<ResourceId, Question> _suspected = [];
    private TimeSpan? _lookedAt;

    /// <summary>The resources that a node runs although HA has started them nowhere.</summary>
    public ImmutableSortedSet<ResourceId> Unexpected { get; private set; } = [];

    /// <summary>Whether it waits for newer reports, that say the same or not.</summary>
    public bool IsSuspicious => _suspected.Count > 0;

    /// <summary>Looks at the reports if it is time; says whom to ask again.</summary>
    public ImmutableSortedSet<NodeName> Look(ClusterState committed, Observations seen)
    {
        if (seen.Now - _lookedAt < Pause)
            return [];
        _lookedAt = seen.Now;
        Unexpected = Copies.Unexpected(committed, seen);
        var twice = Copies.Twice(committed, seen);
        foreach (var id in _suspected.Keys.Where(id => !twice.Contains(id) || !_suspected[id].HoldsIn(committed)).ToList())
            _suspected.Remove(id);
        ImmutableSortedSet<NodeName> ask = [];
        foreach (var id in twice)
        {
            var first = _suspected.GetValueOrDefault(id);
            if (first is { IsSecond: true } || first?.IsAnswered(seen.Reports) == false)
                continue;
            _suspected[id] = new Question(seen.Reports.ToImmutableSortedDictionary(r => r.Key, r => (r.Value.Session, r.Value.Sequence)), IsSecond: first is not null, committed.IsArmed);
            ask = ask.Union(seen.Reports.Keys);
        }

        return ask;
    }

    /// <summary>The resources about which every node has answered twice since they were suspected.</summary>
    public ImmutableSortedSet<ResourceId> Duplicated(ClusterState state, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        _suspected.Count == 0 ? [] : [.. _suspected.Where(s => s.Value.IsSecond && s.Value.HoldsIn(state) && s.Value.IsAnswered(reports)).Select(s => s.Key)];
}
