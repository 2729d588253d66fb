using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>A request to make a guest highly available.</summary>
public sealed record NewResource
{
    /// <summary>Its id: vm:N or ct:N.</summary>
    public required string Id { get; set; }

    /// <summary>The guest's definition.</summary>
    public required Guest Guest { get; set; }

    /// <summary>The requested state.</summary>
    public RequestedState Requested { get; set; }

    /// <summary>The node it is configured on, preferred unless a rule favours another.</summary>
    public string? Node { get; set; }

    /// <summary>
    /// Whether to adopt a guest that already runs on that node (see /v1/found). It keeps running, and its
    /// hypervisor autostart is disabled.
    /// </summary>
    public bool TakeOver { get; set; }

    /// <summary>
    /// Whether to accept a Proxmox guest on replicated ZFS. A failover loses the writes since the last replication.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Replicated { get; set; }

    /// <summary>The driver that runs it; null for each node's default. A custom driver needs no disks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Driver { get; set; }

    /// <summary>Text for a custom driver. The cluster stores it and does not interpret it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DriverConfiguration { get; set; }

    /// <summary>Whether to override admission control.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Force { get; set; }
}

/// <summary>A change to a resource's requested state.</summary>
public sealed record StateChange
{
    /// <summary>The new requested state.</summary>
    public required RequestedState Requested { get; set; }

    /// <summary>How long the ignored state lasts before the previous requested state is restored.</summary>
    public double? ForSeconds { get; set; }

    /// <summary>The guest's shutdown timeout; 0 kills it.</summary>
    public double? StopWithinSeconds { get; set; }

    /// <summary>The digest read with the resource. The request is refused if the resource has changed since.</summary>
    public long? Digest { get; set; }

    /// <summary>Whether to override admission control.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Force { get; set; }
}

/// <summary>A request to move a resource.</summary>
public sealed record Move
{
    /// <summary>The target node.</summary>
    public required string Target { get; set; }

    /// <summary>
    /// Whether to migrate even if the node lacks capacity. Rules, storage checks and checks for running copies still
    /// apply. It also overrides admission control, for a relocation too. The relocation of a guest that waits for a
    /// node then accepts what its refusal has named, but never a missing proof.
    /// </summary>
    public bool Force { get; set; }

    /// <summary>Whether to restart guests that must run together with it and cannot migrate live.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }
}

/// <summary>Nodes that resources prefer, are restricted to, or avoid.</summary>
public sealed record Group
{
    /// <summary>Its nodes with their priority: lower is preferred.</summary>
    public required IReadOnlyDictionary<string, int> Nodes { get; set; }

    /// <summary>
    /// Whether its resources prefer all other nodes instead. Its nodes then need equal priorities. Responses omit
    /// false.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Avoid { get; set; }

    /// <summary>Whether its resources run only on the nodes that they prefer.</summary>
    public bool Restricted { get; set; }

    /// <summary>Whether its resources move back automatically when a preferred node returns.</summary>
    public bool Failback { get; set; }

    /// <summary>Whether this request may restart guests that cannot migrate live. It is not stored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }
}

/// <summary>A rule that keeps resources on the same node or on different nodes.</summary>
public sealed record Affinity
{
    /// <summary>The kind of rule.</summary>
    public required AffinityKind Kind { get; set; }

    /// <summary>
    /// Whether the rule is enforced even if a resource then cannot run. A soft rule only affects node ranking.
    /// </summary>
    public bool Strict { get; set; } = true;

    /// <summary>Whether an apart rule keeps them in different zones. Responses omit false.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Zones { get; set; }

    /// <summary>The resources; at least two.</summary>
    public required IReadOnlyList<string> Resources { get; set; }

    /// <summary>Whether this request may restart guests that cannot migrate live. It is not stored.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }
}

/// <summary>Whether a node is in maintenance.</summary>
/// <param name="Enabled">True to drain the node and exclude it from placement; false to end maintenance.</param>
public sealed record Maintenance(bool Enabled)
{
    /// <summary>Whether to restart the guests that cannot migrate live, when they leave or return.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AllowDowntime { get; set; }
}

/// <summary>Notice of a node's planned reboot or shutdown.</summary>
/// <param name="Kind">Whether the node reboots or shuts down.</param>
public sealed record Leave(LeaveKind Kind);

/// <summary>How guests are handled during a planned reboot or shutdown of their node.</summary>
/// <param name="Policy">The policy.</param>
public sealed record Shutdown(ShutdownPolicy Policy);

/// <summary>Whether the cluster is armed. A disarmed cluster fences, starts, stops and moves nothing.</summary>
/// <param name="Armed">True to arm; false to disarm.</param>
/// <param name="Why">The reason for disarming, shown to other operators.</param>
public sealed record Arming(bool Armed, string Why = "no reason given");

/// <summary>A request to power a node on or off.</summary>
/// <param name="On">
/// True to power on. Before a power-off the node is declared lost, so its guests are recovered elsewhere.
/// </param>
/// <param name="Why">The reason, shown to other operators.</param>
public sealed record Power(bool On, string Why = "an operator asked for it");

/// <summary>
/// Manual confirmation that a lost node is off. If it is on, its guests run twice and their disks are destroyed.
/// </summary>
public sealed record OffWord
{
    /// <summary>The boot that status shows as lost. The confirmation does not apply to later boots.</summary>
    public required string Boot { get; set; }

    /// <summary>Must be true: confirms that you have checked the machine itself.</summary>
    public required bool IKnowItIsOff { get; set; }

    /// <summary>
    /// Whether to confirm even if a fence device reports the node as on, or a host responds at its address. Use only
    /// if you know that no guest runs there.
    /// </summary>
    public bool Force { get; set; }
}

/// <summary>Selects the fence devices to test by reading their nodes' power state.</summary>
/// <param name="Node">Only this node's devices.</param>
/// <param name="Device">Only this device.</param>
public sealed record FenceTestOrder(string? Node = null, string? Device = null);

/// <summary>
/// DANGEROUS: continues with fewer votes after quorum is lost. Guests could run twice if an excluded voter is up.
/// </summary>
public sealed record ExpectedVotes
{
    /// <summary>The new number of expected votes: all but the excluded voters.</summary>
    public required int Votes { get; set; }

    /// <summary>The voters to exclude.</summary>
    public required IReadOnlyList<string> Dead { get; set; }

    /// <summary>
    /// Whether you have verified that all excluded voters are off and stay off. If not, a fence device must prove it.
    /// </summary>
    public bool IKnowTheyAreOff { get; set; }

    /// <summary>
    /// Whether to continue even if a fence device reports an excluded voter as on, or a host responds at its address.
    /// Use only if you have verified that all excluded voters are off.
    /// </summary>
    public bool Force { get; set; }

    /// <summary>
    /// Whether the cluster starts disarmed. The remaining voters may not know that a guest was removed or stopped.
    /// </summary>
    public bool Disarm { get; set; }
}
