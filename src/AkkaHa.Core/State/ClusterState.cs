using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Core.State;

/// <summary>A violated safety rule or expectation, recorded for operators.</summary>
/// <param name="Index">The log index of its record.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened, as a sentence.</param>
internal sealed record Incident(long Index, string Subject, string Text)
{
    /// <inheritdoc cref="RecordIncident.IsAdvice" />
    internal bool IsAdvice { get; init; }
}

/// <summary>
/// The state built from the committed log entries, which every CRM shares. Only <see cref="ClusterStateMachine"/>
/// changes it.
/// </summary>
internal sealed record ClusterState : IStateSnapshot
{
    /// <summary>How many incidents are kept.</summary>
    public const int MaxIncidents = 100;

    /// <summary>How many drills are remembered.</summary>
    public const int MaxDrills = 40;

    /// <summary>The state before genesis.</summary>
    public static ClusterState Empty { get; } = new();

    /// <summary>Which cluster this is; empty before genesis.</summary>
    public Guid ClusterId { get; init; }

    /// <summary>The latest voter configuration; null before genesis.</summary>
    public Configuration? Configuration { get; init; }

    /// <summary>The log index of the newest entry in this state; -1 before genesis.</summary>
    public long AppliedIndex { get; init; } = -1;

    /// <summary>
    /// Whether a sole voter was ever restored from a backup, so that the log may lack entries within one generation.
    /// </summary>
    public bool WasRestored { get; init; }

    /// <summary>The newest committed version of the shared configuration files.</summary>
    public ConfigRevision ConfigRevision { get; init; }

    /// <summary>The nodes that were added and removed.</summary>
    public Roster Roster { get; init; } = Roster.Empty;

    /// <summary>Whether <see cref="EnableExemptions"/> is committed.</summary>
    public bool ExemptsHosts { get; init; }

    /// <summary>The level of the last <see cref="RaiseFeatureLevel"/>. It is 0 if there was none.</summary>
    internal FeatureLevel RecordedLevel { get; init; }

    /// <summary>
    /// The epoch of the last restore or forced quorum, before which entries may be missing; 0 if there was none.
    /// Snapshots before 0.5.0 lack it, so no transition may depend on it.
    /// </summary>
    internal long GapEpoch { get; init; }

    /// <summary>
    /// The level that every configured node is known to have reached. An old log may record less than any member has.
    /// </summary>
    internal FeatureLevel FeatureLevel => RecordedLevel > FeatureLevel.Oldest ? RecordedLevel : FeatureLevel.Oldest;

    /// <summary>May include mutes that have expired.</summary>
    internal ImmutableList<Mute> Mutes { get; init; } = [];

    internal ClusterOptions Options { get; init; } = ClusterOptions.Default;

    /// <summary>Null unless AkkaHa is the manager of a platform's HA.</summary>
    internal FollowedHa? Followed { get; init; }

    internal CredentialBook Credentials { get; init; } = CredentialBook.Empty;

    /// <summary>The UUIDs of the guests that an operator has removed. They are not added automatically.</summary>
    internal ImmutableSortedSet<Guid> OptedOut { get; init; } = [];

    /// <summary>The shutdown of the whole cluster, until the hosts are back; otherwise null.</summary>
    internal BeginShutdown? Shutdown { get; init; }

    /// <summary>The storages on which the last release of a dead node's NFS locks failed, with the reason.</summary>
    internal ImmutableSortedDictionary<string, string> NfsFailures { get; init; } =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>The nodes that were ever admitted.</summary>
    public ImmutableSortedDictionary<NodeName, NodeRecord> Nodes { get; init; } =
        ImmutableSortedDictionary<NodeName, NodeRecord>.Empty;

    /// <summary>The resources, tombstones included.</summary>
    public ImmutableSortedDictionary<ResourceId, ResourceRecord> Resources { get; init; } =
        ImmutableSortedDictionary<ResourceId, ResourceRecord>.Empty;

    /// <summary>The groups of nodes that resources prefer or are restricted to.</summary>
    public ImmutableSortedDictionary<GroupName, ResourceGroup> Groups { get; init; } =
        ImmutableSortedDictionary<GroupName, ResourceGroup>.Empty;

    public ZoneMap Zones { get; init; } = ZoneMap.None;

    /// <summary>The affinity rules.</summary>
    public RuleBook Affinity { get; init; } = RuleBook.Empty;

    /// <summary>What the hosts' start guards have acknowledged.</summary>
    public ImmutableSortedDictionary<NodeName, GuardRecord> Guards { get; init; } =
        ImmutableSortedDictionary<NodeName, GuardRecord>.Empty;

    /// <summary>What happens to a node's guests at a planned shutdown or reboot.</summary>
    public ShutdownPolicy ShutdownPolicy { get; init; }

    /// <summary>The log index at which the cluster was disarmed; null while it is armed.</summary>
    public long? DisarmedSince { get; init; }

    /// <summary>
    /// The voters that <c>quorum expected</c> excluded and that have not returned since. They are unaware of it, and
    /// still count the old votes.
    /// </summary>
    public ImmutableSortedSet<NodeName> LeftOut { get; init; } = [];

    internal string NoSuchHost(NodeName name) =>
        $"{name}: "
        + $"{(Configuration?.Voters.ContainsKey(name) == true ? "it is an arbiter" : "it is not a cluster node")}, "
        + $"or was never admitted; expected one of {string.Join(", ", Nodes.Keys)}.";

    /// <summary>Whether HA acts.</summary>
    public bool IsArmed => DisarmedSince is null;

    /// <summary>The newest incidents, oldest first.</summary>
    public ImmutableList<Incident> Incidents { get; init; } = [];

    /// <summary>The current outages and the newest past ones, oldest first.</summary>
    internal ImmutableList<Outage> Outages { get; init; } = [];

    /// <summary>The newest drills, oldest first; only the last one can be open.</summary>
    public ImmutableList<Drill> Drills { get; init; } = [];

    /// <summary>The recurring drills.</summary>
    public ImmutableList<DrillSchedule> DrillSchedules { get; init; } = [];

    internal RehearsalBook Rehearsals { get; init; } = RehearsalBook.Empty;

    /// <summary>The current or last rolling maintenance.</summary>
    public RollingRun? Rolling { get; init; }

    /// <summary>The drill in progress, if any.</summary>
    public Drill? OpenDrill => Drills.Count > 0 && Drills[^1] is { IsOpen: true } open ? open : null;

    /// <inheritdoc />
    public string Describe() =>
        FormattableString.Invariant($"state at {AppliedIndex}: {Nodes.Count} nodes, {Resources.Count} resources");

    /// <summary>Whether the node was ever admitted, or is a voter.</summary>
    public bool KnowsNode(NodeName name) => Nodes.ContainsKey(name) || Configuration?.Voters.ContainsKey(name) == true;

    /// <summary>The admitted hosts that the name of a node or of a zone stands for.</summary>
    public ImmutableList<NodeRecord> HostsNamed(NodeName name) =>
        [.. Zones.Resolve(name).Select(Nodes.GetValueOrDefault).OfType<NodeRecord>()];

    /// <summary>Whether this is the newest session of an online node.</summary>
    internal bool IsOpen(Session session) =>
        Nodes.TryGetValue(session.Node, out var node) && node.IsOnline && node.Session == session;

    /// <summary>The group of a resource; null if it has none.</summary>
    public ResourceGroup? GroupOf(ResourceDefinition resource) =>
        resource.Group is { } name ? Groups.GetValueOrDefault(name) : null;

    /// <summary>Whether a resource moves back to a preferred node automatically.</summary>
    public bool FailsBack(ResourceRecord resource) =>
        resource.Definition.Failback ?? GroupOf(resource.Definition)?.Failback ?? false;

    /// <summary>Whether a resource returns to its node after a maintenance or shutdown. It does by default.</summary>
    public static bool ReturnsAfterMaintenance(ResourceRecord resource) => resource.Definition.Failback ?? true;

    /// <summary>The state with one resource changed.</summary>
    public ClusterState With(ResourceRecord resource) => this with { Resources = Resources.SetItem(resource.Id, resource) };

    /// <summary>The state with one node changed.</summary>
    public ClusterState With(NodeRecord node) => this with { Nodes = Nodes.SetItem(node.Name, node) };

    /// <summary>The state with an incident recorded.</summary>
    public ClusterState WithIncident(long index, string subject, string text) =>
        WithIncident(new Incident(index, subject, text));

    internal ClusterState WithIncident(Incident incident)
    {
        var incidents = Incidents.Add(incident);
        return this with { Incidents = incidents.Count > MaxIncidents ? incidents.RemoveAt(0) : incidents };
    }

    internal ClusterState WithoutAdviceFor(NodeName node) =>
        this with { Incidents = Incidents.RemoveAll(incident => incident.IsAdvice && incident.Subject == node.Value) };
}
