using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Operator;

/// <summary>Asks whether guests could start. A gateway answers for all nodes, an LRM for its own.</summary>
/// <param name="Guests">The guests, with distinct ids. They need not be resources yet.</param>
internal sealed record ReadinessRequest(ImmutableList<ResourceDefinition> Guests) : IOperatorRequest<ReadinessReport>
{
    TimeSpan IOperatorRequest.Timeout => FoundGuestsRequest.ClientTimeout;
}

/// <summary>One node's answer.</summary>
/// <param name="Node">The node.</param>
/// <param name="CannotRun">The guests that it could not start, each with the reason.</param>
internal sealed record NodeReadiness(NodeName Node, ImmutableSortedDictionary<ResourceId, string> CannotRun);

/// <summary>The answers of all nodes.</summary>
/// <param name="Nodes">The answers.</param>
/// <param name="Silent">The nodes that did not answer.</param>
internal sealed record ReadinessReport(ImmutableList<NodeReadiness> Nodes, ImmutableList<NodeName> Silent);
