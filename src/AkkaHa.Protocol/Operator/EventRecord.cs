using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Protocol.Operator;

/// <summary>The kinds of events, as they appear in timelines.</summary>
internal static class EventKinds
{
    /// <summary>A node that has become unreachable was last heard. The event is dated back to that moment.</summary>
    public const string NodeSilent = "node-silent";

    /// <summary>The failure detector marked a node unreachable.</summary>
    public const string NodeUnreachable = "node-unreachable";

    /// <summary>The failure detector marked a node reachable again.</summary>
    public const string NodeReachable = "node-reachable";

    /// <summary>The split-brain resolver downed a node.</summary>
    public const string NodeDowned = "node-downed";

    /// <summary>A node became a member.</summary>
    public const string NodeUp = "node-up";

    /// <summary>A node is no longer a member.</summary>
    public const string NodeRemoved = "node-removed";

    /// <summary>A CRM leads the state log.</summary>
    public const string CrmActive = "crm-active";

    /// <summary>A CRM lost its epoch.</summary>
    public const string CrmDeposed = "crm-deposed";

    /// <summary>A boot may run guests.</summary>
    public const string NodeAdmitted = "node-admitted";

    /// <summary>A boot was declared lost.</summary>
    public const string NodeLost = "node-lost";

    /// <summary>No guest waits any more in an outage. The text has the outcome.</summary>
    public const string OutageEnded = "outage-ended";

    /// <summary>A guest has exited without an order. The text says where it runs again.</summary>
    public const string GuestCrashed = "guest-crashed";

    /// <summary>A node left cleanly, running nothing.</summary>
    public const string NodeLeft = "node-left";

    /// <summary>A node was marked for fencing because a guest cannot be stopped, or the mark was removed.</summary>
    public const string NodeCondemned = "node-condemned";

    /// <summary>A fence attempt began.</summary>
    public const string FenceStarted = "fence-started";

    /// <summary>An operator approved fencing that was held back because many nodes were lost at once.</summary>
    public const string FenceApproved = "fence-approved";

    /// <summary>A fence device failed.</summary>
    public const string FenceFailed = "fence-failed";

    /// <summary>A test found that a fence device would not work now.</summary>
    public const string FenceTestFailed = "fence-test-failed";

    /// <summary>A fence device that had failed its test works again.</summary>
    public const string FenceTestPassed = "fence-test-passed";

    /// <summary>A boot was proven dead.</summary>
    public const string FenceConfirmed = "fence-confirmed";

    /// <summary>Every fence level of a node failed. Fencing is retried, and an operator can intervene.</summary>
    public const string FenceExhausted = "fence-exhausted";

    /// <summary>A node found a command in its SBD mailbox.</summary>
    public const string SbdOrdered = "fence-sbd-ordered";

    /// <summary>A node cannot read some of its SBD disks, or can read all of them again.</summary>
    public const string SbdDisks = "fence-sbd-disks";

    /// <summary>A power-on or power-off was requested, apart from the fencing of lost nodes.</summary>
    public const string PowerOrdered = "fence-power-ordered";

    /// <summary>A power request succeeded or was abandoned.</summary>
    public const string PowerEnded = "fence-power-ended";

    /// <summary>A node that was off has power again, but its daemon has not reported yet.</summary>
    public const string PowerReturned = "fence-power-returned";

    /// <summary>A resource was placed on a node.</summary>
    public const string ResourcePlaced = "resource-placed";

    /// <summary>A resource runs.</summary>
    public const string ResourceStarted = "resource-started";

    /// <summary>A resource no longer runs on its node.</summary>
    public const string ResourceReleased = "resource-released";

    /// <summary>A resource began to move to another node.</summary>
    public const string ResourceMoving = "resource-moving";

    /// <summary>The new owner of a migrating resource is committed.</summary>
    public const string ResourceHandedOver = "resource-handed-over";

    /// <summary>A migration was aborted.</summary>
    public const string ResourceMoveFailed = "resource-move-failed";

    /// <summary>A node was taken into maintenance, or out of it.</summary>
    public const string NodeMaintenance = "node-maintenance";

    /// <summary>Rolling maintenance began a step, or finished.</summary>
    public const string Rolling = "rolling";

    /// <summary>Rolling maintenance stopped early.</summary>
    public const string RollingStopped = "rolling-stopped";

    /// <summary>A shutdown of the whole cluster has begun or ended, or a host could not power off.</summary>
    public const string ClusterShutdown = "cluster-shutdown";

    /// <summary>An expendable guest is shut down to make room for another.</summary>
    public const string GuestDisplaced = "guest-displaced";

    /// <summary>A node's reboot or shutdown was announced or cancelled.</summary>
    public const string NodeLeaving = "node-leaving";

    /// <summary>A node's quarantine ended.</summary>
    public const string NodeReleased = "node-released";

    /// <summary>A setting of the cluster changed.</summary>
    public const string PolicyChanged = "policy-changed";

    /// <summary>The cluster was armed or disarmed.</summary>
    public const string Armed = "armed";

    /// <summary>A guest was found running where HA had not started it, and was adopted.</summary>
    public const string ResourceAdopted = "resource-adopted";

    /// <summary>Two nodes ran one guest.</summary>
    public const string SplitBrain = "split-brain";

    /// <summary>The disks of a guest that had run on two nodes were checked.</summary>
    public const string DisksChecked = "disks-checked";

    /// <summary>A node's running settings differ from its files or from those of other nodes.</summary>
    public const string ConfigDrift = "config-drift";

    /// <summary>An operator issued a command.</summary>
    public const string OperatorCommand = "operator-command";

    /// <summary>A resource in the <c>Frozen</c> state, held for its node's reboot, may run again.</summary>
    public const string ResourceThawed = "resource-thawed";

    /// <summary>A guest passes its health check, for the first time or again.</summary>
    public const string GuestHealthy = "guest-healthy";

    /// <summary>A guest began to fail its health check.</summary>
    public const string GuestUnhealthy = "guest-unhealthy";

    /// <summary>A guest hung and was reset.</summary>
    public const string GuestReset = "guest-reset";

    /// <summary>A hung guest has used up its resets and is treated as failed on its node.</summary>
    public const string GuestHung = "guest-hung";

    /// <summary>A node killed a guest because its lease expired or the guest did not shut down in time.</summary>
    public const string GuestKilled = "guest-killed";

    /// <summary>A node has no quorum. Of the nodes that see each other on a storage, only one records this.</summary>
    public const string QuorumLost = "quorum-lost";

    /// <summary>A node has no lease, and keeps its guests running.</summary>
    public const string NodeFrozen = "node-frozen";

    /// <summary>A node has neither a lease nor its storage heartbeat, and has paused its guests.</summary>
    public const string GuestsHeld = "guests-held";

    /// <summary>A node that had no quorum has a lease again.</summary>
    public const string NodeResumed = "node-resumed";

    /// <summary>A guest was down for longer than its recovery time objective.</summary>
    public const string RecoverySlow = "recovery-slow";

    /// <summary>A guest's health check cannot be run.</summary>
    public const string GuestUnchecked = "guest-unchecked";

    /// <summary>A node cannot reach a storage.</summary>
    public const string StorageDown = "storage-down";

    /// <summary>A node reaches a storage again.</summary>
    public const string StorageUp = "storage-up";

    /// <summary>A guest is treated as failed on a node that has lost one of its storages.</summary>
    public const string StorageFailed = "storage-failed";

    /// <summary>An NFS server has accepted the release of a powered-off node's locks.</summary>
    public const string LocksReleased = "locks-released";

    /// <summary>The release of a powered-off node's NFS locks failed, or had no effect.</summary>
    public const string LocksKept = "locks-kept";

    /// <summary>A resource in the error state is retried.</summary>
    public const string ResourceRetried = "resource-retried";

    /// <summary>An operator's time-limited request expired.</summary>
    public const string RequestEnded = "request-ended";

    /// <summary>A resource should run, but no node can take it.</summary>
    public const string ResourceWaiting = "resource-waiting";

    /// <summary>A resource is in the error state.</summary>
    public const string ResourceError = "resource-error";

    /// <summary>A node's service stopped processing messages and is restarted.</summary>
    public const string ServiceStuck = "service-stuck";

    /// <summary>A commit or an order takes too long.</summary>
    public const string RoundSlow = "round-slow";

    /// <summary>A member's log replica does not respond, so its vote does not count.</summary>
    public const string VoteSilent = "vote-silent";

    /// <summary>A file in a node's data directory is damaged, or has been replaced.</summary>
    public const string StateDamaged = "state-damaged";

    /// <summary>A certificate expires soon or has expired.</summary>
    public const string CertificateEnds = "certificate-ends";

    /// <summary>A node has installed a renewed certificate.</summary>
    public const string CertificateRenewed = "certificate-renewed";

    /// <summary>No other node can run a guest, or a change of its definition could not be replicated.</summary>
    public const string NoFailover = "no-failover";

    /// <summary>A node has defined a guest on its platform, undefined it, or handed it back.</summary>
    public const string GuestDefinition = "guest-definition";

    /// <summary>A guest has failed over to a replica of its disks, and lost its latest writes.</summary>
    internal const string ReplicaUsed = "replica-used";

    /// <summary>A drill started, entered its next phase, or passed.</summary>
    public const string Drill = "drill";

    /// <summary>A drill was interrupted, or the cluster did not respond to it as expected.</summary>
    public const string DrillFailed = "drill-failed";

    /// <summary>Something abnormal happened.</summary>
    public const string Incident = "incident";

    /// <summary>A problem has appeared that has no event kind of its own.</summary>
    public const string Problem = AlertRule.Appeared;

    /// <summary>A problem that had raised an alert has cleared.</summary>
    public const string ProblemCleared = AlertRule.Cleared;

    /// <summary>Every kind.</summary>
    public static ImmutableSortedSet<string> All { get; } = ImmutableSortedSet.Create(
        StringComparer.Ordinal,
        [
            NodeSilent,
            NodeUnreachable,
            NodeReachable,
            NodeDowned,
            NodeUp,
            NodeRemoved,
            CrmActive,
            CrmDeposed,
            NodeAdmitted,
            NodeLost,
            OutageEnded,
            GuestCrashed,
            NodeLeft,
            NodeCondemned,
            FenceStarted,
            FenceApproved,
            FenceFailed,
            FenceTestFailed,
            FenceTestPassed,
            FenceConfirmed,
            FenceExhausted,
            SbdOrdered,
            SbdDisks,
            PowerOrdered,
            PowerEnded,
            PowerReturned,
            ResourcePlaced,
            ResourceStarted,
            ResourceReleased,
            ResourceMoving,
            ResourceHandedOver,
            ResourceMoveFailed,
            NodeMaintenance,
            Rolling,
            RollingStopped,
            ClusterShutdown,
            GuestDisplaced,
            NodeLeaving,
            NodeReleased,
            PolicyChanged,
            Armed,
            ResourceAdopted,
            SplitBrain,
            DisksChecked,
            OperatorCommand,
            ConfigDrift,
            ResourceThawed,
            GuestHealthy,
            GuestUnhealthy,
            GuestReset,
            GuestHung,
            GuestKilled,
            QuorumLost,
            NodeFrozen,
            GuestsHeld,
            NodeResumed,
            RecoverySlow,
            GuestUnchecked,
            StorageDown,
            StorageUp,
            StorageFailed,
            LocksReleased,
            LocksKept,
            ResourceRetried,
            RequestEnded,
            ResourceWaiting,
            ResourceError,
            ServiceStuck,
            RoundSlow,
            VoteSilent,
            StateDamaged,
            CertificateEnds,
            CertificateRenewed,
            NoFailover,
            GuestDefinition,
            ReplicaUsed,
            Drill,
            DrillFailed,
            Incident,
            Problem,
            ProblemCleared,
        ]);
}

/// <summary>A recorded event.</summary>
/// <param name="Sequence">Increases by one per event on the recording node.</param>
/// <param name="At">Wall-clock time; for display, never for decisions.</param>
/// <param name="Node">The node that recorded it.</param>
/// <param name="Kind">One of <see cref="EventKinds"/>.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened.</param>
/// <param name="Epoch">The CRM's epoch, if a CRM recorded it.</param>
internal sealed record EventRecord(
    long Sequence, DateTimeOffset At, NodeName Node, string Kind, string Subject, string Text, Epoch Epoch)
{
    /// <summary>The operator who caused it, as USER@HOST; empty for an automatic action.</summary>
    public string By { get; init; } = "";
}

/// <summary>Asks a node for the events that it recorded.</summary>
/// <param name="Since">Selects the events after this sequence number.</param>
/// <param name="Limit">The maximum number of events.</param>
internal sealed record EventsRequest(long Since, int Limit = 1000) : IOperatorQuery<EventsReply>
{
    internal const int MaxLimit = 10_000;

    /// <summary>Selects the newest events from this time on; null for the oldest after <see cref="Since"/>.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>With <see cref="From"/>: the nodes whose events are added from copies.</summary>
    public ImmutableList<NodeName> CopiesOf { get; init; } = [];
}

/// <summary>Asks any node for the events of all nodes.</summary>
/// <param name="From">Selects the events from this time on.</param>
/// <param name="Limit">The maximum number of events; the newest are kept.</param>
internal sealed record HistoryRequest(DateTimeOffset From, int Limit = 1000) : IOperatorQuery<EventsReply>;

/// <summary>The requested events, oldest first.</summary>
internal sealed record EventsReply(ImmutableList<EventRecord> Events)
{
    /// <summary>Null from a version before 0.6.0.</summary>
    public NodeName? AnsweredBy { get; init; }

    /// <summary>In a history: the nodes that did not answer.</summary>
    public ImmutableList<HistoryGap> Gaps { get; init; } = [];

    /// <summary>In a history: the outages that have not ended, and so have no event with their outcome.</summary>
    public ImmutableList<Outage> Outages { get; init; } = [];
}

/// <summary>A node whose events are known only from copies, the newest of which has this time.</summary>
internal sealed record HistoryGap(NodeName Node, DateTimeOffset? CopiedUntil)
{
    public const string Kind = "history-gap";

    public string Text => CopiedUntil is { } until
        ? $"{Node} does not answer. Its events up to {until:u} are shown from copies; any later ones are missing"
        : $"{Node} does not answer. Any events that it has recorded in this period are missing";
}
