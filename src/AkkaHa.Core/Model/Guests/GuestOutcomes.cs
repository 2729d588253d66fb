using System.Globalization;

namespace AkkaHa.Core.Model;

/// <summary>How a start ended.</summary>
public enum StartVerdict
{
    /// <summary>The guest runs.</summary>
    Started,

    /// <summary>It already ran, under the same identity.</summary>
    AlreadyRunning,

    /// <summary>The gate of the VM host is closed: nothing was spawned, or what was spawned is dead again.</summary>
    GateClosed,

    /// <summary>A disk is held by another process, here or on another node.</summary>
    DiskLocked,

    /// <summary>The ownership record beside a disk could not be reached, or names the owner of a newer command.</summary>
    NotOwned,

    /// <summary>A disk could not be opened, or not in time. After a power cut storages come up later than nodes.</summary>
    DiskMissing,

    /// <summary>The host lacks what the guest needs: memory, a bridge, its processor's virtualization. It may have that again, and another node may have it now.</summary>
    HostLacks,

    /// <summary>It did not start for another reason.</summary>
    Failed,

    /// <summary>The hypervisor itself did not answer, and nothing was left of the attempt: the node's trouble, not the guest's.</summary>
    Unreachable,

    /// <summary>The platform is not ready, for example without its own quorum. It does not count as a failure.</summary>
    Waiting,
}

/// <summary>
/// The result of a start. Whatever is not <see cref="StartVerdict.Started"/> or <see cref="StartVerdict.AlreadyRunning"/> left no process
/// behind, unless it names a guest: that one could not be killed, or is another's, and must be taken for running.
/// </summary>
/// <param name="Verdict">How it ended.</param>
/// <param name="Detail">A sentence naming guest and cause.</param>
/// <param name="Guest">The guest, if it lives or may live.</param>
public sealed record StartOutcome(StartVerdict Verdict, string Detail, RunningGuest? Guest = null)
{
    /// <summary>The record of another guest that may still run with one of its disks, where that is why it was not started.</summary>
    public OwnershipRecord? HeldBy { get; init; }

    /// <summary>Whether the driver gave the attempt up and killed its process.</summary>
    internal bool WasKilled { get; init; }

    /// <summary>Whether the guest runs now.</summary>
    public bool Runs => Verdict is StartVerdict.Started or StartVerdict.AlreadyRunning;
}

/// <summary>How a stop or a kill ended.</summary>
public enum StopVerdict
{
    /// <summary>The guest shut down by itself after it was asked.</summary>
    Stopped,

    /// <summary>Its process was killed and is gone.</summary>
    Killed,

    /// <summary>No such guest lives here.</summary>
    NotRunning,

    /// <summary>Its process is still there (for example stuck in a dead storage): it must be taken for running.</summary>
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

    /// <summary>What a kill came to that followed a shutdown which did not come in time.</summary>
    /// <param name="id">The guest.</param>
    /// <param name="timeout">The time that it had.</param>
    internal StopOutcome After(ResourceId id, TimeSpan timeout) => this with
    {
        Detail = string.Create(
            CultureInfo.InvariantCulture,
            $"{id} did not shut down within {timeout.TotalSeconds:0.#} "
            + $"s{(IsGone ? " and was powered off." : ". " + Detail)}"),
    };

    /// <summary>Whether what was ended was the source of a migration by hand, so that the guest may live on elsewhere.</summary>
    public bool WasLeaving { get; init; }

    /// <summary>
    /// Whether a kill that has not succeeded is still under way, as while the kernel releases a large guest's memory.
    /// The kill is then repeated until the guest's limit, and only then counts as failed.
    /// </summary>
    public bool IsExiting { get; init; }

    /// <summary>Whether it is certain that the guest does not run here.</summary>
    public bool IsGone => Verdict != StopVerdict.Failed;
}
