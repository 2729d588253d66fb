using static AkkaHa.Core.Model.Problems.AlertRule;
using static AkkaHa.Core.Model.Problems.Severity;

namespace AkkaHa.Core.Model.Problems;

/// <summary>Every kind of problem. The manual's table is generated from this list.</summary>
internal static class ProblemKinds
{
    private static readonly List<ProblemKind> _all = [];

    public static IReadOnlyList<ProblemKind> All => _all;

    public static ProblemKind NoQuorum { get; } = Add(new(
        "no-quorum", Critical, ProblemScope.Cluster, "The node that answers has no quorum.")
    { IsState = true, Alert = OwnEvent("quorum-lost") });

    public static ProblemKind QuorumAdvice { get; } = Add(new(
        "quorum-advice", Warning, ProblemScope.Cluster,
        "What the loss of quorum means for guests, and how to recover.")
    { Alert = None });

    public static ProblemKind NoCrm { get; } = Add(new(
        "no-crm", Warning, ProblemScope.Cluster, "No CRM answers, so the status is stale.")
    { IsState = true, Alert = None });

    public static ProblemKind NoSpareVote { get; } = Add(new(
        "no-spare-vote", Warning, ProblemScope.Cluster, "One more failure loses quorum.")
    { Alert = new(Planned) });

    public static ProblemKind Disarmed { get; } = Add(new(
        "disarmed", Warning, ProblemScope.Cluster, "HA takes no action.")
    { Alert = new(Planned) });

    public static ProblemKind ClusterShutdown { get; } = Add(new(
        "cluster-shutdown", Warning, ProblemScope.Cluster, "All guests are kept off. Other problems raise no alert.")
    { Alert = None });

    public static ProblemKind NoFencing { get; } = Add(new(
        "no-fencing", Warning, ProblemScope.Cluster, "Nothing can prove some nodes off."));

    public static ProblemKind RuleViolated { get; } = Add(new(
        "rule-violated", Warning, ProblemScope.Cluster, "A group or affinity rule is not met.")
    { Alert = new(Planned) });

    public static ProblemKind SwitchPending { get; } = Add(new(
        "switch-pending", Warning, ProblemScope.Cluster, "AkkaHa has Proxmox guests, and is not Proxmox's HA manager.")
    { Alert = None });

    public static ProblemKind NotFollowed { get; } = Add(new(
        "not-followed", Warning, ProblemScope.Cluster, "A setting or request of Proxmox's HA is not carried out."));

    public static ProblemKind TokenExpiring { get; } = Add(new(
        "token-expiring", Warning, ProblemScope.Cluster, "An API token for 30 days or more expires within 7 days."));

    public static ProblemKind ClockSkew { get; } = Add(new(
        "clock-skew", Warning, ProblemScope.Cluster, "A node's clock differs from the CRM's by more than 5 s.")
    { IsDebounced = true });

    public static ProblemKind RollingStopped { get; } = Add(new(
        "rolling-stopped", Warning, ProblemScope.Node, "Rolling maintenance has stopped, and left it in maintenance.")
    { Alert = OwnEvent("rolling-stopped") });

    public static ProblemKind NodeDown { get; } = Add(new(
        "node-down", Warning, ProblemScope.Node, "It is unreachable, lost, off or about to shut down.")
    { IsState = true, Alert = new(Planned) { Trigger = "node-lost" } });

    public static ProblemKind DaemonStopped { get; } = Add(new(
        "daemon-stopped", Warning, ProblemScope.Node, "Its daemon is stopped, and nothing protects its guests.")
    { Alert = new(TimeSpan.Zero, "no-failover") { Trigger = "no-failover" } });

    public static ProblemKind StoppedHostSilent { get; } = Add(new(
        "stopped-host-silent", Critical, ProblemScope.Node,
        "Its daemon was stopped, and now its host is silent. Its guests wait for a proof.")
    { IsDebounced = true, Alert = new(Debounce) });

    public static ProblemKind NodeQuarantined { get; } = Add(new(
        "node-quarantined", Warning, ProblemScope.Node,
        "It has failed too often, and is the last resort for guests.")
    { IsState = true });

    public static ProblemKind UpgradePending { get; } = Add(new(
        "upgrade-pending", Info, ProblemScope.Node, "New features wait until it has joined with this version.")
    { Alert = None });

    public static ProblemKind NodeOutdated { get; } = Add(new(
        "node-outdated", Warning, ProblemScope.Node, "Its version is too old to join, or for features in use."));

    public static ProblemKind NotProtected { get; } = Add(new(
        "not-protected", Warning, ProblemScope.Node,
        "Its guests are not known to fail over, for a reason that no other problem gives.")
    { IsDebounced = true, Alert = new(Usual, "no-failover") });

    public static ProblemKind VoteSilent { get; } = Add(new(
        "vote-silent", Warning, ProblemScope.Node, "Its replica of the state log does not respond.")
    { Alert = OwnEvent("vote-silent") });

    public static ProblemKind StateDamaged { get; } = Add(new(
        "state-damaged", Warning, ProblemScope.Node, "Its journal is damaged, and has not been replaced yet.")
    { Alert = OwnEvent("state-damaged") });

    public static ProblemKind StateDiffers { get; } = Add(new(
        "state-differs", Warning, ProblemScope.Cluster, "The voters' states differ, and no majority has decided."));

    public static ProblemKind VoteMismatch { get; } = Add(new(
        "vote-mismatch", Warning, ProblemScope.Node, "Its vote differs from the configuration."));

    public static ProblemKind VoterExcluded { get; } = Add(new(
        "voter-excluded", Warning, ProblemScope.Node, "It does not know yet that its vote is gone."));

    public static ProblemKind ArmingPending { get; } = Add(new(
        "arming-pending", Warning, ProblemScope.Node, "It has not followed `arm` or `disarm`."));

    public static ProblemKind FormerHost { get; } = Add(new(
        "former-host", Warning, ProblemScope.Node, "Guests may wait for a host that has become an arbiter."));

    public static ProblemKind FalseProof { get; } = Add(new(
        "false-proof", Warning, ProblemScope.Node, "It runs although it was proven off.")
    { Alert = OwnEvent("incident") });

    public static ProblemKind FencedCopy { get; } = Add(new(
        "fenced-copy", Warning, ProblemScope.Node, "Guests that only Ceph has fenced may still use the network there.")
    { Alert = new(Brief) });

    public static ProblemKind UntrackedGuests { get; } = Add(new(
        "untracked-guests", Warning, ProblemScope.Node, "It runs guests that the state log does not place there."));

    public static ProblemKind PlatformChanged { get; } = Add(new(
        "platform-changed", Critical, ProblemScope.Node, "Its Proxmox has changed something that AkkaHa relies on."));

    public static ProblemKind PlatformUntested { get; } = Add(new(
        "platform-untested", Info, ProblemScope.Node, "Its Proxmox is newer than any that AkkaHa was tested with.")
    { Alert = None });

    public static ProblemKind HypervisorDown { get; } = Add(new(
        "hypervisor-down", Warning, ProblemScope.Node, "Its hypervisor or platform does not work.")
    { Alert = new(Usual, "no-failover") });

    public static ProblemKind CannotStart { get; } = Add(new(
        "cannot-start", Warning, ProblemScope.Node, "A trial has shown that it can start no guest."));

    public static ProblemKind StartGuard { get; } = Add(new(
        "start-guard", Warning, ProblemScope.Node, "Its start guard does not work."));

    public static ProblemKind WatchdogNoReset { get; } = Add(new(
        "watchdog-no-reset", Warning, ProblemScope.Node, "Its watchdog is set not to reset it, and proves nothing."));

    public static ProblemKind ClockSource { get; } = Add(new(
        "clock-source", Warning, ProblemScope.Node, "Its kernel's clock source loses time while the host stalls."));

    public static ProblemKind OpenToOutsiders { get; } = Add(new(
        "open-to-outsiders", Critical, ProblemScope.Node,
        "It has no TLS, or accepts certificates of any public authority."));

    public static ProblemKind Certificate { get; } = Add(new(
        "certificate", Warning, ProblemScope.Node, "Its certificate is invalid or expires soon.")
    { Alert = OwnEvent("certificate-ends") });

    public static ProblemKind ConfigDrift { get; } = Add(new(
        "config-drift", Warning, ProblemScope.Node, "Its settings differ from its files or from other nodes.")
    { Alert = new(Planned) });

    public static ProblemKind NameUnresolved { get; } = Add(new(
        "name-unresolved", Warning, ProblemScope.Node,
        "It cannot resolve a node's name, and uses the last known address."));

    public static ProblemKind LinkDown { get; } = Add(new(
        "link-down", Warning, ProblemScope.Node, "One of the two cluster links to it is down.")
    { IsDebounced = true });

    public static ProblemKind LinkDegraded { get; } = Add(new(
        "link-degraded", Warning, ProblemScope.Node, "A cluster link to it is slow or loses frames.")
    { Alert = new(AlertRule.Brief) });

    public static ProblemKind LinkMtu { get; } = Add(new(
        "link-mtu", Warning, ProblemScope.Node, "A cluster link to it loses frames of full size.")
    { IsDebounced = true });

    public static ProblemKind PortBlocked { get; } = Add(new(
        "port-blocked", Warning, ProblemScope.Node, "It accepts no new connection from another node."));

    public static ProblemKind UplinkDown { get; } = Add(new(
        "uplink-down", Warning, ProblemScope.Node, "A bridge or interface that guests use has no carrier.")
    { IsDebounced = true, Alert = new(Debounce) });

    public static ProblemKind AlertsUndelivered { get; } = Add(new(
        "alerts-undelivered", Warning, ProblemScope.Node,
        "An alert channel fails, and its alerts are being retried."));

    public static ProblemKind FenceDeviceFailed { get; } = Add(new(
        "fence-device-failed", Warning, ProblemScope.Device, "It has failed two tests in a row.")
    { Alert = new(Brief, "fence-test-failed") });

    public static ProblemKind FenceDeviceDistrusted { get; } = Add(new(
        "fence-device-distrusted", Warning, ProblemScope.Device, "It has reported a running node as off.")
    { Alert = OwnEvent("fence-test-failed") });

    public static ProblemKind StorageDown { get; } = Add(new(
        "storage-down", Warning, ProblemScope.Storage, "A node cannot use a storage that guests need.")
    { Alert = new(Brief) });

    public static ProblemKind StorageDiffers { get; } = Add(new(
        "storage-differs", Warning, ProblemScope.Storage, "A node does not see what the others write to it.")
    { IsDebounced = true, Alert = new(Debounce) });

    public static ProblemKind UnusedStorageDown { get; } = Add(new(
        "unused-storage-down", Info, ProblemScope.Storage, "A node cannot use a storage that no guest needs.")
    { Alert = None });

    public static ProblemKind StorageAlmostFull { get; } = Add(new(
        "storage-almost-full", Warning, ProblemScope.Storage, "Its use has reached `storage-probe.warn-percent`.")
    { Alert = new(Brief) });

    public static ProblemKind StorageOnePath { get; } = Add(new(
        "storage-one-path", Warning, ProblemScope.Storage, "A node's multipath device has only one working path."));

    public static ProblemKind NfsLockDelay { get; } = Add(new(
        "nfs-lock-delay", Info, ProblemScope.Storage, "A dead node's NFS locks would delay a failover by a lease.")
    { Alert = None });

    public static ProblemKind NfsLockBlock { get; } = Add(new(
        "nfs-lock-block", Warning, ProblemScope.Storage, "A dead node's NFSv3 locks would last until it reboots."));

    public static ProblemKind NfsClientClash { get; } = Add(new(
        "nfs-client-clash", Warning, ProblemScope.Storage, "Its NFS server cannot tell two nodes apart."));

    public static ProblemKind GuestDown { get; } = Add(new(
        "guest-down", Critical, ProblemScope.Guest, "It should run, and does not, or is not known to.")
    { IsState = true, Alert = new(Usual, "resource-waiting") });

    public static ProblemKind GuestError { get; } = Add(new(
        "guest-error", Critical, ProblemScope.Guest, "It is in the state `error`.")
    { IsState = true, Alert = new(Usual, "resource-error") { Trigger = "resource-error" } });

    public static ProblemKind GuestDiskError { get; } = Add(new(
        "guest-disk-error", Critical, ProblemScope.Guest, "An I/O error or a full storage has paused it.")
    { Alert = new(TimeSpan.Zero) });

    public static ProblemKind GuestPaused { get; } = Add(new(
        "guest-paused", Critical, ProblemScope.Guest, "A person, a tool or a stalled migration keeps it paused.")
    { IsDebounced = true });

    public static ProblemKind GuestSaved { get; } = Add(new(
        "guest-saved", Critical, ProblemScope.Guest, "Its memory was saved to a file, and it waits for its restore.")
    { IsDebounced = true });

    public static ProblemKind GuestExiting { get; } = Add(new(
        "guest-exiting", Critical, ProblemScope.Guest, "It no longer runs, and restarts once its process is gone."));

    public static ProblemKind GuestExited { get; } = Add(new(
        "guest-exited", Critical, ProblemScope.Guest, "It has exited, and a disarmed cluster does not restart it."));

    public static ProblemKind GuestInTask { get; } = Add(new(
        "guest-in-task", Info, ProblemScope.Guest, "Its platform is rebooting it or backing it up.")
    { IsDebounced = true, Alert = None });

    public static ProblemKind GuestUnresponsive { get; } = Add(new(
        "guest-unresponsive", Warning, ProblemScope.Guest, "Its hypervisor does not confirm that it runs.")
    { IsDebounced = true });

    public static ProblemKind GuestCrashing { get; } = Add(new(
        "guest-crashing", Warning, ProblemScope.Guest, "It keeps crashing.")
    { Alert = new(TimeSpan.Zero) });

    public static ProblemKind GuestWithoutStorage { get; } = Add(new(
        "guest-without-storage", Critical, ProblemScope.Guest, "It stays on a node that has lost its storage.")
    { Alert = new(Brief) });

    public static ProblemKind GuestWritesFail { get; } = Add(new(
        "guest-writes-fail", Critical, ProblemScope.Guest, "Its writes fail, although its node can use the storage.")
    { IsDebounced = true });

    public static ProblemKind DiskReplaced { get; } = Add(new(
        "disk-replaced", Critical, ProblemScope.Guest,
        "Its image was deleted or replaced while it runs. Its data is lost when it stops.")
    { IsDebounced = true, Alert = new(Debounce) });

    public static ProblemKind GuestDisconnected { get; } = Add(new(
        "guest-disconnected", Critical, ProblemScope.Guest, "Its tap has left its bridge, and was not put back.")
    { Alert = new(Debounce) });

    public static ProblemKind GuestIgnored { get; } = Add(new(
        "guest-ignored", Warning, ProblemScope.Guest, "HA does not keep it running.")
    { Alert = None });

    public static ProblemKind GuestUnprotected { get; } = Add(new(
        "guest-unprotected", Warning, ProblemScope.Guest, "Automatic protection cannot add it.")
    { IsOfUnmanagedGuest = true });

    public static ProblemKind NoFailover { get; } = Add(new(
        "no-failover", Warning, ProblemScope.Guest, "No other node can run it as it is defined now.")
    { Alert = new(Usual, "no-failover") });

    public static ProblemKind DeviceMissing { get; } = Add(new(
        "device-missing", Warning, ProblemScope.Guest, "It runs without a device that its host does not have."));

    public static ProblemKind DiskDiffers { get; } = Add(new(
        "disk-differs", Warning, ProblemScope.Guest, "On a node, the name of one of its disks leads to other data.")
    { IsDebounced = true, Alert = new(Debounce) });

    public static ProblemKind NoRoom { get; } = Add(new(
        "no-room", Warning, ProblemScope.Guest, "If its node failed, capacity or rules would keep it off all others.")
    { IsDebounced = true, Alert = new(Usual, "no-failover") });

    public static ProblemKind ReplicaOverdue { get; } = Add(new(
        "replica-overdue", Warning, ProblemScope.Guest, "A replica of its disks is too old for a failover."));

    public static ProblemKind SecondCopy { get; } = Add(new(
        "second-copy", Warning, ProblemScope.Guest, "A second copy has not stopped yet.")
    { Alert = OwnEvent("split-brain") });

    public static ProblemKind RanTwice { get; } = Add(new(
        "ran-twice", Warning, ProblemScope.Guest, "A second copy may have damaged its disks. `akkaha clear` ends it.")
    { Alert = OwnEvent("split-brain") });

    public static ProblemKind PausedSource { get; } = Add(new(
        "paused-source", Warning, ProblemScope.Guest, "A manual migration has left a paused copy."));

    public static ProblemKind RtoMissed { get; } = Add(new(
        "rto-missed", Warning, ProblemScope.Guest, "Its recovery takes, or took, longer than its RTO.")
    { Alert = OwnEvent("recovery-slow") });

    public static ProblemKind RtoAtRisk { get; } = Add(new(
        "rto-at-risk", Warning, ProblemScope.Guest, "Its rehearsed recovery time is longer than its RTO."));

    public static ProblemKind RehearsalFailed { get; } = Add(new(
        "rehearsal-failed", Warning, ProblemScope.Guest, "A copy of it did not start or boot on another node.")
    { Alert = OwnEvent("drill-failed") });

    public static ProblemKind Other { get; } = Add(new(
        "other", Warning, ProblemScope.Cluster, "A warning of a driver, or of a node with another version."));

    public static ProblemKind? Find(string name) => _all.Find(kind => kind.Name == name);

    private static ProblemKind Add(ProblemKind kind)
    {
        _all.Add(kind);
        return kind;
    }
}
