using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>What a drill breaks on purpose. Each kind ends by itself.</summary>
public enum DrillKind
{
    /// <summary>A node is emptied as for a maintenance.</summary>
    Maintenance,

    /// <summary>Guests move away from their node live, and back.</summary>
    Migrate,

    /// <summary>The acting CRM gives its place to another one.</summary>
    Crm,

    /// <summary>A node's fence devices switch it off, and on again.</summary>
    PowerOff,

    /// <summary>A node is cut off from all others.</summary>
    Partition,

    /// <summary>A node's daemon stands still; its guests run on.</summary>
    ServiceStop,

    /// <summary>A node does not reach its shared storages any more.</summary>
    Storage,
}

/// <summary>How far a drill is.</summary>
public enum DrillPhase
{
    /// <summary>Guests that are not at stake move away.</summary>
    Preparing,

    /// <summary>The fault stands, and what the cluster makes of it is watched.</summary>
    Struck,

    /// <summary>The fault is taken back.</summary>
    Healing,

    /// <summary>Guests that were moved away come back.</summary>
    Returning,

    /// <summary>It is over.</summary>
    Ended,
}

/// <summary>A moment of a drill.</summary>
/// <param name="At">When the acting CRM saw it, on its wall clock.</param>
/// <param name="Event">What happened: the name that events have.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">The same as a sentence.</param>
public sealed record DrillMoment(DateTimeOffset At, string Event, string Subject, string Text);

/// <summary>A guest that a drill hits.</summary>
/// <param name="Id">The guest.</param>
/// <param name="From">Where it ran.</param>
public sealed record DrillGuest(ResourceId Id, NodeName From)
{
    /// <summary>Where it runs again, or still did at the end; null while it does not.</summary>
    public NodeName? To { get; init; }

    /// <summary>When it ran again; null also for one that never left.</summary>
    public DateTimeOffset? RunsAt { get; init; }
}

/// <summary>A drill on this cluster: the open one, or the report of an earlier one.</summary>
/// <param name="Index">The log entry that began it.</param>
/// <param name="Kind">What it breaks.</param>
/// <param name="Node">Which node.</param>
/// <param name="BegunAt">When it began.</param>
public sealed record Drill(long Index, DrillKind Kind, NodeName Node, DateTimeOffset BegunAt)
{
    /// <summary>How many moments are kept.</summary>
    public const int MaxMoments = 200;

    /// <summary>How far it is.</summary>
    public DrillPhase Phase { get; init; }

    /// <summary>Since when.</summary>
    public DateTimeOffset PhaseSince { get; init; }

    /// <summary>Who began it, as USER@HOST.</summary>
    public string By { get; init; } = "";

    /// <summary>The recovery time that the cluster is held to.</summary>
    public TimeSpan Rto { get; init; }

    /// <summary>Whether all guests of the node are at stake; else only canaries are.</summary>
    public bool RisksAll { get; init; }

    /// <summary>Whether it was begun though the cluster could not do without the node.</summary>
    public bool IsForced { get; init; }

    /// <summary>When the fault was committed; null before.</summary>
    public DateTimeOffset? StruckAt { get; init; }

    /// <summary>The epoch in which that was: a later one is another CRM's.</summary>
    public Epoch StruckIn { get; init; }

    /// <summary>The session of the node at that time.</summary>
    public Session? StruckSession { get; init; }

    /// <summary>When all that it hit ran again; null where it did not come to that.</summary>
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>What kept it from going its way: a real failure, an operator, or too long a wait. It ends as soon as it can, and holds up nothing.</summary>
    public string? Interrupted { get; init; }

    /// <summary>The guests that it hits.</summary>
    public ImmutableList<DrillGuest> Guests { get; init; } = [];

    /// <summary>What happened, oldest first.</summary>
    public ImmutableList<DrillMoment> Timeline { get; init; } = [];

    /// <summary>What went wrong.</summary>
    public ImmutableList<string> Issues { get; init; } = [];

    /// <summary>How often canaries had found another writer on their disks when the fault was committed; null where nobody could read them.</summary>
    public long? ConflictsBefore { get; init; }

    /// <summary>How often they found one during the drill.</summary>
    public long? Conflicts { get; init; }

    /// <summary>Whether it is not over yet.</summary>
    public bool IsOpen => Phase != DrillPhase.Ended;

    /// <summary>Whether the cluster did what is expected of it.</summary>
    public bool HasPassed => !IsOpen && Interrupted is null && Issues.IsEmpty;

    /// <summary>Whether the others give the node up for it, and with it what still runs there.</summary>
    public bool TakesNodeDown => TakesDown(Kind);

    /// <summary>Whether guests that are not at stake move away first.</summary>
    public bool EmptiesNode => Empties(Kind);

    /// <summary>Whether something does not work until the cluster has recovered: that time is held against the recovery time objective.</summary>
    public bool Interrupts => EmptiesNode || Kind == DrillKind.Crm;

    /// <summary>How long a fault that its node makes itself lasts at most.</summary>
    public TimeSpan Lasts => Rto + TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="TakesNodeDown" />
    public static bool TakesDown(DrillKind kind) => kind is DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop;

    /// <inheritdoc cref="EmptiesNode" />
    public static bool Empties(DrillKind kind) => TakesDown(kind) || kind == DrillKind.Storage;

    /// <summary>Whether a guest of the node is let run into the fault.</summary>
    public bool IsAtStake(ResourceRecord resource) => RisksAll || resource.Definition.IsCanary;

    /// <summary>Whether a guest's node may only feign the loss of its storages, and the guest is no part of that. Probes take a moment to find a storage again.</summary>
    public bool FeignsLossBeside(ResourceRecord resource, DateTimeOffset clock) =>
        Kind == DrillKind.Storage && resource.Owner?.Node == Node && clock - StruckAt < Lasts + TimeSpan.FromSeconds(30)
        && !IsAtStake(resource) && !Guests.Exists(hit => hit.Id == resource.Id);

    /// <summary>Whether a resource is not to run on a node, or to leave it, because of this drill.</summary>
    public bool KeepsOff(ResourceRecord resource, NodeName node) => IsOpen && Interrupted is null && node == Node && Kind switch
    {
        DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage => Phase < DrillPhase.Returning && !IsAtStake(resource),
        DrillKind.Migrate => Phase == DrillPhase.Struck && IsAtStake(resource),
        DrillKind.Maintenance or DrillKind.Crm => false,
        _ => throw new InvariantViolation($"the drill of {Node} is of the unknown kind {Kind}"),
    };
}
