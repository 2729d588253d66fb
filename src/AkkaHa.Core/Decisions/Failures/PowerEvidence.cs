using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Decisions.Failures;

/// <summary>What one round of readings shows about a node's power.</summary>
internal enum PowerVerdict
{
    /// <summary>All devices read off, and nothing contradicts them.</summary>
    Off,

    /// <summary>All devices read off, including the host's own BMC, but something refuses connections.</summary>
    Disputed,

    /// <summary>All devices read off, but the host responds.</summary>
    Contradicted,

    /// <summary>The host or its BMC shows power.</summary>
    On,

    /// <summary>A device failed, or an outlet reads on, which says nothing about its host.</summary>
    Inconclusive,
}

/// <summary>
/// The rule for what readings prove: a node is off only if every device of a level reads off, while neither its host
/// nor a BMC shows power. A failed reading never counts as off.
/// </summary>
/// <param name="Node">The node that was read.</param>
/// <param name="Readings">The readings of a level, and any others that show power.</param>
internal sealed record PowerEvidence(NodeName Node, ImmutableList<FenceReading> Readings)
{
    public PowerVerdict Verdict => Objections.Distinct().ToList() switch
    {
        [] => PowerVerdict.Off,
        [var only] when only == HostAnswers.DisputedReset(Node) => PowerVerdict.Disputed,
        [var only] when only == HostAnswers.Reading(Node, answers: true) => PowerVerdict.Contradicted,
        _ => IsMachineOn ? PowerVerdict.On : PowerVerdict.Inconclusive,
    };

    /// <summary>The readings that are not "off".</summary>
    public IEnumerable<FenceReading> Objections => Readings.Where(reading => !reading.IsOff);

    public string? SignOfPower => Readings.Find(reading => reading.IsOn)?.Detail;

    private bool IsMachineOn { get; init; }

    /// <summary>The evidence of one level. Other levels and the host can only refute it, by showing power.</summary>
    public static PowerEvidence Of(NodeName node, int level, IEnumerable<NodePowerReading> round, FenceReading? host)
    {
        var own = round.Where(r => r.Node == node && (r.Level == level || r.IsMachineOn)).ToList();
        var readings = own.Select(r => r.Reading).ToImmutableList();
        return new PowerEvidence(node, host is { IsOn: true } ? readings.Add(host) : readings)
        {
            IsMachineOn = own.Exists(r => r.IsMachineOn)
                || (host is { IsOn: true } && host != HostAnswers.DisputedReset(node)),
        };
    }

    /// <summary>
    /// The other nodes whose own level read off in the same round. Its devices must be of the same kinds as this
    /// node's, so that the readings are of two hosts: a BMC and an outlet may belong to the same one.
    /// </summary>
    public ImmutableSortedSet<NodeName> OthersOff(int level, IEnumerable<NodePowerReading> round)
    {
        var byNode = round.Where(r => r.Level == level).ToLookup(r => r.Node);
        IEnumerable<string> Kinds(NodeName node) => byNode[node].Select(r => r.Means).Order(StringComparer.Ordinal);
        return [.. from other in byNode
                   where other.Key != Node && other.All(r => r.Reading.IsOff)
                   where Kinds(other.Key).SequenceEqual(Kinds(Node))
                   select other.Key];
    }

    /// <summary>Whether the check of an operator's claim is over: it is refuted, or all readings are in.</summary>
    public bool SettlesClaim(int expected) => SignOfPower is not null || Readings.Count == expected;

    /// <summary>The evidence about an excluded voter. A distrusted device's "on" still counts.</summary>
    /// <param name="distrust">Why some device's "off" is not trusted, if so.</param>
    public LevelReading ToLevelReading(string? distrust) =>
        Objections.Select(r => r.Detail).Append(distrust).OfType<string>().ToList() is { Count: > 0 } reasons
            ? new LevelReading(SignOfPower, string.Join("; ", reasons))
            : new LevelReading(On: null, Uncertainty: null);
}

/// <summary>
/// A device's reading after a power-off or a status query. <c>IsOff</c> is set only if it proves the node off.
/// </summary>
internal sealed record FenceReading(bool IsOff, bool IsOn, string Detail)
{
    public static FenceReading Unknown(string detail) => new(IsOff: false, IsOn: false, detail);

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
/// <param name="Level">The device's fence level for that node.</param>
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
