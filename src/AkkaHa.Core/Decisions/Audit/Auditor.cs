using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Audit;

/// <summary>
/// Compares the node reports with the log once a second. A guest that two nodes report may have migrated between the
/// reports, and its source may take a moment to exit. So all nodes are polled twice, a second apart, and a split brain
/// is declared only if both polls agree.
/// </summary>
/// <remarks>
/// A second copy that exits before both answers are in is not reported, because a manual migration looks the same.
/// Conversely, a manual migration can pass for a split brain while a hypervisor does not respond.
/// </remarks>
internal sealed class Auditor
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // After this, cached state counts: an unresponsive hypervisor must not hide a second copy forever.
    private static readonly TimeSpan ScanTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A poll of all nodes. <c>Before</c> identifies the reports known when it was sent, and <c>Since</c> is the time
    /// of the first poll, postponed by the time in which awaited reports did not arrive.
    /// </summary>
    private sealed record Poll(
        ImmutableSortedDictionary<NodeName, (Session Session, long Sequence)> Before,
        long Round, bool IsSecond, bool WasArmed, TimeSpan Since)
    {
        /// <summary>
        /// Replies from a disarmed cluster may be stale, so arming starts a new poll before any kill.
        /// </summary>
        public bool HoldsIn(ClusterState state) => WasArmed == state.IsArmed;

        public bool HaveAllReported(IReadOnlyDictionary<NodeName, NodeReport> reports) => Before.All(first =>
            !reports.TryGetValue(first.Key, out var now)
            || now.Session != first.Value.Session || now.Sequence > first.Value.Sequence);
    }

    private readonly Dictionary<ResourceId, Poll> _suspected = [];
    private TimeSpan? _auditedAt;
    private IReadOnlyDictionary<NodeName, NodeReport> _audited = ImmutableDictionary<NodeName, NodeReport>.Empty;

    /// <summary>The resources that run on a node although HA has not started them.</summary>
    public ImmutableSortedSet<ResourceId> Unexpected { get; private set; } = [];

    /// <summary>Identifies the newest poll. A node echoes it in its report once it has scanned.</summary>
    public long Round { get; private set; }

    /// <summary>Whether it waits for newer reports, even unchanged ones.</summary>
    public bool IsSuspicious => _suspected.Count > 0;

    /// <summary>Audits the reports if due. Returns the nodes to poll with <see cref="Round"/>.</summary>
    public ImmutableSortedSet<NodeName> Audit(ClusterState committed, Observations seen)
    {
        if (seen.Now - _auditedAt < Interval)
            return [];
        DiscountSilence(seen);
        (_auditedAt, _audited) = (seen.Now, seen.Reports);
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
                _suspected[id] = new Poll(
                    before, Round, IsSecond: last is not null, committed.IsArmed, last?.Since ?? seen.Now);
                ask = ask.Union(seen.Reports.Keys);
            }
            else
            {
                // The request may have been lost.
                ask = ask.Union(YetToScan(id, last, seen.Reports));
            }
        }

        return ask;
    }

    /// <summary>The suspected resources for which every node has answered both polls.</summary>
    public ImmutableSortedSet<ResourceId> Duplicated(
        ClusterState state, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        _suspected.Count == 0 ? [] : [.. _suspected
            .Where(s => s.Value.IsSecond && s.Value.HoldsIn(state) && IsAnswered(s.Key, s.Value, reports))
            .Select(s => s.Key)];

    // Time in which a node's reports do not arrive, as under packet loss, does not count towards the scan timeout.
    // That timeout is meant for a node that reports but cannot scan.
    private void DiscountSilence(Observations seen)
    {
        bool IsSilent(NodeName node) => _audited.GetValueOrDefault(node)?.Sequence == seen.Reports[node].Sequence;
        foreach (var (id, poll) in _suspected.ToList())
        {
            if (_auditedAt is { } last && YetToScan(id, poll, seen.Reports).Any(IsSilent))
                _suspected[id] = poll with { Since = poll.Since + (seen.Now - last) };
        }
    }

    private bool IsAnswered(ResourceId id, Poll poll, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        poll.HaveAllReported(reports)
        && (_auditedAt - poll.Since >= ScanTimeout || !YetToScan(id, poll, reports).Any());

    /// <summary>
    /// The nodes that report a live copy, but have not scanned since the poll. Their cached state may be wrong, since
    /// no event announces that a manual migration has paused a guest. A round above this auditor's newest was
    /// requested by another CRM.
    /// </summary>
    private IEnumerable<NodeName> YetToScan(ResourceId id, Poll poll, IReadOnlyDictionary<NodeName, NodeReport> reports) =>
        from report in reports.Values
        where report.Of(id) is { } guest && Copies.IsAlive(guest)
            && (report.AuditRound < poll.Round || report.AuditRound > Round)
        select report.Session.Node;
}
