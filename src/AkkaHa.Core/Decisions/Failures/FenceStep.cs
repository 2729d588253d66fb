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

    /// <summary>Report progress to operators.</summary>
    public sealed record Report(string Text) : FenceStep;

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

/// <summary>
/// A device's reading after a power-off or a status query. <c>IsOff</c> is set only if it proves the node off.
/// </summary>
internal sealed record FenceReading(bool IsOff, bool IsOn, string Detail)
{
    /// <summary>
    /// The reading after a power-off. "On" counts only if the device reads the host's own power: an outlet may feed one
    /// of two power supplies.
    /// </summary>
    public static FenceReading OfSwitch(bool isDone, bool isProof, bool isOn, bool readsMachine, string detail) =>
        new(isProof, isOn && readsMachine,
            isDone && !isProof ? $"{detail} (this device does not prove a node off)" : detail);
}

/// <summary>A power reading and its source.</summary>
/// <param name="Node">The node that was read.</param>
/// <param name="Level">The device's fence level for that node; -1 for a probe of the host.</param>
/// <param name="Means">The kind of switch that the device uses.</param>
/// <param name="ReadsMachine">Whether it reads the host's own power.</param>
/// <param name="Reading">The reading.</param>
internal sealed record NodePowerReading(NodeName Node, int Level, string Means, bool ReadsMachine, FenceReading Reading)
{
    /// <summary>
    /// Whether the host itself reads on. This outranks an outlet, which may feed one of two power supplies.
    /// </summary>
    public bool IsMachineOn => ReadsMachine && Reading.IsOn;
}
