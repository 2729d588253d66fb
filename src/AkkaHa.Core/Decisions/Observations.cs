using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions;

/// <summary>What the acting CRM sees beside the log: never the ground of safety, only of what to try next.</summary>
public sealed partial record Observations
{
    /// <summary>The monotonic time of this look.</summary>
    public required TimeSpan Now { get; init; }

    /// <summary>
    /// The wall clock of this look: for times that operators name and that outlive a CRM. It may jump; nothing that must be safe depends on it.
    /// </summary>
    public DateTimeOffset Clock { get; init; } = DateTimeOffset.UnixEpoch;

    /// <summary>How long ago the host of this CRM was booted.</summary>
    public TimeSpan HostUptime { get; init; } = TimeSpan.MaxValue;

    /// <summary>When this CRM began to lead.</summary>
    public required TimeSpan LeadingSince { get; init; }

    /// <summary>When this CRM last armed the cluster, on the monotonic clock; null where it has not.</summary>
    public TimeSpan? ArmedAt { get; init; }

    /// <summary>The newest report of every node that is a member now.</summary>
    public ImmutableSortedDictionary<NodeName, NodeReport> Reports { get; init; } = ImmutableSortedDictionary<NodeName, NodeReport>.Empty;

    /// <summary>When each member last gave a sign of its LRM, on the monotonic clock; a member without one counts from when this CRM first saw it.</summary>
    public ImmutableSortedDictionary<NodeName, TimeSpan> HeardAt { get; init; } = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>Since when this CRM leads and reaches each member without a break, on the monotonic clock; nothing for a member that it does not reach.</summary>
    public ImmutableSortedDictionary<NodeName, TimeSpan> ReachedSince { get; init; } = ImmutableSortedDictionary<NodeName, TimeSpan>.Empty;

    /// <summary>The members now, with a report or without.</summary>
    public ImmutableSortedSet<NodeName> Members { get; init; } = [];

    /// <summary>Members that the failure detector cannot reach now: nothing new is placed there.</summary>
    public ImmutableSortedSet<NodeName> Unreachable { get; init; } = [];

    /// <summary>Whether every configured node has joined with support for this release's log commands.</summary>
    public bool AreAllUpgraded { get; init; }

    /// <summary>The members of 0.2.0 or earlier, which know neither per-guest timeouts nor the direct hand-over.</summary>
    internal ImmutableSortedSet<NodeName> Outdated { get; init; } = [];

    /// <summary>The members that are reached now.</summary>
    public ImmutableSortedSet<NodeName> Reached => Members.Except(Unreachable);

    /// <summary>What is known of nodes that are no members now.</summary>
    public ImmutableSortedDictionary<NodeName, Absence> Absences { get; init; } = ImmutableSortedDictionary<NodeName, Absence>.Empty;

    /// <summary>Nodes whose fence devices have read off since they are no members.</summary>
    public ImmutableSortedSet<NodeName> WithoutPower { get; init; } = [];

    /// <summary>What is known of the nodes that are not reached.</summary>
    public ImmutableSortedDictionary<NodeName, LifeSigns> LifeSigns { get; init; } =
        ImmutableSortedDictionary<NodeName, LifeSigns>.Empty;

    /// <summary>Whether this CRM's node was frozen within <see cref="ManagerSettings.ReturnGrace"/>.</summary>
    public bool HasJustResumed { get; init; }

    /// <summary>What probes and earlier reports have shown about the hosts.</summary>
    internal HostEvidence Hosts { get; init; } = HostEvidence.None;

    /// <summary>When this CRM first saw a resource's current start or stop; null if it has none.</summary>
    internal Func<ResourceRecord, TimeSpan?>? OrderedAt { get; init; }

    /// <summary>How long a resource has been starting or stopping; zero if it is doing neither.</summary>
    internal TimeSpan TimeTakenBy(ResourceRecord resource) => Now - (OrderedAt?.Invoke(resource) ?? Now);

    /// <summary>Resources that were not to be migrated a moment ago: they are let be for a while.</summary>
    public ImmutableSortedSet<ResourceId> PausedMoves { get; init; } = [];

    /// <summary>Since when the nodes are asked for each resource that is about to be started, on the monotonic clock.</summary>
    public ImmutableSortedDictionary<ResourceId, TimeSpan> SoughtSince { get; init; } = ImmutableSortedDictionary<ResourceId, TimeSpan>.Empty;

    /// <summary>Resources that several nodes reported alive, and again when all were asked once more.</summary>
    public ImmutableSortedSet<ResourceId> Duplicated { get; init; } = [];

    /// <summary>Resources that a node runs although HA has started them nowhere.</summary>
    public ImmutableSortedSet<ResourceId> Unexpected { get; init; } = [];

    /// <summary>Proofs in hand that are not committed yet.</summary>
    public ImmutableList<Proof> Proofs { get; init; } = [];

    /// <summary>Orders to switch power that devices have ended, and whose end is not committed yet.</summary>
    public ImmutableList<PowerResult> Switched { get; init; } = [];

    /// <summary>What this CRM's node sees behind the names of disks, where a command makes that matter.</summary>
    public DiskSights Disks { get; init; } = DiskSights.None;

    /// <summary>The epoch in which this CRM leads; none before it does.</summary>
    public Epoch Epoch { get; init; }

    /// <summary>What the struck node could not do for the newest drill; null where nothing is known of that.</summary>
    public DrillProblem? DrillProblem { get; init; }

    /// <summary>What the disks of canaries tell, for the open drill; null while nobody has read them.</summary>
    public CanaryCount? Canaries { get; init; }

    /// <summary>The first writes of the canaries that a drill has hit; null if this CRM reads no disks.</summary>
    public ImmutableList<CanaryWrite>? CanaryWrites { get; init; }

    /// <summary>
    /// Since when a node that is lost gave no sign, on the wall clock: since its last report, or since this CRM's node missed it if that never got one. Null where
    /// neither is known.
    /// </summary>
    public DateTimeOffset? MissedSince(NodeName node) =>
        (LastReportAt.TryGetValue(node, out var last) ? last : Absences.TryGetValue(node, out var absence) ? absence.MissedSince ?? absence.Since : (TimeSpan?)null) is { } since ? Clock - (Now - since) : null;

    /// <summary>Takes note of the time if an operator's commands have armed the cluster. A node that read off during the work may be on again, so its devices are read anew.</summary>
    public Observations WithArming(ClusterState? before, ClusterState? after, TimeSpan now) =>
        before is { IsArmed: false } && after is { IsArmed: true } ? this with { ArmedAt = now, WithoutPower = [] } : this;

    /// <summary>Whether a node has not been a member since this CRM's node joined, as after a site power cut.</summary>
    public bool HasNeverSeen(NodeName node) => !Members.Contains(node) && !Absences.ContainsKey(node);

    /// <summary>Whether a member's LRM has given no sign for so long, though this CRM would have heard one.</summary>
    public bool IsSilent(NodeName node, TimeSpan limit) => HeardAt.TryGetValue(node, out var at) && Now - at >= limit && Now - LeadingSince >= limit;

    // What is left of a guest on the node that it was moved away from ends within seconds; half a minute leaves room for a CRM that takes over meanwhile.
    private static readonly TimeSpan HandMoveWindow = TimeSpan.FromSeconds(30);

    /// <summary>The boots that were lost so short a time ago that a guest which ends now may have been moved there by hand before.</summary>
    /// <param name="state">The state.</param>
    /// <param name="endedEarlier">Whether nobody knows when the guest has ended. All that are lost count then.</param>
    public ImmutableArray<Boot> LostLately(ClusterState state, bool endedEarlier = false) =>
        [.. from node in state.Nodes.Values
            where node is { Condition: NodeCondition.Lost, Admitted: not null }
                && (endedEarlier || Now - (Absences.TryGetValue(node.Name, out var absence) ? absence.Since : LeadingSince) < HandMoveWindow)
            select node.Admitted!.Value];

    /// <summary>The newest report of a member's session, if it is the committed one of its node.</summary>
    public NodeReport? ReportOf(NodeRecord node) =>
        Members.Contains(node.Name) && Reports.TryGetValue(node.Name, out var report) && report.Session == node.Session ? report : null;
}
