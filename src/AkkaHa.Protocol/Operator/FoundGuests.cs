using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks a node for the unmanaged guests on all nodes.</summary>
internal sealed record FoundGuestsRequest : IOperatorQuery<FoundGuestsReport>
{
    /// <summary>The shared instance.</summary>
    public static FoundGuestsRequest Instance { get; } = new();

    /// <summary>How long a node's drivers may take to describe or check guests.</summary>
    public static TimeSpan DriverTimeout { get; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a client waits for an answer that depends on them.</summary>
    public static TimeSpan ClientTimeout { get; } = 3 * DriverTimeout;

    TimeSpan IOperatorRequest.Timeout => ClientTimeout;
}

/// <summary>The unmanaged guests on all nodes.</summary>
/// <param name="Nodes">What each node has found.</param>
/// <param name="Silent">The nodes that did not answer.</param>
internal sealed record FoundGuestsReport(ImmutableList<OwnGuests> Nodes, ImmutableList<NodeName> Silent)
{
    internal GuestSelection Selection(IEnumerable<ResourceRecord> resources) =>
        new(Nodes.SelectMany(node => node.Guests, (node, guest) => new FoundCopy(node.Node, guest)), Silent, resources);
}

/// <summary>Asks one node for its own unmanaged guests.</summary>
internal sealed record OwnGuestsRequest
{
    /// <summary>The shared instance.</summary>
    public static OwnGuestsRequest Instance { get; } = new();
}

/// <summary>The unmanaged guests on one node.</summary>
internal sealed record OwnGuests(NodeName Node, ImmutableList<FoundGuest> Guests);

/// <summary>Asks a node to run one step of handing the guest with this UUID from its hypervisor to HA.</summary>
internal sealed record HandOverRequest(Guid Guest, HandOverStep Step);

/// <summary>The outcome of a <see cref="HandOverRequest"/>.</summary>
internal sealed record HandOverReply(Guid Guest, HandOverStep Step, HandOverOutcome Outcome);
