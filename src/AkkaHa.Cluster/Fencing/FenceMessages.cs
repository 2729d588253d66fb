using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Fencing;

/// <summary>The fence attempts that are open now: what is not among them any more is given up.</summary>
/// <param name="Open">The committed, open attempts.</param>
/// <param name="Epoch">The epoch of the CRM that asks.</param>
/// <param name="Until">Until when, on the monotonic clock, that CRM has authority: a device is not asked later.</param>
internal sealed record PursueFences(ImmutableList<FenceTask> Open, Epoch Epoch, TimeSpan Until)
{
    /// <summary>The first entry of this epoch: attempts before it were begun in an earlier one.</summary>
    public long LeadsSince { get; init; } = -1;

    /// <summary>The open orders to switch the power of nodes that run nothing.</summary>
    public ImmutableList<PowerTask> Power { get; init; } = [];

    /// <summary>The devices that are not believed, each for the node that it is to switch.</summary>
    public ImmutableSortedSet<(NodeName Node, string Device)> Doubted { get; init; } = [];
}

/// <summary>An order to switch a node's power was carried out, or given up; the CRM commits that.</summary>
/// <param name="Result">How it ended.</param>
public sealed record PowerEnded(PowerResult Result);

/// <summary>A fence attempt reached a proof; the CRM commits it.</summary>
/// <param name="Proof">The proof.</param>
internal sealed record FenceProven(Proof Proof);

/// <summary>How a fence attempt stands, for people.</summary>
/// <param name="Node">The node.</param>
/// <param name="Text">What is tried, or why it failed and when it is tried again.</param>
internal sealed record FenceProgress(NodeName Node, string Text);

/// <summary>
/// The CRM has authority now: a fence actor that is due may begin its next level. Without it no device is asked, so a CRM that lost its
/// majority fences nothing more (S2).
/// </summary>
/// <param name="Until">Until when it holds, on the monotonic clock.</param>
internal sealed record Proceed(TimeSpan Until)
{
    /// <summary>The attempt as the committed state has it now, with how the other nodes stand; null for an order to switch power.</summary>
    public FenceTask? Fence { get; init; }

    /// <inheritdoc cref="PursueFences.Doubted" />
    public ImmutableSortedSet<(NodeName Node, string Device)> Doubted { get; init; } = [];
}
