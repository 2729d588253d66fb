using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Lists all open fence attempts. Any attempt that is no longer listed is aborted.</summary>
/// <param name="Open">The committed, open attempts.</param>
/// <param name="Epoch">The epoch of the requesting CRM.</param>
/// <param name="Until">When that CRM's authority expires, on the monotonic clock. No device is used after it.</param>
internal sealed record OpenFences(ImmutableList<FenceTask> Open, Epoch Epoch, TimeSpan Until)
{
    /// <summary>The first entry of this epoch. Attempts with a lower index began in an earlier epoch.</summary>
    public long LeadsSince { get; init; } = -1;

    /// <summary>The open power requests for idle nodes.</summary>
    public ImmutableList<PowerTask> Power { get; init; } = [];

    /// <summary>The distrusted devices, each with the node for which it is distrusted.</summary>
    public ImmutableSortedSet<(NodeName Node, string Device)> Distrusted { get; init; } = [];
}

/// <summary>A power request was completed or abandoned. The CRM commits the result.</summary>
/// <param name="Result">The outcome.</param>
internal sealed record PowerEnded(PowerResult Result)
{
    internal bool HasFailed { get; init; }
}

/// <summary>A fence attempt produced a proof, which the CRM commits.</summary>
/// <param name="Proof">The proof.</param>
/// <param name="ReadAt">When its last power reading was requested, on CLOCK_BOOTTIME; null without one.</param>
internal sealed record FenceProven(Proof Proof, TimeSpan? ReadAt = null);

/// <summary>A fence attempt's status text: what is being tried, or why it failed and when it is retried.</summary>
internal sealed record FenceProgress(NodeName Node, string Text, bool NeedsOperator = false);

/// <summary>
/// The CRM has authority, so a fence actor may start its next level. No device is used without this message, so a CRM
/// that has lost its majority stops fencing (S2 in docs/safety.md).
/// </summary>
/// <param name="Until">When the authority expires, on the monotonic clock.</param>
internal sealed record Proceed(TimeSpan Until)
{
    /// <summary>The attempt and the other nodes' states, as currently committed; null for a power request.</summary>
    public FenceTask? Fence { get; init; }

    /// <inheritdoc cref="OpenFences.Distrusted" />
    public ImmutableSortedSet<(NodeName Node, string Device)> Distrusted { get; init; } = [];
}
