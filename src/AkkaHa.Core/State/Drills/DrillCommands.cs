using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Begins a drill: something is broken on purpose, watched, and mended.</summary>
/// <param name="Kind">What is broken.</param>
/// <param name="Node">Which node.</param>
public sealed record BeginDrill(DrillKind Kind, NodeName Node) : LogCommand
{
    /// <summary>The recovery time that the cluster is held to.</summary>
    public TimeSpan Rto { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Whether all guests of the node are at stake; else only canaries are, and the others move away first.</summary>
    public bool RisksAll { get; init; }

    /// <summary>Whether the operator wants it though the cluster could not do without the node.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether it is due by its schedule.</summary>
    public bool IsScheduled { get; init; }

    /// <summary>Who begins it.</summary>
    public string By { get; init; } = "";

    /// <summary>When, by the CRM's wall clock.</summary>
    public DateTimeOffset At { get; init; } = DateTimeOffset.UnixEpoch;
}

/// <summary>An operator ends the open drill: its fault is taken back at once.</summary>
/// <param name="Why">Why, for the report.</param>
public sealed record StopDrill(string Why) : LogCommand;

/// <summary>
/// Records what was seen of the open drill, and takes it to a phase. The fault and its end are part of the entry that begins their phase: there is no
/// moment at which one stands without the other.
/// </summary>
/// <param name="Drill">The entry that began the drill.</param>
/// <param name="Phase">The phase from here on; the present one where only something was seen.</param>
/// <param name="At">When, by the CRM's wall clock.</param>
public sealed record StepDrill(long Drill, DrillPhase Phase, DateTimeOffset At) : LogCommand
{
    /// <summary>What was seen.</summary>
    public ImmutableList<DrillMoment> Moments { get; init; } = [];

    /// <summary>The guests that run again.</summary>
    public ImmutableList<DrillGuest> Recovered { get; init; } = [];

    /// <summary>What went wrong.</summary>
    public ImmutableList<string> Issues { get; init; } = [];

    /// <summary>Why the drill cannot go its way; null where it can.</summary>
    public string? Interrupted { get; init; }

    /// <summary>When all that the fault hit ran again; null where that is not known with this entry.</summary>
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>How often canaries have found another writer on their disks so far; null where nobody could read them.</summary>
    public long? Conflicts { get; init; }

    /// <summary>Whether it says more than the phase.</summary>
    public bool HasNews => !Moments.IsEmpty || !Recovered.IsEmpty || !Issues.IsEmpty || Interrupted is not null;
}
