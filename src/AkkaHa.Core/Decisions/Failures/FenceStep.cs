using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What a <see cref="FencePursuit"/> does next.</summary>
internal abstract record FenceStep
{
    private FenceStep()
    {
    }

    /// <summary>Switch the node off with all devices of a level.</summary>
    public sealed record Switch(int Level) : FenceStep;

    /// <summary>Read a level and, in the same round, the devices of other nodes.</summary>
    public sealed record Read(int Level, ImmutableSortedSet<NodeName> Others) : FenceStep
    {
        /// <summary>Other levels of the node that are read as well: their devices could not switch it off, or were not tried. If its controller reads on, the node is not off.</summary>
        public ImmutableSortedSet<int> Against { get; init; } = [];
    }

    /// <summary>Ask these nodes whether they are there, and tell when they have had their time to answer.</summary>
    public sealed record Call(ImmutableSortedSet<NodeName> Nodes, int Round) : FenceStep;

    /// <summary>Ask the devices of a level whose power they switch.</summary>
    public sealed record Identify(int Level) : FenceStep;

    /// <summary>Give the order to switch a level off once more to the member that has its devices, with the permit that it asks for.</summary>
    public sealed record Permit(int Level, long Number) : FenceStep;

    /// <summary>The node is off.</summary>
    /// <param name="By">The devices that prove it.</param>
    public sealed record Prove(string By) : FenceStep;

    /// <summary>Have the log remember that a device is not believed any more.</summary>
    public sealed record Distrust(JudgeDevice Finding) : FenceStep;

    /// <summary>Tell people how the pursuit stands.</summary>
    public sealed record Tell(string Text) : FenceStep;

    /// <summary>Record that a level failed, or with it the last of them.</summary>
    public sealed record Record(string Text, bool IsExhausted) : FenceStep;
}

/// <summary>What is known when something happens in a pursuit.</summary>
/// <param name="Now">The monotonic time.</param>
/// <param name="Fence">The attempt as the committed state has it now, with how the other nodes stand.</param>
/// <param name="Refusals">For each level why its devices must not be used for the node; null where they may.</param>
/// <param name="Apart">For each level the offline nodes that its devices are known not to look at.</param>
internal sealed record FenceSight(
    TimeSpan Now, FenceTask Fence, ImmutableList<string?> Refusals, ImmutableList<ImmutableSortedSet<NodeName>> Apart)
{
    /// <summary>Whether the node itself answers on the network.</summary>
    public bool IsTargetHeard { get; init; }
}

/// <summary>A level of this node's devices as another member reaches them.</summary>
/// <param name="By">The member.</param>
/// <param name="Devices">Their names.</param>
internal sealed record RelayedLevel(NodeName By, ImmutableList<string> Devices);

/// <summary>What a device said when it switched a node off, or when it was read.</summary>
/// <param name="IsOff">Whether that proves the node off: switched and read back, or read, by a device that proves.</param>
/// <param name="IsOn">Whether it reads on.</param>
/// <param name="Detail">The same for people.</param>
internal sealed record DeviceWord(bool IsOff, bool IsOn, string Detail)
{
    /// <summary>The word of a device that was to switch a node off. Only one that can prove a node off reads it off.</summary>
    /// <param name="isDone">Whether it has done so.</param>
    /// <param name="isProof">Whether that proves the node off.</param>
    /// <param name="isOn">Whether it reads power after that.</param>
    /// <param name="readsMachine">Whether that is the power of the machine itself: a plug may be of one of two power supplies.</param>
    /// <param name="detail">What happened.</param>
    public static DeviceWord OfSwitch(bool isDone, bool isProof, bool isOn, bool readsMachine, string detail) =>
        new(isProof, isOn && readsMachine, isDone && !isProof ? $"{detail} (this device does not prove a node off)" : detail);
}

/// <summary>What a device said when the power of a node was read.</summary>
/// <param name="Node">The node.</param>
/// <param name="Level">The fence level of that node that the device belongs to; -1 for the word of the host itself.</param>
/// <param name="Means">By what the device switches.</param>
/// <param name="ReadsMachine">Whether it reads the power of the machine itself.</param>
/// <param name="Word">What it said.</param>
internal sealed record PowerWord(NodeName Node, int Level, string Means, bool ReadsMachine, DeviceWord Word)
{
    /// <summary>Whether the machine has power. A plug may be of one of two power supplies: what the machine's own controller says counts more.</summary>
    public bool IsMachineOn => ReadsMachine && Word.IsOn;
}
