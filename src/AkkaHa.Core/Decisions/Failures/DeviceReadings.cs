using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What a test has read of a fence device.</summary>
/// <param name="Use">The device, and the node that it is to switch.</param>
/// <param name="ProvesOff">Whether it can prove a node off.</param>
/// <param name="IsOff">Whether it reads off.</param>
internal readonly record struct DeviceReading(DeviceUse Use, bool ProvesOff, bool IsOff)
{
    /// <summary>Whether it reads on.</summary>
    public bool IsOn { get; init; }

    /// <summary>Whether the device would work in a fence. One that cannot prove a node off (a mailbox, a person) need not be able to read its power.</summary>
    /// <param name="wrong">What speaks against it.</param>
    public bool Works(IReadOnlyCollection<string> wrong) => wrong.Count == 0 && (IsOff || IsOn || !ProvesOff);

    /// <summary>Whether it reads a node off that answers: it looks at another machine.</summary>
    public bool IsContradicted(ImmutableSortedSet<NodeName> alive) => IsOff && ProvesOff && alive.Contains(Use.Node);

    /// <summary>Why the device is not used, as a sentence; null where nothing speaks against it.</summary>
    /// <param name="kind">Its type.</param>
    /// <param name="alive">The nodes that answered after the reading.</param>
    /// <param name="doubted">The devices that are not believed.</param>
    /// <param name="isMended">Whether a person has had it tested: who has mended one says so by this.</param>
    public string? Objection(string kind, ImmutableSortedSet<NodeName> alive, ImmutableSortedSet<(NodeName Node, string Device)> doubted, bool isMended) =>
        IsContradicted(alive)
            ? $"{Use.Node} responds, but {kind} device '{Use.Device}' reports it as off: "
                + "the device controls another machine and cannot prove this node off."
        : !isMended && doubted.Contains((Use.Node, Use.Device)) ? DeviceDoubts.Refusal(Use.Node, Use.Device) + "."
        : null;

    /// <summary>Whether it reads a node on that answers.</summary>
    public bool IsConfirmed(ImmutableSortedSet<NodeName> alive) => IsOn && alive.Contains(Use.Node);
}

/// <summary>
/// The fence devices that the last tests contradicted. A controller that restarts reads off for a moment, so only one that says so twice in a row is not believed
/// any more.
/// </summary>
/// <param name="Contradicted">Those that have done so once, or go on with it.</param>
internal sealed record DeviceReadings(ImmutableSortedSet<DeviceUse> Contradicted)
{
    /// <summary>
    /// Whether a test tells how a node reads that is away: it has been for so long that it has no power left from an orderly end, and all devices that prove it off were
    /// read. A silent device counts as one without mains, but not where the host may be on: it may only hang, or be that of another machine.
    /// </summary>
    /// <param name="away">How long the node has been away.</param>
    /// <param name="mayBeOn">Whether its host answers, or is one of <see cref="MayBeOn"/>.</param>
    /// <param name="proving">Those devices.</param>
    /// <param name="read">The devices that were read.</param>
    public static bool Cover(TimeSpan away, bool mayBeOn, IEnumerable<DeviceUse> proving, IReadOnlyCollection<DeviceReading> read) =>
        away >= TestedDevices.AgainSoon && proving.All(use => read.Any(r => r.Use == use && (r.IsOff || !mayBeOn)));

    /// <summary>The nodes of the log that were neither proven to have no power nor shut down in order.</summary>
    public static ImmutableSortedSet<NodeName> MayBeOn(ClusterState state) =>
        [.. from node in state.Nodes.Values where node.Condition != NodeCondition.Offline || node.HostMayBeOn select node.Name];

    /// <summary>Some devices were tested.</summary>
    /// <param name="readings">What they read.</param>
    /// <param name="alive">The nodes that answered after that.</param>
    /// <returns>What is known now, and which devices are found to be wrong.</returns>
    public (DeviceReadings Next, ImmutableList<JudgeDevice> Wrong) Hear(IReadOnlyCollection<DeviceReading> readings, ImmutableSortedSet<NodeName> alive)
    {
        var contradicted = readings.Where(r => r.IsContradicted(alive)).Select(r => r.Use).ToImmutableSortedSet();
        return (
            new DeviceReadings(Contradicted.Except(readings.Select(r => r.Use)).Union(contradicted)),
            [
                .. contradicted.Intersect(Contradicted).Select(use => new JudgeDevice(
                    use.Node,
                    use.Device,
                    IsBelieved: false,
                    $"it reports {use.Node} as off, but {use.Node} responds"))]);
    }
}
