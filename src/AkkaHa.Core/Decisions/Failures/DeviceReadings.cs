using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>
/// A fence device's reading in a test. <c>alive</c> holds the nodes that responded after the reading.
/// </summary>
internal readonly record struct DeviceReading(DeviceUse Use, bool ProvesOff, bool IsOff)
{
    public bool IsOn { get; init; }

    /// <summary>Whether "off" means only that the node has no key on reserved LUNs.</summary>
    public bool IsReservation { get; init; }

    /// <summary>
    /// Whether the device would work in a fence. One that proves nothing (an SBD mailbox, an operator) need not be able
    /// to read the power.
    /// </summary>
    public bool Works(IReadOnlyCollection<string> wrong) => wrong.Count == 0 && (IsOff || IsOn || !ProvesOff);

    /// <summary>Whether it reports a responding node as off, and so controls another host.</summary>
    public bool IsContradicted(ImmutableSortedSet<NodeName> alive) =>
        IsOff && ProvesOff && !IsReservation && alive.Contains(Use.Node);

    /// <summary>
    /// Why the device is not used; null if it is. <paramref name="isFixed"/> means that an operator requested the
    /// test, which confirms a repair.
    /// </summary>
    public string? Objection(
        string kind, ImmutableSortedSet<NodeName> alive, ImmutableSortedSet<(NodeName Node, string Device)> distrusted,
        bool isFixed) =>
        IsContradicted(alive)
            ? $"{Use.Node} responds, but {kind} device '{Use.Device}' reports it as off: "
                + "the device controls another machine and cannot prove this node off."
        : IsOff && IsReservation && alive.Contains(Use.Node)
            ? $"{Use.Node} responds, but cannot write to the reserved LUNs. It registers its key when it is admitted "
                + "without guests."
        : !isFixed && distrusted.Contains((Use.Node, Use.Device)) ? DistrustedDevices.Refusal(Use.Node, Use.Device) + "."
        : null;

    /// <summary>Whether it reports a responding node as on.</summary>
    public bool IsConfirmed(ImmutableSortedSet<NodeName> alive) => IsOn && alive.Contains(Use.Node);
}

/// <summary>
/// The fence devices that their last test contradicted. A restarting BMC briefly reads off, so a device is distrusted
/// only after two such tests in a row.
/// </summary>
internal sealed record DeviceReadings(ImmutableSortedSet<DeviceUse> Contradicted)
{
    /// <summary>
    /// Whether a test shows how an absent node reads: it has been away long enough to finish a clean shutdown, and all
    /// its proving devices were read. A silent device is assumed to have no mains power, unless the host may be on: the
    /// device may then be hung, or foreign.
    /// </summary>
    /// <param name="away">How long the node has been away.</param>
    /// <param name="mayBeOn">Whether its host responds, or is in <see cref="MayBeOn"/>.</param>
    /// <param name="proving">Its proving devices.</param>
    /// <param name="read">The test's readings.</param>
    public static bool Cover(
        TimeSpan away, bool mayBeOn, IEnumerable<DeviceUse> proving, IReadOnlyCollection<DeviceReading> read) =>
        away >= TestedDevices.RetestInterval && proving.All(use => read.Any(r => r.Use == use && (r.IsOff || !mayBeOn)));

    /// <summary>The nodes that were neither proven off nor shut down cleanly.</summary>
    public static ImmutableSortedSet<NodeName> MayBeOn(ClusterState state) =>
        [.. from node in state.Nodes.Values where node.Condition != NodeCondition.Offline || node.HostMayBeOn select node.Name];

    /// <summary>Adds a test's readings. Also returns the commands that distrust devices.</summary>
    public (DeviceReadings Next, ImmutableList<JudgeDevice> Wrong) Add(
        IReadOnlyCollection<DeviceReading> readings, ImmutableSortedSet<NodeName> alive)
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
