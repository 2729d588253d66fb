using System.Collections.Immutable;

namespace AkkaHa.Simulation.Faults;

/// <summary>What can be done to a cluster.</summary>
public enum FaultKind
{
    /// <summary>The mains of a machine are cut; they come back at the end.</summary>
    PowerCut,

    /// <summary>A machine's kernel starts over without warning.</summary>
    Reset,

    /// <summary>A daemon's process is killed; its guests live on. It starts again at the end.</summary>
    DaemonCrash,

    /// <summary>A daemon is stopped in good order and started again at the end.</summary>
    DaemonRestart,

    /// <summary>A daemon's process stands still (SIGSTOP, a long pause); its guests run on.</summary>
    Freeze,

    /// <summary>A whole host stands still, guests and network with it; the timer of its watchdog runs on.</summary>
    HostPause,

    /// <summary>A host is rebooted in good order.</summary>
    HostReboot,

    /// <summary>The nodes named are cut off from all others.</summary>
    Partition,

    /// <summary>What the first node sends does not reach the second one, or nobody if there is no second one.</summary>
    OneWay,

    /// <summary>The link between two nodes is cut.</summary>
    LinkCut,

    /// <summary>The link between two nodes is cut and mended over and over.</summary>
    Flap,

    /// <summary>A part of what a node sends and gets is lost and sent again.</summary>
    Loss,

    /// <summary>All that a node sends and gets is late.</summary>
    Delay,

    /// <summary>A part of what a node sends and gets comes a second time until the end, behind newer frames.</summary>
    Echo,

    /// <summary>Connections break; what was under way arrives until the end, behind newer frames.</summary>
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

    /// <summary>A node's power device does as told later, and does not say so.</summary>
    BmcLate,

    /// <summary>A node's power device says that it has switched, and has not.</summary>
    BmcLying,

    /// <summary>A node's power device starts over, and reads off for a moment.</summary>
    BmcReset,

    /// <summary>The power devices of two nodes are crossed: each switches and reads the other machine.</summary>
    BmcsCrossed,

    /// <summary>One of the outlets of a machine does not answer.</summary>
    PduDead,

    /// <summary>A machine cannot read its mailbox on the SBD disks.</summary>
    SbdHangs,

    /// <summary>Everything on the shared storage fails for a machine.</summary>
    StorageFails,

    /// <summary>The shared storage does not answer a machine.</summary>
    StorageHangs,

    /// <summary>All daemons are stopped in good order and started again, one node after the other, as for an upgrade.</summary>
    Upgrade,

    /// <summary>The guests of a machine end by themselves.</summary>
    GuestCrash,

    /// <summary>Guests cannot be started on a machine.</summary>
    StartsFail,

    /// <summary>The guests of a machine do not shut down when they are asked.</summary>
    StopsHang,

    /// <summary>The guests of a machine cannot be killed: their processes hang in the kernel.</summary>
    KillsHang,

    /// <summary>When guests leave a machine, the connection breaks behind the last byte: all of the guest is there, and the source never hears of it.</summary>
    HandOversBreak,

    /// <summary>A node's wall clock jumps.</summary>
    ClockJump,

    /// <summary>A daemon's process is killed, and all that it kept of its guests is lost; they live on. It starts again at the end.</summary>
    RecordsLost,

    /// <summary>What runs the guests of a machine does not answer: nothing can be told of them, and none is started.</summary>
    HypervisorSilent,

    /// <summary>A node reaches no power device; all others do.</summary>
    FencePathCut,

    /// <summary>The address of a node's BMC is that of a machine outside the cluster.</summary>
    BmcOfStranger,
}

/// <summary>Something that is done to the cluster.</summary>
/// <param name="Kind">What.</param>
/// <param name="AtSeconds">When it begins, in simulated seconds from the start.</param>
/// <param name="LastsSeconds">How long it lasts, where it does.</param>
/// <param name="Nodes">To which nodes; the first one counts where there is one. <c>crm</c> is the CRM's node at that moment, <c>crm+1</c> the one after it.</param>
public sealed record Fault(FaultKind Kind, double AtSeconds, double LastsSeconds, ImmutableArray<string> Nodes)
{
    /// <inheritdoc />
    public override string ToString() => FormattableString.Invariant($"{Kind} {string.Join(",", Nodes)} for {LastsSeconds:0.0} s");
}
