using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>The fault that a drill injects. Each ends automatically.</summary>
internal enum DrillKind
{
    /// <summary>A node is drained as for maintenance.</summary>
    Maintenance,

    /// <summary>Guests migrate live to other nodes, and back.</summary>
    Migrate,

    /// <summary>The acting CRM steps down for another one.</summary>
    Crm,

    /// <summary>A node's fence devices power it off, and on again. Without one, its watchdog resets it.</summary>
    PowerOff,

    /// <summary>A node is cut off from all others.</summary>
    Partition,

    /// <summary>A node's daemon is suspended while its guests keep running.</summary>
    ServiceStop,

    /// <summary>A node loses access to its shared storages.</summary>
    Storage,
}

/// <summary>The phases of a drill.</summary>
internal enum DrillPhase
{
    /// <summary>Guests that are not at risk move away.</summary>
    Preparing,

    /// <summary>The fault is active, and the cluster's reaction is recorded.</summary>
    Struck,

    /// <summary>The fault is reverted.</summary>
    Healing,

    /// <summary>Guests that were moved away come back.</summary>
    Returning,

    /// <summary>It is over.</summary>
    Ended,
}

/// <summary>An event in a drill's timeline.</summary>
/// <param name="At">When the acting CRM saw it, on its wall clock.</param>
/// <param name="Event">The event's name.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">The event as a sentence.</param>
internal sealed record DrillMoment(DateTimeOffset At, string Event, string Subject, string Text);

/// <summary>A guest that a drill affects.</summary>
/// <param name="Id">The guest.</param>
/// <param name="From">Where it ran.</param>
internal sealed record DrillGuest(ResourceId Id, NodeName From)
{
    /// <summary>Where it recovered, or still ran at the end; null while it is down.</summary>
    public NodeName? To { get; init; }

    /// <summary>When it recovered; null until then, and if it never moved.</summary>
    public DateTimeOffset? RunsAt { get; init; }
}

/// <summary>A host of the zone that a drill takes down.</summary>
/// <param name="Node">The host.</param>
/// <param name="StruckSession">Its session when the fault was committed; null before.</param>
internal sealed record DrillHost(NodeName Node, Session? StruckSession = null);

/// <summary>The open drill, or the report of an earlier one.</summary>
/// <param name="Index">The log entry that began it.</param>
/// <param name="Kind">The injected fault.</param>
/// <param name="Node">The name of the target node, or of the target zone.</param>
/// <param name="BegunAt">When it began.</param>
internal sealed record Drill(long Index, DrillKind Kind, NodeName Node, DateTimeOffset BegunAt)
{
    /// <summary>How many timeline events are kept.</summary>
    public const int MaxMoments = 200;

    /// <summary>The hosts of the target zone; empty if the target is a node.</summary>
    public ImmutableList<DrillHost> Zone { get; init; } = [];

    public IEnumerable<NodeName> Hosts => Zone.IsEmpty ? [Node] : Zone.Select(host => host.Node);

    /// <summary>The drill as each of its hosts experiences it, with that host's name and session.</summary>
    public IEnumerable<Drill> PerHost() => Zone.IsEmpty
        ? [this]
        : Zone.Select(host => this with { Node = host.Node, StruckSession = host.StruckSession });

    /// <summary>The target, for a sentence.</summary>
    public string Target => Zone.IsEmpty ? Node.Value : $"zone {Node}";

    /// <summary>The current phase.</summary>
    public DrillPhase Phase { get; init; }

    /// <summary>When that phase began.</summary>
    public DateTimeOffset PhaseSince { get; init; }

    /// <summary>Who began it, as USER@HOST.</summary>
    public string By { get; init; } = "";

    /// <summary>The recovery time objective.</summary>
    public TimeSpan Rto { get; init; }

    /// <summary>Whether all of the node's guests are at risk, rather than only canaries.</summary>
    public bool RisksAll { get; init; }

    /// <summary>Whether it was begun although the cluster could not spare the node.</summary>
    public bool IsForced { get; init; }

    /// <inheritdoc cref="BeginDrill.AllowsDowntime" />
    public bool AllowsDowntime { get; init; }

    /// <inheritdoc cref="BeginDrill.CutsPower" />
    internal bool CutsPower { get; init; }

    /// <inheritdoc cref="BeginDrill.UsesWatchdog" />
    internal bool UsesWatchdog { get; init; }

    /// <summary>When the fault was committed; null before.</summary>
    public DateTimeOffset? StruckAt { get; init; }

    /// <summary>The epoch in which the fault was committed. A later one belongs to another CRM.</summary>
    public Epoch StruckIn { get; init; }

    /// <summary>The session of the node at that time.</summary>
    public Session? StruckSession { get; init; }

    /// <summary>When everything affected had recovered; null if that did not happen.</summary>
    public DateTimeOffset? RecoveredAt { get; init; }

    /// <summary>
    /// What interrupted it: a real failure, an operator or a timeout. It then ends as soon as possible, and blocks
    /// nothing.
    /// </summary>
    public string? Interrupted { get; init; }

    /// <summary>The affected guests.</summary>
    public ImmutableList<DrillGuest> Guests { get; init; } = [];

    /// <summary>What happened, oldest first.</summary>
    public ImmutableList<DrillMoment> Timeline { get; init; } = [];

    /// <summary>What went wrong.</summary>
    public ImmutableList<string> Issues { get; init; } = [];

    /// <summary>The canaries' count of foreign writes when the fault was committed; null if unreadable.</summary>
    public long? ConflictsBefore { get; init; }

    /// <summary>The foreign writes that canaries detected during the drill.</summary>
    public long? Conflicts { get; init; }

    /// <summary>Whether it is not over yet.</summary>
    public bool IsOpen => Phase != DrillPhase.Ended;

    /// <summary>Whether the cluster did what is expected of it.</summary>
    public bool HasPassed => !IsOpen && Interrupted is null && Issues.IsEmpty;

    /// <summary>Whether the fault makes the cluster declare the node lost, with its remaining guests.</summary>
    public bool TakesNodeDown => TakesDown(Kind);

    /// <summary>Whether guests that are not at risk move away first.</summary>
    public bool EmptiesNode => Empties(Kind);

    /// <summary>Whether it causes an outage, which is measured against the recovery time objective.</summary>
    public bool Interrupts => EmptiesNode || Kind == DrillKind.Crm;

    /// <summary>The longest duration of a fault that the node injects itself.</summary>
    public TimeSpan Lasts => Rto + TimeSpan.FromSeconds(30);

    /// <inheritdoc cref="TakesNodeDown" />
    public static bool TakesDown(DrillKind kind) => kind is DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop;

    /// <inheritdoc cref="EmptiesNode" />
    public static bool Empties(DrillKind kind) => TakesDown(kind) || kind == DrillKind.Storage;

    public bool Hits(NodeName? node) => Zone.IsEmpty ? node == Node : Zone.Exists(host => host.Node == node);

    /// <summary>Whether a guest is left on the node, exposed to the fault.</summary>
    public bool IsAtStake(ResourceRecord resource) => RisksAll || resource.Definition.IsCanary;

    /// <summary>
    /// Whether the storage loss on a guest's node may be simulated, and the guest is not part of the drill. This
    /// outlasts the fault, because probes need time to see the storage again.
    /// </summary>
    public bool FeignsLossBeside(ResourceRecord resource, DateTimeOffset clock) =>
        Kind == DrillKind.Storage && resource.Owner?.Node == Node && clock - StruckAt < Lasts + TimeSpan.FromSeconds(30)
        && !IsAtStake(resource) && !Guests.Exists(hit => hit.Id == resource.Id);

    /// <summary>
    /// Whether the guest is down by this drill's fault on that node. It should then fail over, even if the node is
    /// back before it has.
    /// </summary>
    public bool HasTakenDown(ResourceRecord resource, NodeName node) =>
        Hits(node) && TakesNodeDown && resource.Owner is null
        && Guests.Exists(hit => hit.Id == resource.Id && hit.RunsAt is null);

    /// <summary>Whether this drill keeps a resource off a node, or moves it away.</summary>
    public bool KeepsOff(ResourceRecord resource, NodeName node) =>
        IsOpen && Interrupted is null && Hits(node) && Kind switch
        {
            DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage =>
                Phase < DrillPhase.Returning && !IsAtStake(resource),
            DrillKind.Migrate => Phase == DrillPhase.Struck && IsAtStake(resource),
            DrillKind.Maintenance or DrillKind.Crm => false,
            _ => throw new InvariantViolation($"the drill of {Node} is of the unknown kind {Kind}"),
        };
}
