using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>The cluster's status, as seen by one node.</summary>
/// <param name="AnsweredBy">The node that answers.</param>
/// <param name="Stale">
/// Whether the status is cached on this node rather than from an active CRM, and may be out of date.
/// </param>
/// <param name="Quorate">Whether a majority of the votes is present.</param>
/// <param name="Votes">The number of votes present.</param>
/// <param name="ExpectedVotes">The number of expected votes.</param>
/// <param name="CrmNode">The node of the active CRM; null if unknown.</param>
/// <param name="Epoch">The epoch of the active CRM.</param>
/// <param name="CommittedIndex">The newest committed entry of the state log; -1 before there is one.</param>
/// <param name="WaitsFor">What the cluster is waiting for; empty if nothing.</param>
/// <param name="Hypervisor">The hypervisor of the answering node.</param>
/// <param name="Nodes">The nodes.</param>
/// <param name="Resources">The resources.</param>
/// <param name="Problems">Problems that need attention.</param>
/// <param name="Incidents">The newest incidents.</param>
public sealed record ClusterStatus(
    string AnsweredBy,
    bool Stale,
    bool Quorate,
    int Votes,
    int ExpectedVotes,
    string? CrmNode,
    string Epoch,
    long CommittedIndex,
    string WaitsFor,
    string Hypervisor,
    IReadOnlyList<NodeStatus> Nodes,
    IReadOnlyList<ResourceStatus> Resources,
    IReadOnlyList<string> Problems,
    IReadOnlyList<Incident> Incidents)
{
    /// <summary>What happens to the guests of a host that reboots or shuts down; null if it is not known.</summary>
    public ShutdownPolicy? ShutdownPolicy { get; init; }

    /// <summary>ok, warning or critical, as in <c>akkaha status --check</c>.</summary>
    public string? Health { get; init; }

    /// <summary>The outages in which a guest waits, or whose node is not back; newest first.</summary>
    public IReadOnlyList<Outage> Outages { get => field ?? []; init; }

    /// <summary>All problems as data, also the muted and minor ones.</summary>
    public IReadOnlyList<ClusterProblem> Findings { get => field ?? []; init; }
}

/// <summary>A node's status.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Condition">online, lost, offline, unknown before its first admission, or arbiter.</param>
/// <param name="Boot">The admitted boot, shortened; empty if there is none.</param>
/// <param name="Member">Whether it is a member of the cluster now.</param>
/// <param name="Reachable">Whether it is reachable.</param>
/// <param name="Fence">Its fencing status; empty if there is none.</param>
/// <param name="Crm">Whether it runs the active CRM.</param>
/// <param name="Reason">Why it is not online; empty if it is.</param>
public sealed record NodeStatus(
    string Name, string Condition, string Boot, bool Member, bool Reachable, string Fence, bool Crm, string Reason)
{
    /// <summary>Its zone. Omitted if it has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Zone { get; init; }
}

/// <summary>A resource's status.</summary>
/// <param name="Id">Its id: vm:N or ct:N.</param>
/// <param name="Name">The display name.</param>
/// <param name="Requested">The requested state.</param>
/// <param name="Actual">
/// The actual state, such as started, stopped, adding, starting, migrating, fence, recovery or error; unknown if a node
/// without a CRM cannot determine it.
/// </param>
/// <param name="Node">The assigned node; null if there is none.</param>
/// <param name="Reason">Why it is not running, or why it last failed; otherwise empty.</param>
public sealed record ResourceStatus(
    string Id, string Name, string Requested, string Actual, string? Node, string Reason)
{
    /// <summary>Up to three reasons why it is not started, the most important first.</summary>
    public IReadOnlyList<Blocker> Blockers { get => field ?? []; init; }

    /// <summary>Whether it would fail over; null if it is off as requested.</summary>
    public GuestProtection? Protection { get; init; }
}

/// <summary>A reason why a guest is not started.</summary>
/// <param name="Kind">For example <c>fence-pending</c>. Later versions add kinds.</param>
/// <param name="Host">The host that it concerns, if any.</param>
/// <param name="Probe">The probe that can clear it.</param>
/// <param name="Deadline">When the start stops waiting for it; null without a deadline.</param>
/// <param name="Text">What the guest waits for.</param>
/// <param name="Remedy">What an operator can do; empty if the cluster clears it automatically.</param>
public sealed record Blocker(
    string Kind, string? Host, string Probe, DateTimeOffset? Deadline, string Text, string Remedy);

/// <summary>An abnormal event.</summary>
/// <param name="Index">The log entry that records it.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened.</param>
public sealed record Incident(long Index, string Subject, string Text);

/// <summary>The nodes.</summary>
/// <param name="AnsweredBy">The node that answers.</param>
/// <param name="Stale">Whether the list comes from the answering node's cache.</param>
/// <param name="Nodes">The nodes.</param>
public sealed record NodeList(string AnsweredBy, bool Stale, IReadOnlyList<NodeStatus> Nodes);

/// <summary>The resources.</summary>
/// <param name="AnsweredBy">The node that answers.</param>
/// <param name="Stale">Whether the list comes from the answering node's cache.</param>
/// <param name="Resources">The resources.</param>
public sealed record ResourceList(string AnsweredBy, bool Stale, IReadOnlyList<ResourceStatus> Resources);

/// <summary>The status of a storage on one node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Storage">The storage.</param>
/// <param name="Type">Its type in the configuration.</param>
/// <param name="Shared">Whether every node that has it sees the same content.</param>
/// <param name="Available">Whether the node reaches it; null before its first probe.</param>
/// <param name="LatencySeconds">The duration of the last successful probe.</param>
/// <param name="UsedBytes">How much of it is used.</param>
/// <param name="TotalBytes">Its size.</param>
/// <param name="LastError">The last error, kept after recovery; empty if there was none.</param>
public sealed record StorageStatus(
    string Node,
    string Storage,
    string Type,
    bool Shared,
    bool? Available,
    double? LatencySeconds,
    long? UsedBytes,
    long? TotalBytes,
    string LastError);

/// <summary>The status of all storages.</summary>
/// <param name="AnsweredBy">The node that answers.</param>
/// <param name="Storages">One entry for each storage of each node that answered.</param>
/// <param name="Silent">The nodes that did not answer in time.</param>
public sealed record StorageReport(string AnsweredBy, IReadOnlyList<StorageStatus> Storages, IReadOnlyList<string> Silent);

/// <summary>A voter.</summary>
/// <param name="Name">Its node.</param>
/// <param name="Heard">Whether it is reachable from the answering node.</param>
/// <param name="Arbiter">Whether it only votes.</param>
/// <param name="Replica">The status of its state log replica, as seen by the CRM.</param>
public sealed record VoterStatus(string Name, bool Heard, bool Arbiter, string Replica);

/// <summary>The quorum status, as seen by one node.</summary>
/// <param name="AnsweredBy">The node that answers.</param>
/// <param name="ClusterId">The cluster's id; null before it was formed.</param>
/// <param name="Quorate">Whether a majority of the votes is present.</param>
/// <param name="Votes">The number of votes present.</param>
/// <param name="ExpectedVotes">The number of expected votes.</param>
/// <param name="Majority">The number of votes needed for quorum.</param>
/// <param name="Generation">Increases when an operator forces new expected votes.</param>
/// <param name="ConfigurationIndex">The log entry that set the voters.</param>
/// <param name="WaitsFor">What the cluster is waiting for; empty if nothing.</param>
/// <param name="Resolver">The result of the split-brain resolver's last evaluation.</param>
/// <param name="OwnReplica">The answering node's own replica.</param>
/// <param name="Voters">The voters.</param>
public sealed record QuorumStatus(
    string AnsweredBy,
    string? ClusterId,
    bool Quorate,
    int Votes,
    int ExpectedVotes,
    int Majority,
    long Generation,
    long ConfigurationIndex,
    string WaitsFor,
    string Resolver,
    string OwnReplica,
    IReadOnlyList<VoterStatus> Voters);

/// <summary>One event that a node recorded.</summary>
/// <param name="Sequence">The sequence number, which increases by one per event on the recording node.</param>
/// <param name="At">When it happened, by that node's clock.</param>
/// <param name="Node">The node that recorded it.</param>
/// <param name="Kind">The kind of event, such as node-lost or resource-started.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened.</param>
/// <param name="By">Who caused it; empty for an automatic action.</param>
public sealed record Event(long Sequence, DateTimeOffset At, string Node, string Kind, string Subject, string Text, string By);

/// <summary>Why a resource runs where it does.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Standing">Its status, as a sentence.</param>
/// <param name="Why">Why the best node ranks first, or why no node is eligible.</param>
/// <param name="Rules">The rules that affect its placement.</param>
/// <param name="Nodes">Every node, best first.</param>
public sealed record Explanation(
    string Id, string Standing, string Why, IReadOnlyList<string> Rules, IReadOnlyList<ExplainedNode> Nodes)
{
    /// <summary>Whether it would fail over; null if it is off as requested.</summary>
    public GuestProtection? Protection { get; init; }
}

/// <summary>One node in an explanation.</summary>
/// <param name="Node">The node.</param>
/// <param name="Refusal">Why the resource cannot run there; empty if it can.</param>
/// <param name="Priority">Its priority in the resource's group; null if it is not in the group.</param>
/// <param name="Running">How many other guests run there or are bound to it.</param>
/// <param name="FreeMemoryMib">Its free memory in MiB.</param>
/// <param name="Current">Whether the resource is there now.</param>
/// <param name="Chosen">Whether it would be chosen now.</param>
public sealed record ExplainedNode(
    string Node, string Refusal, long? Priority, int Running, long FreeMemoryMib, bool Current, bool Chosen);

/// <summary>The predicted placement of resources if the given nodes failed.</summary>
/// <param name="KeepsQuorum">Whether the remaining nodes would keep quorum.</param>
/// <param name="Resources">The resources that would have to move.</param>
public sealed record Plan(bool KeepsQuorum, IReadOnlyList<PlannedResource> Resources)
{
    /// <summary>Whether quorum would be kept, and every guest is known to come back.</summary>
    public bool? Survived { get; init; }
}

/// <summary>The predicted placement of one resource.</summary>
/// <param name="Id">The resource.</param>
/// <param name="From">Its current node; null if there is none.</param>
/// <param name="To">The target node; null if it would stay down.</param>
/// <param name="Why">Why that node was chosen, or what speaks against a failover.</param>
public sealed record PlannedResource(string Id, string? From, string? To, string Why)
{
    /// <summary>Its verdict for this failure.</summary>
    public GuestProtection? Protection { get; init; }
}

/// <summary>The results of a fence device test.</summary>
/// <param name="TestedBy">The node that queried its devices.</param>
/// <param name="Results">One entry for each device of each node.</param>
public sealed record FenceTest(string TestedBy, IReadOnlyList<FenceTestResult> Results)
{
    /// <summary>The time of the test; omitted for a test that was just run, or if none has run yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? At { get; init; }
}

/// <summary>The test result for one device and node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Level">The device's fence level for the node, starting at 1.</param>
/// <param name="Device">The device.</param>
/// <param name="Kind">Its type in the configuration.</param>
/// <param name="ProvesOff">Whether an off reading from this device counts as proof.</param>
/// <param name="Power">on, off or unknown.</param>
/// <param name="Works">Whether the device is currently usable.</param>
/// <param name="Detail">What was read, or what is wrong.</param>
public sealed record FenceTestResult(
    string Node, int Level, string Device, string Kind, bool ProvesOff, string Power, bool Works, string Detail);

/// <summary>
/// A committed change. It survives the loss of any minority of the voters; its effects may still be pending.
/// </summary>
/// <param name="Index">Its entry in the state log.</param>
public sealed record Committed(long Index);

/// <summary>Why a request was not carried out.</summary>
/// <param name="Reason">The reason, as a sentence.</param>
public sealed record Refusal(string Reason);

/// <summary>The caller's session.</summary>
/// <param name="Name">The caller, as USER@HOST.</param>
/// <param name="Role">viewer, operator or admin.</param>
/// <param name="Peers">The other nodes' API addresses, assuming they use this node's listener settings.</param>
public sealed record Session(string Name, string Role, IReadOnlyList<string> Peers);

/// <summary>Confirms that the node's API is responding.</summary>
/// <param name="Alive">Always true.</param>
public sealed record Health(bool Alive);
