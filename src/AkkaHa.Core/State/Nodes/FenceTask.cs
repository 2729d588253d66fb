using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Nodes;

/// <summary>A node to be fenced.</summary>
/// <param name="Attempt">The committed attempt.</param>
/// <param name="DenialIndex">The denial that a proof must name.</param>
internal sealed record FenceTask(FenceAttempt Attempt, long DenialIndex)
{
    /// <summary>
    /// The nodes that were online when the attempt began, or joined since. If one stops responding, a device may have
    /// powered off the wrong host.
    /// </summary>
    public ImmutableSortedSet<NodeName> Observers { get; init; } = [];

    /// <summary>The other lost nodes without a proof. A device may have powered off one of them instead.</summary>
    public ImmutableSortedSet<NodeName> Lost { get; init; } = [];

    /// <summary>The offline nodes. A device that reads off may be reading one of them.</summary>
    public ImmutableSortedSet<NodeName> Offline { get; init; } = [];

    /// <summary>
    /// Whether devices may already have been switched, for example by an earlier CRM. It is then unknown which nodes
    /// responded before.
    /// </summary>
    public bool IsResumed { get; init; }

    /// <summary>Whether its watchdog proves it off anyway, so that failed devices need no operator.</summary>
    public bool EndsByTime { get; init; }
}
