using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace AkkaHa.Simulation.Faults;

/// <summary>The kinds of fault that can be injected.</summary>
public enum FaultKind
{
    /// <summary>A machine loses mains power until the fault ends.</summary>
    PowerCut,

    /// <summary>
    /// A machine is reset without warning. With event logs it panics, and resets when the fault ends.
    /// </summary>
    Reset,

    /// <summary>A daemon is killed, and restarts when the fault ends. Its guests keep running.</summary>
    DaemonCrash,

    /// <summary>A daemon is restarted by systemd, and is back when the fault ends.</summary>
    DaemonRestart,

    /// <summary>A daemon is suspended (SIGSTOP, a long pause). Its guests keep running.</summary>
    Freeze,

    /// <summary>A whole host is suspended, with its guests and network. Its watchdog timer keeps running.</summary>
    HostPause,

    /// <summary>A host is rebooted cleanly.</summary>
    HostReboot,

    /// <summary>The nodes named are cut off from all others.</summary>
    Partition,

    /// <summary>The first node's traffic does not reach the second, or any node if only one is named.</summary>
    OneWay,

    /// <summary>The link between two nodes is cut.</summary>
    LinkCut,

    /// <summary>The link between two nodes is repeatedly cut and restored.</summary>
    Flap,

    /// <summary>Part of a node's traffic is lost and retransmitted.</summary>
    Loss,

    /// <summary>All of a node's traffic is delayed.</summary>
    Delay,

    /// <summary>Some of a node's frames arrive again after newer ones, up to the fault's duration later.</summary>
    Echo,

    /// <summary>Connections break. Frames in flight arrive after newer ones, before the fault ends.</summary>
    BrokenConnections,

    /// <summary>Each write of a node's journal takes seconds.</summary>
    DiskSlow,

    /// <summary>A node's journal has no space left.</summary>
    DiskFull,

    /// <summary>A node's journal can be neither written nor read.</summary>
    DiskBroken,

    /// <summary>A node's disk is replaced by an empty one while it is off.</summary>
    DiskReplaced,

    /// <summary>A node's power device takes many seconds.</summary>
    BmcSlow,

    /// <summary>A node's power device does not answer.</summary>
    BmcDead,

    /// <summary>A node's power device switches late, and does not confirm it.</summary>
    BmcLate,

    /// <summary>A node's power device reports success without switching.</summary>
    BmcLying,

    /// <summary>A node's power device restarts, and briefly reads off.</summary>
    BmcReset,

    /// <summary>The power devices of two nodes are crossed: each switches and reads the other machine.</summary>
    BmcsCrossed,

    /// <summary>One of the outlets of a machine does not answer.</summary>
    PduDead,

    /// <summary>A machine cannot read its mailbox on the SBD disks.</summary>
    SbdHangs,

    /// <summary>All of a machine's I/O to the shared storage fails.</summary>
    StorageFails,

    /// <summary>The shared storage does not answer a machine.</summary>
    StorageHangs,

    /// <summary>All daemons are restarted cleanly, one after the other, as in an upgrade.</summary>
    Upgrade,

    /// <summary>The guests of a machine crash.</summary>
    GuestCrash,

    /// <summary>Guests cannot be started on a machine.</summary>
    StartsFail,

    /// <summary>The guests of a machine ignore shutdown requests.</summary>
    StopsHang,

    /// <summary>The guests of a machine cannot be killed: their processes hang in the kernel.</summary>
    KillsHang,

    /// <summary>
    /// A machine's outgoing migrations lose their connection after the last byte. The whole guest arrives, but the
    /// source gets no acknowledgement.
    /// </summary>
    HandOversBreak,

    /// <summary>A node's wall clock jumps.</summary>
    ClockJump,

    /// <summary>Like <see cref="DaemonCrash"/>, but the daemon also loses all records of its guests.</summary>
    RecordsLost,

    /// <summary>A machine's hypervisor does not answer, so its guests can be neither queried nor started.</summary>
    HypervisorSilent,

    /// <summary>One node cannot reach any power device.</summary>
    FencePathCut,

    /// <summary>A node is configured with the BMC address of a machine outside the cluster.</summary>
    BmcOfStranger,

    /// <summary>The guests of a node pause on I/O errors, as on a full thin pool that no probe sees.</summary>
    WritesFail,

    /// <summary>A tool pauses the guests of a node, and resumes them when the fault ends.</summary>
    GuestsPaused,

    /// <summary>The bridge of a node's guests loses its uplink.</summary>
    UplinkDown,

    /// <summary>The shared storage is copied, and half a minute later a machine reboots and mounts the copy.</summary>
    OldShare,

    /// <summary>A machine is cut off from the other nodes and from the shared storage.</summary>
    CableOut,

    /// <summary>An operator stops a daemon, and starts it when the fault ends. Its guests keep running.</summary>
    DaemonStop,

    /// <summary>A machine can read the heartbeat areas, but its writes there fail.</summary>
    HeartbeatWritesFail,

    /// <summary>A machine can read the heartbeat areas, but its writes there land only when the fault ends.</summary>
    HeartbeatWritesHang,

    /// <summary>A machine's hypervisor answers, but can start no guest, not even that of a trial.</summary>
    HypervisorBroken,

    /// <summary>The machines named lose mains power at once, and so do their BMCs and PDUs.</summary>
    ZoneLoss,

    /// <summary>Like <see cref="DaemonCrash"/>, and a record or the snapshot of its journal is damaged.</summary>
    JournalDamaged,

    /// <summary>Like <see cref="DaemonCrash"/>, and its journal loses its last commits.</summary>
    JournalLosesTail,

    /// <summary>Like <see cref="DaemonCrash"/>, and a disk's path changes in a record without a checksum.</summary>
    JournalAltered,

    /// <summary>A record of a journal is damaged while its daemon runs.</summary>
    JournalRots,
}

/// <summary>A fault to inject.</summary>
/// <param name="Kind">The kind of fault.</param>
/// <param name="AtSeconds">When it begins, in simulated seconds from the start.</param>
/// <param name="LastsSeconds">Its duration, for kinds that have one.</param>
/// <param name="Nodes">
/// The affected nodes; most kinds use only the first. <c>crm</c> is the CRM's node at that moment, and <c>crm+1</c> the
/// next node.
/// </param>
public sealed record Fault(FaultKind Kind, double AtSeconds, double LastsSeconds, ImmutableArray<string> Nodes)
{
    /// <summary>Whether an old mount ends when two other failures leave its host as the share's only reader.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNeverThird { get; init; }

    /// <inheritdoc />
    public override string ToString() => FormattableString.Invariant($"{Kind} {string.Join(",", Nodes)} for {LastsSeconds:0.0} s");
}
