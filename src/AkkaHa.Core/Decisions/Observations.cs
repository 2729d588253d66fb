using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>
/// What the active CRM observes in addition to the log. It guides what to try next; safety never rests on it.
/// </summary>
internal sealed partial record Observations
{
    /// <summary>The monotonic time of these observations.</summary>
    public required TimeSpan Now { get; init; }

    /// <summary>
    /// The wall clock, for times that operators give and that outlive a CRM. It may jump, so safety does not depend on
    /// it.
    /// </summary>
    public DateTimeOffset Clock { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>How long ago the host of this CRM was booted.</summary>
    public TimeSpan HostUptime { get; init; } = TimeSpan.MaxValue;

    /// <summary>When this CRM began to lead.</summary>
    public required TimeSpan LeadingSince { get; init; }

    /// <summary>When this CRM last could not have heard a report, because it had no majority.</summary>
    public TimeSpan ListeningSince { get; init; }

    /// <summary>Since when this CRM's node has reached each member without a break, also before the election.</summary>
    public ImmutableSortedDictionary<NodeName, TimeSpan> ReturnedAt { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>When a node last joined, or reported the end of a fault that can make starts fail.</summary>
    public TimeSpan? RepairedAt { get; init; }

    /// <summary>When this CRM last armed the cluster, on the monotonic clock; null if it never has.</summary>
    public TimeSpan? ArmedAt { get; init; }

    /// <summary>The newest report of every node that is a member now.</summary>
    public ImmutableSortedDictionary<NodeName, NodeReport> Reports { get; init; } =
        ImmutableSortedDictionary<NodeName, NodeReport>.Empty;

    /// <summary>
    /// When each member's LRM last reported, on the monotonic clock. Without a report, when this CRM first saw the
    /// member.
    /// </summary>
    public ImmutableSortedDictionary<NodeName, TimeSpan> HeardAt { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>
    /// Since when each reachable member has been continuously reachable under this CRM, on the monotonic clock.
    /// </summary>
    public ImmutableSortedDictionary<NodeName, TimeSpan> ReachedSince { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The current members, whether or not they have reported.</summary>
    public ImmutableSortedSet<NodeName> Members { get; init; } = [];

    /// <summary>Members that the failure detector cannot reach now: nothing new is placed there.</summary>
    public ImmutableSortedSet<NodeName> Unreachable { get; init; } = [];

    /// <summary>Each configured node's level when it last joined; null if this CRM's node has not seen it.</summary>
    internal ImmutableSortedDictionary<NodeName, FeatureLevel?> Levels { get; init; } =
        ImmutableSortedDictionary<NodeName, FeatureLevel?>.Empty;

    /// <summary>
    /// The nodes whose uplink is down, or has only just returned. The outage must have lasted long enough for the
    /// other nodes to report a common failure.
    /// </summary>
    internal ImmutableSortedSet<NodeName> WithoutUplink { get; init; } = [];

    /// <summary>The guests whose writes have failed for so long that a retry would have succeeded by now.</summary>
    internal ImmutableSortedSet<ResourceId> LastingWriteFailures { get; init; } = [];

    /// <summary>Why each guest last crashed.</summary>
    internal ImmutableDictionary<ResourceId, string> CrashCauses { get; init; } =
        ImmutableDictionary<ResourceId, string>.Empty;

    /// <summary>The last known pause reason of each paused guest. It is used only for reporting.</summary>
    internal ImmutableDictionary<(ResourceId, NodeName), Standstill> LastPauses { get; init; } =
        ImmutableDictionary<(ResourceId, NodeName), Standstill>.Empty;

    /// <summary>The reachable members.</summary>
    public ImmutableSortedSet<NodeName> Reached => Members.Except(Unreachable);

    /// <summary>How each former member dropped out.</summary>
    public ImmutableSortedDictionary<NodeName, Absence> Absences { get; init; } =
        ImmutableSortedDictionary<NodeName, Absence>.Empty;

    /// <summary>The non-members whose fence devices have read off since they dropped out.</summary>
    public ImmutableSortedSet<NodeName> WithoutPower { get; init; } = [];

    /// <summary>The non-members whose devices read off, but may control another silent host.</summary>
    internal ImmutableSortedSet<NodeName> ReadOff { get; init; } = [];

    /// <summary>The silent nodes whose BMCs have logged a kernel panic during their admitted boots.</summary>
    internal ImmutableSortedSet<NodeName> Panicked { get; init; } = [];

    /// <summary>When each node without an open session last announced that its daemon stops.</summary>
    internal ImmutableSortedDictionary<NodeName, TimeSpan> StopRequests { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>When each node last answered probes only over slow or lossy links, on the monotonic clock.</summary>
    internal ImmutableSortedDictionary<NodeName, TimeSpan> DegradedAt { get; init; } =
        ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The signs of life of unreachable nodes.</summary>
    public ImmutableSortedDictionary<NodeName, LifeSigns> LifeSigns { get; init; } =
        ImmutableSortedDictionary<NodeName, LifeSigns>.Empty;

    /// <summary>Whether this CRM's node was frozen within <see cref="ManagerSettings.ReturnGrace"/>.</summary>
    public bool HasJustResumed { get; init; }

    /// <summary>What probes and earlier reports have shown about the hosts.</summary>
    internal HostEvidence Hosts { get; init; } = HostEvidence.None;

    /// <summary>When this CRM first saw a resource's current start or stop; null if it has none.</summary>
    internal Func<ResourceRecord, TimeSpan?>? OrderedAt { get; init; }

    internal TimeSpan TimeTakenBy(ResourceRecord resource) => Now - (OrderedAt?.Invoke(resource) ?? Now);

    /// <summary>The resources that are not moved for a while, because a migration has just failed.</summary>
    public ImmutableSortedSet<ResourceId> PausedMoves { get; init; } = [];

    /// <summary>When the search began for each resource that is about to start, on the monotonic clock.</summary>
    public ImmutableSortedDictionary<ResourceId, TimeSpan> SoughtSince { get; init; } =
        ImmutableSortedDictionary<ResourceId, TimeSpan>.Empty;

    /// <summary>The resources that several nodes reported as alive, confirmed by polling all nodes again.</summary>
    public ImmutableSortedSet<ResourceId> Duplicated { get; init; } = [];

    /// <summary>The resources that run on a node although HA has not started them.</summary>
    public ImmutableSortedSet<ResourceId> Unexpected { get; init; } = [];

    /// <summary>The proofs that are not committed yet.</summary>
    public ImmutableList<Proof> Proofs { get; init; } = [];

    /// <summary>The results of finished power requests that are not committed yet.</summary>
    public ImmutableList<PowerResult> Switched { get; init; } = [];

    /// <summary>What the disk names resolve to, if a command needs that.</summary>
    public DiskSights Disks { get; init; } = DiskSights.None;

    /// <summary>The epoch in which this CRM leads; none before it does.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>What the drill's node failed to do for the newest drill; null if no failure is known.</summary>
    public DrillProblem? DrillProblem { get; init; }

    /// <summary>The reading of the canaries' disks for the open drill; null until they are read.</summary>
    public CanaryCount? Canaries { get; init; }

    /// <summary>The first writes of the canaries that a drill has hit; null if this CRM reads no disks.</summary>
    public ImmutableList<CanaryWrite>? CanaryWrites { get; init; }

    /// <summary>
    /// The wall-clock time of a lost node's last report or, without one, of when it became unreachable. Null if neither
    /// is known.
    /// </summary>
    public DateTimeOffset? MissedSince(NodeName node) =>
        (LastReportAt.TryGetValue(node, out var last) ? last
            : Absences.TryGetValue(node, out var absence) ? absence.MissedSince ?? absence.Since
            : (TimeSpan?)null) is { } since ? Clock - (Now - since) : null;

    /// <summary>
    /// Records the time if an operator's commands have armed the cluster. A node that read off during the work may be
    /// on again, so its devices are read again.
    /// </summary>
    public Observations WithArming(ClusterState? before, ClusterState? after, TimeSpan now) =>
        before is { IsArmed: false } && after is { IsArmed: true } ? this with { ArmedAt = now, WithoutPower = [] } : this;

    /// <summary>Whether a node has not been a member since this CRM's node joined, as after a site power cut.</summary>
    public bool HasNeverSeen(NodeName node) => !Members.Contains(node) && !Absences.ContainsKey(node);

    /// <summary>Whether a member's LRM has not reported for this long while this CRM could have heard it.</summary>
    public bool IsSilent(NodeName node, TimeSpan limit) =>
        HeardAt.TryGetValue(node, out var at) && Now - at >= limit
        && Now - LeadingSince >= limit && Now - ListeningSince >= limit;

    /// <summary>Since when this CRM's node has reached a majority of these voters without a break.</summary>
    public TimeSpan QuorateSince(Configuration? voters) => voters is null
        ? TimeSpan.Zero
        : ReturnedAt.Where(member => voters.Voters.ContainsKey(member.Key)).Select(member => member.Value).Order()
            .ElementAtOrDefault(voters.Majority - 1);

    // The source of a migration exits within seconds. The rest allows for a CRM take-over meanwhile.
    private static readonly TimeSpan ManualMigrationWindow = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The boots that were lost so recently that a guest which exits now may have been migrated there manually.
    /// </summary>
    /// <param name="state">The cluster state.</param>
    /// <param name="endedEarlier">Whether the time of the exit is unknown, so that all lost boots count.</param>
    public ImmutableArray<Boot> LostLately(ClusterState state, bool endedEarlier = false) =>
        [.. from node in state.Nodes.Values
            where node is { Condition: NodeCondition.Lost, Admitted: not null }
                && (endedEarlier
                    || Now - (Absences.TryGetValue(node.Name, out var absence) ? absence.Since : LeadingSince)
                        < ManualMigrationWindow)
            select node.Admitted!.Value];

    /// <summary>The reports of the online nodes' committed sessions, in name order.</summary>
    internal IEnumerable<NodeReport> OnlineReports(ClusterState state) =>
        state.Nodes.Values.Where(node => node.IsOnline).Select(ReportOf).OfType<NodeReport>();

    /// <summary>A member's newest report, if it is from the node's committed session.</summary>
    public NodeReport? ReportOf(NodeRecord node) =>
        Members.Contains(node.Name) && Reports.TryGetValue(node.Name, out var report) && report.Session == node.Session
            ? report
            : null;
}
