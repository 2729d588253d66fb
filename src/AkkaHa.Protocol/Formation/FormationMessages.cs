using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Formation;

/// <summary>
/// Asks whether a node belongs to a cluster; answered with a <see cref="Core.Membership.FormationAnswer"/>.
/// </summary>
/// <param name="Node">The sender.</param>
/// <param name="Incarnation">The uid of the sender's actor system.</param>
internal sealed record FormationQuestion(NodeName Node, long Incarnation)
{
    /// <summary>The newest voter set that the sender knows; null before genesis.</summary>
    public Electorate? Electorate { get; init; }

    /// <summary>The newest voter set that it knows is committed; null before genesis.</summary>
    public Configuration? Committed { get; init; }
}

/// <summary>Asks a voter for its exclusive promise.</summary>
/// <param name="Node">The sender.</param>
/// <param name="Incarnation">The uid of the sender's actor system.</param>
/// <param name="Round">Identifies the request.</param>
/// <param name="Version">The configuration under which the sender counts promises.</param>
internal sealed record PromiseRequest(NodeName Node, long Incarnation, long Round, ConfigurationVersion Version);

/// <summary>A voter's answer to a <see cref="PromiseRequest"/>.</summary>
internal sealed record PromiseAnswer(NodeName Node, long Round, bool Granted);
