using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A node to be fenced.</summary>
/// <param name="Attempt">The committed attempt.</param>
/// <param name="DenialIndex">The denial that a proof must name.</param>
internal sealed record FenceTask(FenceAttempt Attempt, long DenialIndex)
{
    /// <summary>The nodes that were online when the attempt began, or came since. One that falls silent meanwhile may be what a device has switched off.</summary>
    public ImmutableSortedSet<NodeName> Witnesses { get; init; } = [];

    /// <summary>The other nodes that are lost and not proven off: what a device has switched off may be one of them, too.</summary>
    public ImmutableSortedSet<NodeName> Lost { get; init; } = [];

    /// <summary>The nodes that are offline: what a device reads as off may be one of them.</summary>
    public ImmutableSortedSet<NodeName> Offline { get; init; } = [];

    /// <summary>Whether devices may have been switched for it before, as by an earlier CRM. Who answered before that is not known any more.</summary>
    public bool IsResumed { get; init; }
}
