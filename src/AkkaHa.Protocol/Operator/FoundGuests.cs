using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks a node for the guests that run on any node and that HA does not care for.</summary>
public sealed record FoundGuestsRequest : IOperatorQuery<FoundGuestsReport>
{
    /// <summary>The one request.</summary>
    public static FoundGuestsRequest Instance { get; } = new();

    /// <summary>How long a node's drivers may take to describe or check guests.</summary>
    public static TimeSpan DriverTimeout { get; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a client waits for an answer that depends on them.</summary>
    public static TimeSpan ClientTimeout { get; } = 3 * DriverTimeout;

    TimeSpan IOperatorRequest.Timeout => ClientTimeout;
}

/// <summary>The guests that HA does not care for.</summary>
/// <param name="Nodes">What each node has found.</param>
/// <param name="Silent">The nodes that did not answer.</param>
public sealed record FoundGuestsReport(ImmutableList<OwnGuests> Nodes, ImmutableList<NodeName> Silent);

/// <summary>Asks one node for its own.</summary>
public sealed record OwnGuestsRequest
{
    /// <summary>The one request.</summary>
    public static OwnGuestsRequest Instance { get; } = new();
}

/// <summary>The guests that run on one node and that HA does not care for.</summary>
/// <param name="Node">The node.</param>
/// <param name="Guests">The guests.</param>
public sealed record OwnGuests(NodeName Node, ImmutableList<FoundGuest> Guests)
{
    /// <summary>Whether the node's version understands a <see cref="DriverDefinition"/>.</summary>
    public bool KnowsDrivers { get; init; }
}

/// <summary>Asks a node for a step in which its hypervisor hands a guest over to HA.</summary>
/// <param name="Guest">The guest's UUID.</param>
/// <param name="Step">The step.</param>
public sealed record HandOverRequest(Guid Guest, HandOverStep Step);

/// <summary>How it ended.</summary>
/// <param name="Guest">The guest's UUID.</param>
/// <param name="Step">The step.</param>
/// <param name="Outcome">How it ended.</param>
public sealed record HandOverReply(Guid Guest, HandOverStep Step, HandOverOutcome Outcome);
