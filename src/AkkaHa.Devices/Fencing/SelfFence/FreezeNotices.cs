using System.Collections.Concurrent;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>The freeze events that are still to be reported. They outlive the actor systems that report them.</summary>
internal sealed class FreezeNotices
{
    /// <summary>The names of guests that were killed for lack of a lease, each with the reason as a phrase.</summary>
    public ConcurrentQueue<(string Guest, string Reason)> Killed { get; } = new();

    /// <summary>The names of copies that this daemon found at its start and that its permit did not cover.</summary>
    public ConcurrentQueue<string> KilledAtStart { get; } = new();

    /// <summary>Whether the loss of quorum was reported, and its return was not.</summary>
    public bool IsLossReported { get; set; }

    /// <summary>Whether this node has raised the alert for that loss, and so owes the one for its end.</summary>
    internal bool HasAlerted { get; set; }

    /// <summary>When the last hold began that was reported, on CLOCK_BOOTTIME.</summary>
    internal TimeSpan? ReportedHold { get; set; }

    /// <summary>Whether the node has given up its lease to leave, so that its expiry is no loss of quorum.</summary>
    internal bool IsRetired { get; set; }

    /// <summary>When the node was last seen without a lease while it had a permit, on CLOCK_BOOTTIME.</summary>
    public TimeSpan? FrozenAt { get; set; }
}
