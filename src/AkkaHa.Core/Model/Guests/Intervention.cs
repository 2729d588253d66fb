namespace AkkaHa.Core.Model.Guests;

internal enum InterventionKind { Failover, Fence, Restart, Move }

/// <summary>Something that the cluster has completed, for a platform's own history.</summary>
/// <param name="Kind">What it was.</param>
/// <param name="Guest">The guest; null for a fence.</param>
/// <param name="Node">Where the guest runs now, or the fenced node.</param>
/// <param name="Text">What happened, and why.</param>
internal sealed record Intervention(InterventionKind Kind, ResourceId? Guest, NodeName Node, string Text);
