using System.Globalization;

namespace AkkaHa.Core.Model;

/// <summary>How a start ended.</summary>
public enum StartVerdict
{
    /// <summary>The guest runs.</summary>
    Started,

    /// <summary>It was already running, with the same identity.</summary>
    AlreadyRunning,

    /// <summary>The VM host's gate is closed: nothing was spawned, or the process is dead again.</summary>
    GateClosed,

    /// <summary>A disk is held by another process, here or on another node.</summary>
    DiskLocked,

    /// <summary>A disk's ownership record is unreachable, or was written by a newer command.</summary>
    NotOwned,

    /// <summary>A disk could not be opened in time. After a power cut, storages come up later than nodes.</summary>
    DiskMissing,

    /// <summary>
    /// The host lacks memory, a bridge or CPU virtualization. That may pass, and another node may have it.
    /// </summary>
    HostLacks,

    /// <summary>It did not start for another reason.</summary>
    Failed,

    /// <summary>
    /// The hypervisor did not respond, and the attempt left nothing behind. This is the node's fault, not the guest's.
    /// </summary>
    Unreachable,

    /// <summary>The platform is not ready, for example without its own quorum. It does not count as a failure.</summary>
    Waiting,
}

/// <summary>
/// The result of a start. A failed start leaves no process behind, unless the result names a guest. That guest could
/// not be killed or belongs to someone else, and must be treated as running.
/// </summary>
/// <param name="Verdict">How it ended.</param>
/// <param name="Detail">A sentence naming guest and cause.</param>
/// <param name="Guest">The guest, if it is or may be alive.</param>
public sealed record StartOutcome(StartVerdict Verdict, string Detail, RunningGuest? Guest = null)
{
    /// <summary>The ownership record that blocked the start: its guest may still run with the disk.</summary>
    public OwnershipRecord? HeldBy { get; init; }

    /// <summary>Whether the driver aborted the attempt and killed its process.</summary>
    internal bool WasKilled { get; init; }

    /// <summary>Whether the guest runs now.</summary>
    public bool Runs => Verdict is StartVerdict.Started or StartVerdict.AlreadyRunning;
}

/// <summary>How a stop or a kill ended.</summary>
public enum StopVerdict
{
    /// <summary>The guest shut down on request.</summary>
    Stopped,

    /// <summary>Its process was killed and is gone.</summary>
    Killed,

    /// <summary>No such guest runs here.</summary>
    NotRunning,

    /// <summary>Its process remains, for example stuck on dead storage. It is treated as running.</summary>
    Failed,
}

/// <summary>The result of a stop or a kill.</summary>
/// <param name="Verdict">How it ended.</param>
/// <param name="Detail">A sentence naming guest and cause.</param>
public sealed record StopOutcome(StopVerdict Verdict, string Detail)
{
    /// <summary>The outcome for a process that has not exited yet after SIGKILL.</summary>
    internal static StopOutcome Exiting(string process) => new(
        StopVerdict.Failed,
        $"{process} was sent SIGKILL and has not exited: its storage may be hung. It is treated as running.")
    {
        IsExiting = true,
    };

    /// <summary>This result of a kill, worded for a kill that followed a shutdown timeout.</summary>
    internal StopOutcome After(ResourceId id, TimeSpan timeout) => this with
    {
        Detail = string.Create(
            CultureInfo.InvariantCulture,
            $"{id} did not shut down within {timeout.TotalSeconds:0.#} "
            + $"s{(IsGone ? " and was powered off." : ". " + Detail)}"),
    };

    /// <summary>Whether it was the source of a manual migration, so the guest may run elsewhere.</summary>
    public bool WasLeaving { get; init; }

    /// <summary>
    /// Whether a kill that has not succeeded is still under way, as while the kernel releases a large guest's memory.
    /// The kill is then repeated until the guest's limit, and only then counts as failed.
    /// </summary>
    public bool IsExiting { get; init; }

    /// <summary>Whether it is certain that the guest does not run here.</summary>
    public bool IsGone => Verdict != StopVerdict.Failed;
}
