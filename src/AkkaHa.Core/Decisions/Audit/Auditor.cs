using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// Compares, once a second, what the nodes report with what the log says. A guest that two nodes report may have moved between the two reports, and what is left of it where it
/// was may take a moment to end. So all are asked twice, with a second between, and only if both answers agree is it a split brain.
/// </summary>
/// <remarks>
/// A second copy that exits before both answers are in is not reported, because a manual migration looks the same.
/// Conversely, a manual migration can pass for a split brain while a hypervisor does not respond.
/// </remarks>
internal sealed class Auditor
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // Then what a node remembers counts: a hypervisor that cannot tell must not hide a second copy for good.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <param name="Before">The reports that were known when all were asked.</param>
    /// <param name="Round">The round with which they were asked.</param>
    /// <param name="IsSecond">Whether they were asked for the second time.</param>
    /// <param name="WasArmed">Whether the cluster was armed then.</param>
    /// <param name="Since">When they were asked for the first time.</param>
    private sealed record Question(ImmutableSortedDictionary<NodeName, (Session Session, long Sequence)> Before, long Round, bool IsSecond, bool WasArmed, TimeSpan Since)
    {
        /// <summary>A disarmed cluster may have had its answers for long. No guest is ended for them: all are asked anew once it is armed.</summary>
        public bool HoldsIn(ClusterState state) => WasArmed == state.IsArmed;

        public bool HaveAllReported(IReadOnlyDictionary<NodeName, NodeReport> reports) => Before.All(first =>
            !reports.TryGetValue(first.Key, out var now) || now.Session != first.Value.Session || now.Sequence > first.Value.Sequence);
    }

    private readonly Dictionary<ResourceId, Question> _suspected = [];
    private TimeSpan? _lookedAt;

    /// <summary>The resources that a node runs although HA has started them nowhere.</summary>
    public ImmutableSortedSet<ResourceId> Unexpected { get; private set; } = [];

    /// <summary>Names the newest question. A report repeats it once its node has looked for that question.</summary>
    public long Round { get; private set; }

    /// <summary>Whether it waits for newer reports, that say the same or not.</summary>
    public bool IsSuspicious => _suspected.Count > 0;

    /// <summary>Looks at the reports if it is time; says whom to ask again, with <see cref="Round"/>.</summary>
    public ImmutableSortedSet<NodeName> Look(ClusterState committed, Observations seen)
    {
        if (seen.Now - _lookedAt < Pause)
            return [];
        _lookedAt = seen.Now;
        Unexpected = Copies.Unexpected(committed, seen);
        var twice = Copies.Twice(committed, seen);
        foreach (var id in _suspected.Keys.Where(id => !twice.Contains(id) || !_suspected[id].HoldsIn(committed)).ToList())
            _suspected.Remove(id);
        Round = SearchRound.Of(seen).Number;
        ImmutableSortedSet<NodeName> ask = [];
        foreach (var id in twice)
        {
            var last = _suspected.GetValueOrDefault(id);
            if (last is null || (!last.IsSecond && IsAnswered(id, last, seen.Reports)))
            {
                var before = seen.Reports.ToImmutableSortedDictionary(r => r.Key, r => (r.Value.Session, r.Value.Sequence));
                _suspected[id] = new Question(before, Round, IsSecond: last is not null, committed.IsArmed, last?.Since ?? seen.Now);
                ask = ask.Union(seen.Reports.Keys);
            }
            else
            {
                // The question may have been lost.
                ask = ask.Union(YetToLook(id, last, seen.Reports));
            }
        }

        return ask;
    }

    /// <summary>The resources about which every node has answered twice since they were suspected.</summary>
    public ImmutableSortedSet<ResourceId> Duplicated(ClusterState state, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        _suspected.Count == 0 ? [] : [.. _suspected.Where(s => s.Value.IsSecond && s.Value.HoldsIn(state) && IsAnswered(s.Key, s.Value, reports)).Select(s => s.Key)];

    private bool IsAnswered(ResourceId id, Question question, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        question.HaveAllReported(reports) && (_lookedAt - question.Since >= Patience || !YetToLook(id, question, reports).Any());

    /// <summary>
    /// The nodes that report a copy from memory: no event tells them that a migration by hand has paused it. A round above the newest is another CRM's. A node of an
    /// earlier version names none, and is believed.
    /// </summary>
    private IEnumerable<NodeName> YetToLook(ResourceId id, Question question, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        from report in reports.Values
        where report.Of(id) is { } guest && Copies.IsAlive(guest) && (report.AuditRound < question.Round || report.AuditRound > Round)
        select report.Session.Node;
}
