using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <content>How events update the observations.</content>
internal sealed partial record Observations
{
    // The sequence number of each node's newest report, even an unchanged one.
    private ImmutableSortedDictionary<NodeName, long> Newest { get; init; } = ImmutableSortedDictionary<NodeName, long>.Empty;

    // When each node last reported, including former members.
    private ImmutableSortedDictionary<NodeName, TimeSpan> LastReportAt { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    // How long each node has been a member without reporting, summed over its rejoins. Otherwise a node that keeps
    // rejoining, as behind a link that drops large packets, would never be silent for long enough.
    private ImmutableSortedDictionary<NodeName, TimeSpan> SilentBefore { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The members that this CRM saw join for the first time since the cluster formed.</summary>
    internal ImmutableSortedSet<NodeName> Latecomers { get; private init; } = [];

    // The time of the CRM's last tick.
    private TimeSpan TickedAt { get; init; }

    /// <summary>A copy without timestamps. Two such copies are equal if only time has passed.</summary>
    public Observations Timeless => this with
    {
        Now = TimeSpan.Zero,
        Clock = DateTimeOffset.UnixEpoch,
        HostUptime = TimeSpan.MaxValue,
        HeardAt = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        ReachedSince = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        DegradedAt = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        Newest = ImmutableSortedDictionary<NodeName, long>.Empty,
        LastReportAt = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty,
        TickedAt = TimeSpan.Zero,
        ListeningSince = TimeSpan.Zero,
    };

    /// <summary>How long ago a node last reported; null if it never has to this CRM.</summary>
    public TimeSpan? ReportAge(NodeName node) =>
        LastReportAt.TryGetValue(node, out var at) ? Now - at : Reports.ContainsKey(node) ? TimeSpan.Zero : null;

    /// <summary>Records the current membership.</summary>
    public Observations WithMembers(
        ImmutableSortedSet<NodeName> members, ImmutableSortedSet<NodeName> unreachable,
        ImmutableSortedDictionary<NodeName, Absence> absences, TimeSpan now) => this with
        {
            Members = members,
            Unreachable = unreachable,
            Absences = absences,
            Latecomers = Members.IsEmpty ? [] : Latecomers.Union(members.Where(HasNeverSeen)).Intersect(members),
            WithoutPower = WithoutPower.Except(members),
            ReadOff = ReadOff.Except(members),
            Panicked = Panicked.Except(members.Except(unreachable)),
            Reports = Reports.RemoveRange(Reports.Keys.Where(n => !members.Contains(n))),
            // A node that has just joined gets the full time to answer.
            SoughtSince = members.IsSubsetOf(Members)
                ? SoughtSince
                : SoughtSince.ToImmutableSortedDictionary(s => s.Key, _ => now),
            HeardAt = members.ToImmutableSortedDictionary(
                n => n, n => HeardAt.GetValueOrDefault(n, now - SilentBefore.GetValueOrDefault(n))),
            SilentBefore = SilentBefore.SetItems(
                from heard in HeardAt
                where !members.Contains(heard.Key) && !Reports.ContainsKey(heard.Key)
                select KeyValuePair.Create(heard.Key, now - (heard.Value > LeadingSince ? heard.Value : LeadingSince))),
            ReachedSince = members.Except(unreachable)
                .ToImmutableSortedDictionary(n => n, n => ReachedSince.GetValueOrDefault(n, now)),
        };

    /// <summary>Records that this CRM has begun to lead. No node can have answered it earlier.</summary>
    public Observations AsLeader(TimeSpan now) =>
        this with { LeadingSince = now, SilentBefore = SilentBefore.Clear(), ReachedSince = From(ReachedSince, now) };

    /// <summary>Drops the results of fence devices, which may be stale by the time this CRM leads again.</summary>
    public Observations Deposed() =>
        this with { Proofs = [], Switched = [], WithoutPower = [], ReadOff = [], Panicked = [] };

    /// <summary>Records a node's report, unless a newer report or session is already known.</summary>
    /// <param name="report">The report.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="isAwaited">Whether to store the report even if its content is unchanged.</param>
    public Observations WithReport(NodeReport report, TimeSpan now, bool isAwaited)
    {
        var name = report.Session.Node;
        var known = Reports.GetValueOrDefault(name);
        var isStale = known is not null && (known.Session == report.Session
            ? Newest[name] >= report.Sequence
            : known.Session.IsNewerThan(report.Session));
        if (isStale)
            return this;
        var next = this with
        {
            Newest = Newest.SetItem(name, report.Sequence),
            HeardAt = HeardAt.SetItem(name, now),
            LastReportAt = LastReportAt.SetItem(name, now),
            SilentBefore = SilentBefore.Remove(name),
        };
        // An unchanged report is not stored, so that it triggers no decision pass.
        return known?.SaysTheSameAs(report) == true && !isAwaited
            ? next
            : next with
            {
                Reports = Reports.SetItem(name, report),
                Hosts = Hosts.WithReport(report, now),
                RepairedAt = known is null || report.StartFaults < known.StartFaults ? now : RepairedAt,
            };
    }

    /// <summary>
    /// Records that an awaited node's fence devices read off. This is ignored if the node responds again or was a
    /// member after the reading began: the devices then read something else.
    /// </summary>
    /// <param name="node">The node.</param>
    /// <param name="askedAt">When the reading began.</param>
    /// <param name="answers">Whether the node responds on the network now.</param>
    public Observations WithoutPowerOf(NodeName node, TimeSpan askedAt, bool answers) =>
        Members.Contains(node) || answers || (Absences.TryGetValue(node, out var absence) && absence.Since > askedAt)
            ? this
            : this with { WithoutPower = WithoutPower.Add(node) };

    public Observations WithReadOff(NodeName node) =>
        Members.Contains(node) || ReadOff.Contains(node) ? this : this with { ReadOff = ReadOff.Add(node) };

    /// <summary>A host's power was read, or it was proven off.</summary>
    public Observations WithOffHost(NodeName node, long asOf, string? onBy, TimeSpan now) =>
        this with { Hosts = Hosts.WithPower(node, new(asOf, now, onBy)) };

    /// <summary>A host's address was probed.</summary>
    public Observations WithProbed(NodeName node, long asOf, bool answers, TimeSpan now) =>
        this with { Hosts = Hosts.WithAddress(node, new(asOf, now, answers ? NoticePower.ByNetwork : null)) };

    /// <summary>Records the resources that the nodes are now asked to search for.</summary>
    public Observations WithSought(IEnumerable<ResourceRecord> sought, TimeSpan now)
    {
        var ids = sought.Select(r => r.Id).ToImmutableSortedSet();
        return ids.SetEquals(SoughtSince.Keys) ? this : this with
        {
            SoughtSince = ids.ToImmutableSortedDictionary(id => id, id => SoughtSince.GetValueOrDefault(id, now)),
        };
    }

    /// <summary>
    /// Records a periodic tick of the CRM. If its own node was suspended, it received nothing meanwhile, which must not
    /// count as silence of the others.
    /// </summary>
    public Observations LookAgain(ManagerSettings settings, TimeSpan now) =>
        (IsOutdated(settings, now)
            ? this with { HeardAt = From(HeardAt, now), ReachedSince = From(ReachedSince, now) }
            : this) with
        { TickedAt = now };

    /// <summary>
    /// Whether the CRM's node was suspended and has not ticked since. The missed messages say nothing about the other
    /// nodes, so no decision may rely on them.
    /// </summary>
    public bool IsOutdated(ManagerSettings settings, TimeSpan now) => now - TickedAt > settings.SilenceLimit / 4;

    /// <summary>Adds a proof that is not committed yet.</summary>
    public Observations WithProof(Proof proof) => Proofs.Contains(proof) ? this : this with { Proofs = Proofs.Add(proof) };

    /// <summary>Adds the result of a finished power request.</summary>
    public Observations WithSwitched(PowerResult result) =>
        Switched.Contains(result) ? this : this with { Switched = Switched.Add(result) };

    /// <summary>Drops the proofs and power results that are committed or obsolete.</summary>
    public Observations WithoutSettled(ClusterState committed, ImmutableList<PowerTask> open) => this with
    {
        Switched = Switched.RemoveAll(s => !open.Contains(s.Task)),
        Proofs = Proofs.RemoveAll(p => !committed.Nodes.TryGetValue(p.Boot.Node, out var n) || n.ProvableIndex != p.DenialIndex),
    };

    private static ImmutableSortedDictionary<NodeName, TimeSpan> From(
        ImmutableSortedDictionary<NodeName, TimeSpan> times, TimeSpan now) =>
        times.ToImmutableSortedDictionary(t => t.Key, _ => now);
}
