using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What a <see cref="FenceOperation"/> does next.</summary>
internal abstract record FenceStep
{
    private FenceStep()
    {
    }

    /// <summary>Power the node off with all devices of a level.</summary>
    public sealed record Switch(int Level) : FenceStep;

    /// <summary>Read a level and, in the same round, the devices of other nodes.</summary>
    public sealed record Read(int Level, ImmutableSortedSet<NodeName> Others) : FenceStep
    {
        /// <summary>
        /// Other levels to read as a cross-check: they failed to power the node off, or were not tried. If its BMC
        /// reads on, the node is not off.
        /// </summary>
        public ImmutableSortedSet<int> Against { get; init; } = [];
    }

    /// <summary>Send these nodes a liveness poll, and report when it times out.</summary>
    public sealed record Poll(ImmutableSortedSet<NodeName> Nodes, int Round) : FenceStep;

    /// <summary>Ask the devices of a level which host they control.</summary>
    public sealed record Identify(int Level) : FenceStep;

    /// <summary>Repeat the power-off order to the relaying member, with the permit that it issued.</summary>
    public sealed record Permit(int Level, long Number) : FenceStep;

    /// <summary>The named devices prove that the node is off.</summary>
    public sealed record Prove(string By) : FenceStep;

    /// <summary>Log that a device is no longer trusted.</summary>
    public sealed record Distrust(JudgeDevice Finding) : FenceStep;

    public sealed record Report(string Text, bool NeedsOperator = false) : FenceStep;

    /// <summary>Record that a level has failed, or that all have.</summary>
    public sealed record Record(string Text, bool IsExhausted) : FenceStep;
}

/// <summary>What a fence operation knows when it handles an event.</summary>
/// <param name="Now">The monotonic time.</param>
/// <param name="Fence">The committed attempt, with the other nodes' conditions.</param>
/// <param name="Refusals">For each level, why it must not be used; null if it may.</param>
/// <param name="Apart">For each level, the offline nodes that it is known not to control.</param>
internal sealed record FenceView(
    TimeSpan Now, FenceTask Fence, ImmutableList<string?> Refusals, ImmutableList<ImmutableSortedSet<NodeName>> Apart)
{
    /// <summary>Whether the target responds on the network.</summary>
    public bool IsTargetReachable { get; init; }
}

/// <summary>A fence level that another member operates for this node.</summary>
internal sealed record RelayedLevel(NodeName By, ImmutableList<string> Devices);
