namespace AkkaHa.Core.Model.Guests;

internal enum InterventionKind { Failover, Fence, Restart, Move, Request }

/// <summary>Something that the cluster has completed or refused, for a platform's own history.</summary>
/// <param name="Kind">What it was.</param>
/// <param name="Guest">The guest; null for a fence, and for a request that names none.</param>
/// <param name="Node">Where the guest runs now, the fenced node, or the node that a request concerns.</param>
/// <param name="Text">What happened, and why.</param>
internal sealed record Intervention(InterventionKind Kind, ResourceId? Guest, NodeName Node, string Text)
{
    /// <summary>Whether something that was asked for has not come about.</summary>
    public bool IsFailure { get; init; }
}
