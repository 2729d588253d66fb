using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Begins a drill: a fault is injected on a node, observed and reverted.</summary>
internal sealed record BeginDrill(DrillKind Kind, NodeName Node) : LogCommand
{
    /// <summary>The recovery time objective.</summary>
    public TimeSpan Rto { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether all of the node's guests are at risk. Otherwise all but canaries move away first.</summary>
    public bool RisksAll { get; init; }

    /// <summary>Whether to run it even if the cluster cannot spare the node.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether it may restart guests that cannot migrate live, in order to move them.</summary>
    public bool AllowsDowntime { get; init; }

    /// <summary>Whether a schedule started it.</summary>
    public bool IsScheduled { get; init; }

    /// <summary>
    /// Whether a power-off drill leaves the cluster to notice the cut. Versions before 0.3.0 declare the node lost.
    /// </summary>
    internal bool CutsPower { get; init; }

    /// <summary>Whether the node has no fence device, so that its own watchdog resets it instead.</summary>
    internal bool UsesWatchdog { get; init; }

    /// <summary>Who begins it.</summary>
    public string By { get; init; } = "";

    /// <summary>When, by the CRM's wall clock.</summary>
    public DateTimeOffset At { get; init; } = DateTimeOffset.UnixEpoch;
}

/// <summary>An operator stops the open drill. Its fault is reverted at once.</summary>
/// <param name="Why">Why, for the report.</param>
internal sealed record StopDrill(string Why) : LogCommand;

/// <summary>
/// Records observations of the open drill and advances its phase. The entry that begins a phase also injects or reverts
/// the fault, so the two never disagree.
/// </summary>
/// <param name="Drill">The entry that began the drill.</param>
/// <param name="Phase">The new phase; the current one if the entry only records observations.</param>
/// <param name="At">When, by the CRM's wall clock.</param>
internal sealed record StepDrill(long Drill, DrillPhase Phase, DateTimeOffset At) : LogCommand
{
    /// <summary>The observed events.</summary>
    public ImmutableList<DrillMoment> Moments { get; init; } = [];

    /// <summary>The guests that run again.</summary>
    public ImmutableList<DrillGuest> Recovered { get; init; } = [];

    /// <summary>What went wrong.</summary>
    public ImmutableList<string> Issues { get; init; } = [];

    /// <summary>Why the drill is interrupted; null if it is not.</summary>
    public string? Interrupted { get; init; }

    /// <summary>When everything affected had recovered; null if this entry does not record that.</summary>
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>The canaries' count of foreign writes so far; null if unreadable.</summary>
    public long? Conflicts { get; init; }

    /// <summary>Whether it records more than the phase.</summary>
    public bool HasNews => !Moments.IsEmpty || !Recovered.IsEmpty || !Issues.IsEmpty || Interrupted is not null;
}
