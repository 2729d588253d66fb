using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>The steps that rolling maintenance takes on each node.</summary>
internal enum RollingPhase
{
    /// <summary>Checks that the cluster can spare the node.</summary>
    Checking,

    /// <summary>The node is in maintenance, and its guests move away.</summary>
    Draining,

    /// <summary>The maintenance command runs.</summary>
    Executing,

    /// <summary>Waits for a new boot.</summary>
    Rebooting,

    /// <summary>Waits until the node is healthy.</summary>
    Verifying,

    /// <summary>Its guests move back.</summary>
    Returning,
}

/// <summary>The committed progress of rolling maintenance, from which any CRM can continue.</summary>
/// <param name="Index">The log index of its start.</param>
/// <param name="Request">What the operator asked for.</param>
internal sealed record RollingRun(long Index, BeginRolling Request)
{
    /// <summary>How many nodes are done.</summary>
    public int Done { get; init; }

    /// <summary>The step on the current node.</summary>
    public RollingPhase Phase { get; init; }

    /// <summary>The log index at which that step began.</summary>
    public long Step { get; init; }

    /// <summary>
    /// The node's boot when that step began; null while checking, and once a stopped run is dismissed.
    /// </summary>
    public Boot? Boot { get; init; }

    /// <summary>The guests that are due to return to the node.</summary>
    public ImmutableList<ResourceId> Guests { get; init; } = [];

    /// <summary>Why it stopped early; null if it did not.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether it has neither finished nor stopped.</summary>
    public bool IsActive => Problem is null && Done < Request.Nodes.Count;

    /// <summary>The current node, or the last one.</summary>
    public NodeName Node => Request.Nodes[Math.Min(Done, Request.Nodes.Count - 1)];

    /// <summary>Whether the current step keeps the node in maintenance.</summary>
    public bool HoldsNode => Phase is not (RollingPhase.Checking or RollingPhase.Returning);

    internal bool HasLeftNodeBehind => Problem is not null && HoldsNode && Boot is not null;
}
