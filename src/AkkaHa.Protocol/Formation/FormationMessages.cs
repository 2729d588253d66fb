using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Protocol.Formation;

/// <summary>Asks a node where it stands with regard to a cluster; answered with a <see cref="Core.Membership.FormationAnswer"/>.</summary>
/// <param name="Node">Who asks.</param>
/// <param name="Incarnation">The uid of its actor system.</param>
internal sealed record FormationQuestion(NodeName Node, long Incarnation)
{
    /// <summary>The newest voters that it knows; null before genesis.</summary>
    public Electorate? Electorate { get; init; }

    /// <summary>The newest voters that it knows as committed; null before genesis, and from released nodes.</summary>
    public Configuration? Committed { get; init; }
}

/// <summary>Asks a voter for its exclusive promise.</summary>
/// <param name="Node">Who asks.</param>
/// <param name="Incarnation">The uid of its actor system.</param>
/// <param name="Round">Names the request.</param>
/// <param name="Version">The configuration that it counts promises under.</param>
internal sealed record PromiseRequest(NodeName Node, long Incarnation, long Round, ConfigurationVersion Version);

/// <summary>A voter's answer to a <see cref="PromiseRequest"/>.</summary>
/// <param name="Node">Who answers.</param>
/// <param name="Round">The request.</param>
/// <param name="Granted">Whether the promise is given.</param>
internal sealed record PromiseAnswer(NodeName Node, long Round, bool Granted);
