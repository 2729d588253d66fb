using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Model;

/// <summary>What a live guest is doing.</summary>
public enum RunState
{
    /// <summary>The hypervisor did not answer in time; the guest must be treated as running.</summary>
    Unknown,

    /// <summary>Spawned paused and never resumed, so it has not run.</summary>
    Prelaunch,

    /// <summary>Paused on request or by an I/O error: it holds its disks but writes nothing.</summary>
    Paused,

    /// <summary>Waiting for an incoming migration: no copy of the guest yet.</summary>
    Incoming,

    /// <summary>Completely received by migration, and never resumed here.</summary>
    Arrived,

    /// <summary>Running.</summary>
    Running,

    /// <summary>Shut down or migrated away, but its process still exists.</summary>
    Stopped,
}

/// <summary>A guest whose process exists on this node.</summary>
/// <param name="Name">Its name, <c>vm-101</c>.</param>
/// <param name="Uuid">Its identity.</param>
/// <param name="ProcessId">Its process.</param>
/// <param name="State">Its run state.</param>
public sealed record RunningGuest(string Name, Guid Uuid, int ProcessId, RunState State)
{
    /// <summary>The resource, if the name contains its id.</summary>
    public ResourceId? Id => ResourceId.TryParse(Name.Replace('-', ':'), out var id) ? id : null;

    /// <summary>The token it was started with; null for a guest that was started by something else.</summary>
    public Token? Token { get; init; }

    /// <summary>Its pause reason, if any.</summary>
    public Standstill Standstill { get; init; }

    /// <summary>Its platform's current operation. A guest stays listed during one, even without a process.</summary>
    internal GuestOperation? Operation { get; init; }

    /// <summary>
    /// Whether libvirt's status file shows it as paused. It still counts as running, since it can resume unnoticed.
    /// </summary>
    public bool SeemsPaused { get; init; }

    /// <summary>Whether HA has spawned it and not resumed it.</summary>
    public bool IsUnbegun => State == RunState.Prelaunch && Token is not null;

    /// <summary>Whether it has not run here yet: it waits for a migration, or to be resumed.</summary>
    public bool IsWaiting => State is RunState.Prelaunch or RunState.Incoming or RunState.Arrived;

    /// <summary>
    /// Whether it appears to have exited, but that is not confirmed. It still holds its resource, but does not count as
    /// a second copy.
    /// </summary>
    public bool SeemsGone { get; init; }

    /// <summary>Whether this node has killed it. A large guest stays listed while the kernel releases its memory.</summary>
    internal bool IsExiting { get; init; }

    /// <inheritdoc cref="GuestReport.Writes" />
    internal WriteFailure Writes { get; init; }

    /// <inheritdoc cref="GuestReport.ShowsWriteErrors" />
    internal bool ShowsWriteErrors { get; init; }

    internal StorageContact StorageContact { get; init; }

    /// <inheritdoc cref="GuestReport.HasMovedDisk" />
    public bool HasMovedDisk { get; init; }

    /// <summary>Set if a search has found no guest and no writer, but this overlay.</summary>
    internal DiskOverlay? Overlay { get; init; }

    /// <summary>Another local process that is a copy of it and writes its disks; null if there is none.</summary>
    public int? SecondCopy { get; init; }

    /// <summary>The time since it last rebooted within its process; null if no reboot is known.</summary>
    public TimeSpan? SinceReboot { get; init; }

    /// <summary>The age of its process.</summary>
    public TimeSpan Uptime { get; init; }
}

/// <summary>A guest's process has exited.</summary>
/// <param name="Name">Its name, <c>vm-101</c>.</param>
/// <param name="Uuid">Its identity.</param>
/// <param name="ProcessId">Its process.</param>
/// <param name="Reason">Why it exited, as far as is known.</param>
/// <param name="Detail">A sentence for operators, with the hypervisor's last output, if any.</param>
public sealed record GuestExit(string Name, Guid Uuid, int ProcessId, GuestExitReason Reason, string Detail)
{
    /// <summary>The process in which the guest goes on, after a restore or a revert; null if it has ended.</summary>
    internal int? Successor { get; init; }

    /// <summary>Why this node has killed it without an order for this guest; null if it has not.</summary>
    internal string? KillReason { get; init; }

    /// <summary>The resource, if the name contains its id.</summary>
    public ResourceId? Id => ResourceId.TryParse(Name.Replace('-', ':'), out var id) ? id : null;
}

/// <summary>Why a guest's process exited.</summary>
public enum GuestExitReason
{
    /// <summary>It exited without notice: a crash or an external kill.</summary>
    Crashed,

    /// <summary>The guest powered itself off without a request from this node.</summary>
    GuestShutdown,

    /// <summary>Its kernel panicked, and the hypervisor stopped it.</summary>
    Panicked,

    /// <summary>This node asked it to stop, and it did.</summary>
    Stopped,

    /// <summary>This node killed it.</summary>
    Killed,

    /// <summary>It runs elsewhere after a migration.</summary>
    MigratedAway,
}
