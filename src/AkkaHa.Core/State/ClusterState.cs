using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>What went against a safety rule or an expectation and was recorded for people.</summary>
/// <param name="Index">The log index of its record.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened, as a sentence.</param>
public sealed record Incident(long Index, string Subject, string Text);

/// <summary>
/// The state that the log's committed entries make: what every CRM knows. Changed by <see cref="ClusterStateMachine"/> alone.
/// </summary>
public sealed record ClusterState : IStateSnapshot
{
    /// <summary>How many incidents are kept.</summary>
    public const int MaxIncidents = 100;

    /// <summary>How many drills are remembered.</summary>
    public const int MaxDrills = 40;

    /// <summary>Before genesis.</summary>
    public static ClusterState Empty { get; } = new();

    /// <summary>Which cluster this is; empty before genesis.</summary>
    public Guid ClusterId { get; init; }

    /// <summary>The newest configuration of votes; null before genesis.</summary>
    public Configuration? Configuration { get; init; }

    /// <summary>The log index of the newest entry in this state; -1 before genesis.</summary>
    public long AppliedIndex { get; init; } = -1;

    /// <summary>Whether the only voter was ever restored from a backup, so that the log may lack entries though it is of one generation.</summary>
    public bool WasRestored { get; init; }

    /// <summary>The newest committed version of the shared configuration files.</summary>
    public ConfigRevision ConfigRevision { get; init; }

    /// <summary>The nodes that were added and removed.</summary>
    public Roster Roster { get; init; } = Roster.Empty;

    /// <summary>Whether <see cref="EnableExemptions"/> is committed.</summary>
    public bool ExemptsHosts { get; init; }

    /// <summary>The nodes that were ever admitted.</summary>
    public ImmutableSortedDictionary<NodeName, NodeRecord> Nodes { get; init; } = ImmutableSortedDictionary<NodeName, NodeRecord>.Empty;

    /// <summary>The resources, tombstones included.</summary>
    public ImmutableSortedDictionary<ResourceId, ResourceRecord> Resources { get; init; } =
        ImmutableSortedDictionary<ResourceId, ResourceRecord>.Empty;

    /// <summary>The groups of nodes that resources prefer or are restricted to.</summary>
    public ImmutableSortedDictionary<GroupName, ResourceGroup> Groups { get; init; } = ImmutableSortedDictionary<GroupName, ResourceGroup>.Empty;

    /// <summary>The affinity rules.</summary>
    public RuleBook Affinity { get; init; } = RuleBook.Empty;

    /// <summary>What the hosts' start guards have acknowledged.</summary>
    public ImmutableSortedDictionary<NodeName, GuardRecord> Guards { get; init; } =
        ImmutableSortedDictionary<NodeName, GuardRecord>.Empty;

    /// <summary>What becomes of the guests of a node that goes away on purpose.</summary>
    public ShutdownPolicy ShutdownPolicy { get; init; }

    /// <summary>The log index from which on the cluster is disarmed; null while it is armed.</summary>
    public long? DisarmedSince { get; init; }

    /// <summary>
    /// The voters that an operator has left out (<c>quorum expected</c>) and that have not been here since: they know nothing of it, and count their old votes.
    /// </summary>
    public ImmutableSortedSet<NodeName> LeftOut { get; init; } = [];

    /// <summary>The refusal of a command that names a node which <see cref="Nodes"/> lacks.</summary>
    internal string NoSuchHost(NodeName name) =>
        $"{name}: "
        + $"{(Configuration?.Voters.ContainsKey(name) == true ? "it is an arbiter" : "it is not a cluster node")}, "
        + $"or was never admitted; expected one of {string.Join(", ", Nodes.Keys)}.";

    /// <summary>Whether HA acts.</summary>
    public bool IsArmed => DisarmedSince is null;

    /// <summary>The newest incidents, oldest first.</summary>
    public ImmutableList<Incident> Incidents { get; init; } = [];

    /// <summary>The newest drills, oldest first; only the last one can be open.</summary>
    public ImmutableList<Drill> Drills { get; init; } = [];

    /// <summary>The drills that are done again and again.</summary>
    public ImmutableList<DrillSchedule> DrillSchedules { get; init; } = [];

    /// <summary>The current or last rolling maintenance.</summary>
    public RollingRun? Rolling { get; init; }

    /// <summary>The drill that is not over yet; null without one.</summary>
    public Drill? OpenDrill => Drills.Count > 0 && Drills[^1] is { IsOpen: true } open ? open : null;

    /// <inheritdoc />
    public string Describe() => FormattableString.Invariant($"state at {AppliedIndex}: {Nodes.Count} nodes, {Resources.Count} resources");

    /// <summary>Whether the cluster knows a node of that name: it was admitted once, or votes.</summary>
    public bool KnowsNode(NodeName name) => Nodes.ContainsKey(name) || Configuration?.Voters.ContainsKey(name) == true;

    /// <summary>The group of a resource; null where it has none.</summary>
    public ResourceGroup? GroupOf(ResourceDefinition resource) =>
        resource.Group is { } name ? Groups.GetValueOrDefault(name) : null;

    /// <summary>Whether a resource goes back by itself to a node that is better for it.</summary>
    public bool FailsBack(ResourceRecord resource) => resource.Definition.Failback ?? GroupOf(resource.Definition)?.Failback ?? false;

    /// <summary>Whether it returns to where a maintenance or a shutdown took it from: it does unless it is told not to.</summary>
    public static bool ReturnsAfterMaintenance(ResourceRecord resource) => resource.Definition.Failback ?? true;

    /// <summary>The state with one resource changed.</summary>
    public ClusterState With(ResourceRecord resource) => this with { Resources = Resources.SetItem(resource.Id, resource) };

    /// <summary>The state with one node changed.</summary>
    public ClusterState With(NodeRecord node) => this with { Nodes = Nodes.SetItem(node.Name, node) };

    /// <summary>The state with an incident recorded.</summary>
    public ClusterState WithIncident(long index, string subject, string text)
    {
        var incidents = Incidents.Add(new Incident(index, subject, text));
        return this with { Incidents = incidents.Count > MaxIncidents ? incidents.RemoveAt(0) : incidents };
    }
}
