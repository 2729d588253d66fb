using System.Text.Json.Serialization;

namespace AkkaHa.Client;

/// <summary>A guest that is to be highly available.</summary>
public sealed record NewResource
{
    /// <summary>Its id: vm:N or ct:N.</summary>
    public required string Id { get; set; }

    /// <summary>What it is.</summary>
    public required Guest Guest { get; set; }

    /// <summary>What is wanted of it.</summary>
    public RequestedState Requested { get; set; }

    /// <summary>The node it is configured on: preferred where no rule speaks for another.</summary>
    public string? Node { get; set; }

    /// <summary>Whether it runs there already, as found by /v1/found: it runs on, and its hypervisor does not start it by itself any more.</summary>
    public bool TakeOver { get; set; }

    /// <summary>The driver that runs it; null for each node's default. A custom driver needs no disks.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Driver { get; set; }

    /// <summary>Text for a custom driver. The cluster stores it and does not interpret it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DriverConfiguration { get; set; }
}

/// <summary>What is wanted of a resource from now on.</summary>
public sealed record StateChange
{
    /// <summary>The new request.</summary>
    public required RequestedState Requested { get; set; }

    /// <summary>How long ignored lasts before the request before it returns.</summary>
    public double? ForSeconds { get; set; }

    /// <summary>How long a guest that is stopped may take to shut down; 0 kills it.</summary>
    public double? StopWithinSeconds { get; set; }

    /// <summary>The digest that was shown with the resource: refused if it was changed since.</summary>
    public long? Digest { get; set; }
}

/// <summary>Where a resource is to go.</summary>
public sealed record Move
{
    /// <summary>The node that it shall run on.</summary>
    public required string Target { get; set; }

    /// <summary>Migrate also where the node has no room by its settings, or is quarantined; rules, storage and copies count all the same.</summary>
    public bool Force { get; set; }
}

/// <summary>Nodes that resources prefer, or are restricted to.</summary>
public sealed record Group
{
    /// <summary>Its nodes with their priority: lower is preferred.</summary>
    public required IReadOnlyDictionary<string, int> Nodes { get; set; }

    /// <summary>Whether its resources run on no other node.</summary>
    public bool Restricted { get; set; }

    /// <summary>Whether its resources move back by themselves when a better node returns.</summary>
    public bool Failback { get; set; }
}

/// <summary>Resources that belong on one node, or on different ones.</summary>
public sealed record Affinity
{
    /// <summary>What it asks for.</summary>
    public required AffinityKind Kind { get; set; }

    /// <summary>Whether it is kept at the price of a resource that does not run; a soft one only makes a node better or worse.</summary>
    public bool Strict { get; set; } = true;

    /// <summary>The resources, two at least.</summary>
    public required IReadOnlyList<string> Resources { get; set; }
}

/// <summary>Whether a node is in maintenance.</summary>
/// <param name="Enabled">True to move its guests away and place nothing there; false to end it.</param>
public sealed record Maintenance(bool Enabled);

/// <summary>A node is about to go away on purpose.</summary>
/// <param name="Kind">How it goes.</param>
public sealed record Leave(LeaveKind Kind);

/// <summary>What becomes of the guests of nodes that go away on purpose.</summary>
/// <param name="Policy">The policy.</param>
public sealed record Shutdown(ShutdownPolicy Policy);

/// <summary>Whether HA acts. A disarmed cluster fences, starts, stops and moves nothing.</summary>
/// <param name="Armed">True to act.</param>
/// <param name="Why">Why not, for the others.</param>
public sealed record Arming(bool Armed, string Why = "no reason given");

/// <summary>The power of a node.</summary>
/// <param name="On">True to switch it on. One that is switched off is given up first: what it runs is recovered elsewhere.</param>
/// <param name="Why">Why, for the others.</param>
public sealed record Power(bool On, string Why = "an operator asked for it");

/// <summary>Somebody's word that a lost node has no power. If it has, its guests run twice and their disks are destroyed.</summary>
public sealed record OffWord
{
    /// <summary>The boot that status shows as lost: the word counts for no later one.</summary>
    public required string Boot { get; set; }

    /// <summary>Must be true: you have looked at the machine itself.</summary>
    public required bool IKnowItIsOff { get; set; }

    /// <summary>The word counts although a fence device reads the node as on, or a host answers at its address: you know that no guest runs there.</summary>
    public bool Force { get; set; }
}

/// <summary>Which fence devices are to read the power of their nodes.</summary>
/// <param name="Node">Only those of this node.</param>
/// <param name="Device">Only this device.</param>
public sealed record FenceTestOrder(string? Node = null, string? Device = null);

/// <summary>
/// DANGEROUS: go on with fewer votes where no majority is left. A voter that was left out and runs after all could run guests twice.
/// </summary>
public sealed record ExpectedVotes
{
    /// <summary>How many votes are expected from then on: all but those left out.</summary>
    public required int Votes { get; set; }

    /// <summary>The voters that are left out.</summary>
    public required IReadOnlyList<string> Dead { get; set; }

    /// <summary>Whether you have seen that all of them are off and stay off; else a fence device must prove it.</summary>
    public bool IKnowTheyAreOff { get; set; }

    /// <summary>Whether to go on though a fence device reads one of them as on, or a host answers at its address: only if you have seen that they are off.</summary>
    public bool Force { get; set; }

    /// <summary>Whether the cluster begins disarmed: the voters that are left may not know that a guest was removed or stopped.</summary>
    public bool Disarm { get; set; }
}
