using System.Collections.Immutable;
using System.ComponentModel;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Protocol.Operator;

/// <summary>Every kind of event. The manual's list is generated from these constants and their descriptions.</summary>
internal static class EventKinds
{
    // The event is dated back to that moment.
    [Description("an unreachable node's last heartbeat")]
    public const string NodeSilent = "node-silent";

    [Description("a node's heartbeats have stopped")]
    public const string NodeUnreachable = "node-unreachable";

    [Description("a node's heartbeats are back")]
    public const string NodeReachable = "node-reachable";

    [Description("the split-brain resolver downed a node")]
    public const string NodeDowned = "node-downed";

    [Description("a node became a member")]
    public const string NodeUp = "node-up";

    [Description("a node is no longer a member")]
    public const string NodeRemoved = "node-removed";

    [Description("a CRM leads the state log")]
    public const string CrmActive = "crm-active";

    [Description("a CRM lost its epoch")]
    public const string CrmDeposed = "crm-deposed";

    [Description("a node may run guests")]
    public const string NodeAdmitted = "node-admitted";

    [Description("a node was declared lost")]
    public const string NodeLost = "node-lost";

    [Description("the outcome of a failover")]
    public const string OutageEnded = "outage-ended";

    [Description("a guest exited without an order")]
    public const string GuestCrashed = "guest-crashed";

    [Description("a node left cleanly")]
    public const string NodeLeft = "node-left";

    [Description("an unstoppable guest marked its node for fencing, or no longer does")]
    public const string NodeCondemned = "node-condemned";

    [Description("a fence attempt began")]
    public const string FenceStarted = "fence-started";

    [Description("an operator approved fencing beyond the storm limit")]
    public const string FenceApproved = "fence-approved";

    [Description("a fence device failed")]
    public const string FenceFailed = "fence-failed";

    [Description("a fence device failed its test")]
    public const string FenceTestFailed = "fence-test-failed";

    [Description("a fence device works again")]
    public const string FenceTestPassed = "fence-test-passed";

    [Description("a node was proven dead")]
    public const string FenceConfirmed = "fence-confirmed";

    [Description("all fence levels failed; retries continue")]
    public const string FenceExhausted = "fence-exhausted";

    [Description("a node received an SBD command")]
    public const string SbdOrdered = "fence-sbd-ordered";

    [Description("SBD disks became unreadable, or readable again")]
    public const string SbdDisks = "fence-sbd-disks";

    // The fencing of a lost node is not such a request.
    [Description("a power-on or power-off was requested")]
    public const string PowerOrdered = "fence-power-ordered";

    [Description("a power request succeeded or was abandoned")]
    public const string PowerEnded = "fence-power-ended";

    [Description("a node has power again")]
    public const string PowerReturned = "fence-power-returned";

    [Description("a guest was placed on a node")]
    public const string ResourcePlaced = "resource-placed";

    [Description("a guest runs")]
    public const string ResourceStarted = "resource-started";

    [Description("a guest no longer runs on its node")]
    public const string ResourceReleased = "resource-released";

    [Description("a guest began to move")]
    public const string ResourceMoving = "resource-moving";

    [Description("a migration's destination owns the guest")]
    public const string ResourceHandedOver = "resource-handed-over";

    [Description("a migration was aborted")]
    public const string ResourceMoveFailed = "resource-move-failed";

    [Description("a node entered or left maintenance")]
    public const string NodeMaintenance = "node-maintenance";

    [Description("rolling maintenance advanced or finished")]
    public const string Rolling = "rolling";

    [Description("rolling maintenance stopped early")]
    public const string RollingStopped = "rolling-stopped";

    [Description("a cluster shutdown began, ended, or left a host on")]
    public const string ClusterShutdown = "cluster-shutdown";

    [Description("an expendable guest makes room for another")]
    public const string GuestDisplaced = "guest-displaced";

    [Description("a reboot or shutdown was announced or cancelled")]
    public const string NodeLeaving = "node-leaving";

    [Description("a node's quarantine ended")]
    public const string NodeReleased = "node-released";

    [Description("a cluster policy changed")]
    public const string PolicyChanged = "policy-changed";

    [Description("the cluster was armed or disarmed")]
    public const string Armed = "armed";

    [Description("a running guest was adopted")]
    public const string ResourceAdopted = "resource-adopted";

    [Description("two nodes ran one guest")]
    public const string SplitBrain = "split-brain";

    [Description("disks were checked after a split brain")]
    public const string DisksChecked = "disks-checked";

    [Description("a node's settings differ from its files or peers")]
    public const string ConfigDrift = "config-drift";

    [Description("an operator issued a command")]
    public const string OperatorCommand = "operator-command";

    [Description("a guest frozen for a reboot may run again")]
    public const string ResourceThawed = "resource-thawed";

    [Description("a guest passes its health check")]
    public const string GuestHealthy = "guest-healthy";

    [Description("a guest fails its health check")]
    public const string GuestUnhealthy = "guest-unhealthy";

    [Description("a hung guest was reset")]
    public const string GuestReset = "guest-reset";

    [Description("a hung guest has used up its resets")]
    public const string GuestHung = "guest-hung";

    [Description("a guest was killed: no lease, or a shutdown timeout")]
    public const string GuestKilled = "guest-killed";

    // Of the nodes that see each other on a storage, only one records this.
    [Description("a node has no quorum")]
    public const string QuorumLost = "quorum-lost";

    [Description("a node without a lease keeps its guests")]
    public const string NodeFrozen = "node-frozen";

    [Description("a node holds its guests paused")]
    public const string GuestsHeld = "guests-held";

    [Description("a node has quorum again")]
    public const string NodeResumed = "node-resumed";

    [Description("a recovery missed its RTO")]
    public const string RecoverySlow = "recovery-slow";

    [Description("a health check cannot run")]
    public const string GuestUnchecked = "guest-unchecked";

    [Description("a node cannot reach a storage")]
    public const string StorageDown = "storage-down";

    [Description("a node reaches a storage again")]
    public const string StorageUp = "storage-up";

    [Description("a guest failed with its storage")]
    public const string StorageFailed = "storage-failed";

    [Description("a dead node's NFS locks were released")]
    public const string LocksReleased = "locks-released";

    [Description("releasing a dead node's NFS locks failed")]
    public const string LocksKept = "locks-kept";

    [Description("a guest in `error` is retried")]
    public const string ResourceRetried = "resource-retried";

    [Description("a time-limited request expired")]
    public const string RequestEnded = "request-ended";

    [Description("a guest should run, and cannot start")]
    public const string ResourceWaiting = "resource-waiting";

    [Description("a guest entered the state `error`")]
    public const string ResourceError = "resource-error";

    [Description("a hung part of the daemon is restarted")]
    public const string ServiceStuck = "service-stuck";

    [Description("a commit or an order is slow")]
    public const string RoundSlow = "round-slow";

    [Description("a voter's replica does not respond")]
    public const string VoteSilent = "vote-silent";

    [Description("a data file is damaged, or was replaced")]
    public const string StateDamaged = "state-damaged";

    [Description("a certificate expires soon, or has expired")]
    public const string CertificateEnds = "certificate-ends";

    [Description("a node installed a renewed certificate")]
    public const string CertificateRenewed = "certificate-renewed";

    [Description("guests would not fail over")]
    public const string NoFailover = "no-failover";

    [Description("a guest was defined, undefined or handed back")]
    public const string GuestDefinition = "guest-definition";

    [Description("a failover to a replica lost writes")]
    public const string ReplicaUsed = "replica-used";

    [Description("a drill or rehearsal advanced or passed")]
    public const string Drill = "drill";

    [Description("a drill or rehearsal failed, or was skipped")]
    public const string DrillFailed = "drill-failed";

    [Description("something abnormal happened")]
    public const string Incident = "incident";

    [Description("a problem without an event of its own appeared")]
    public const string Problem = AlertRule.Appeared;

    [Description("a problem that had alerted has cleared")]
    public const string ProblemCleared = AlertRule.Cleared;

    public static ImmutableSortedSet<string> All { get; } = typeof(EventKinds).GetFields()
        .Select(kind => (string)kind.GetRawConstantValue()!).ToImmutableSortedSet(StringComparer.Ordinal);
}
