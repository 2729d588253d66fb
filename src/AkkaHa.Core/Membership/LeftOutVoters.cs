using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>The combined reading of one level of a node's fence devices.</summary>
/// <param name="On">The reading of a device that reports power; null if none does.</param>
/// <param name="Uncertainty">Why the level does not prove the node off; null if it does.</param>
internal sealed record LevelReading(string? On, string? Uncertainty);

/// <summary>
/// The power readings of the voters that an operator excludes permanently. One level that reads off proves a voter off.
/// If any device reads power, guests may be running, regardless of all other evidence.
/// </summary>
internal sealed record LeftOutVoters
{
    private sealed record Evidence(int Silent, string? Uncertainty, string? On);

    private ImmutableSortedDictionary<NodeName, Evidence> Voters { get; init; } =
        ImmutableSortedDictionary<NodeName, Evidence>.Empty;

    /// <summary>
    /// The excluded nodes that are not voters and that the log has never admitted. One may have joined and become a
    /// voter while this node was away. Guests wait for it only if its host responds; otherwise it must be off, like an
    /// excluded voter.
    /// </summary>
    public ImmutableSortedSet<NodeName> Unknown { get; init; } = [];

    // The unknown nodes whose hosts respond.
    private ImmutableSortedSet<NodeName> Awaited { get; init; } = [];

    /// <summary>The nodes with outstanding readings.</summary>
    public IEnumerable<NodeName> Silent => Voters.Where(v => v.Value.Silent > 0).Select(v => v.Key);

    /// <summary>Whether the fence devices are read at all. An operator's forced confirmation overrides them.</summary>
    public static bool AreRead(bool isConfirmed, bool isForced) => !isConfirmed || !isForced;

    /// <summary>
    /// How long to wait for the fence devices; null to wait for all. A device that does not respond in time counts as
    /// broken, which is the case that an operator's confirmation is for.
    /// </summary>
    public static TimeSpan? Timeout(bool isConfirmed) => isConfirmed ? TimeSpan.FromSeconds(3) : null;

    /// <summary>The initial state, given each node's number of fence levels that can prove it off.</summary>
    public static LeftOutVoters Of(IReadOnlyDictionary<NodeName, int> levels) =>
        new()
        {
            Voters = levels.ToImmutableSortedDictionary(
                l => l.Key, l => new Evidence(l.Value, "it has no fence device that can prove it off", null)),
        };

    public LeftOutVoters WithReading(NodeName node, LevelReading reading)
    {
        var voter = Voters[node];
        var next = new Evidence(voter.Silent - 1, voter.Uncertainty is null ? null : reading.Uncertainty, reading.On ?? voter.On);
        return this with { Voters = Voters.SetItem(node, next) };
    }

    /// <summary>Also expects a probe of each host, which can show that it is on, but never that it is off.</summary>
    public LeftOutVoters AskHosts() => this with
    {
        Voters = Voters.ToImmutableSortedDictionary(v => v.Key, v => v.Value with { Silent = v.Value.Silent + 1 }),
    };

    /// <summary>
    /// Records a host probe. <paramref name="on"/> is the evidence that it is on; null if it timed out.
    /// </summary>
    public LeftOutVoters WithHostProbe(NodeName node, string? on) =>
        WithReading(node, new LevelReading(on, Voters[node].Uncertainty)) with
        {
            Awaited = on is not null && Unknown.Contains(node) ? Awaited.Add(node) : Awaited,
        };

    /// <summary>Why the cluster must not continue without these nodes; null if it may.</summary>
    /// <param name="isConfirmed">
    /// Whether the operator has confirmed that they are off. That replaces a missing reading, but does not override a
    /// device that reads power.
    /// </param>
    public string? Refusal(bool isConfirmed)
    {
        var judged = Voters.RemoveRange(Awaited);
        if (judged.Where(v => v.Value.On is not null).ToList() is { Count: > 0 } on)
            return $"{string.Join("; ", on.Select(v => $"{Name(v.Key)} has power ({v.Value.On})"))}. "
                + "Guests may be running there: power it off first. If you have verified that it is off, "
                + "add --i-know-it-is-off --force";
        return !isConfirmed && judged.Where(v => v.Value.Uncertainty is not null).ToList() is { Count: > 0 } unproven
            ? $"{string.Join("; ", unproven.Select(v => $"{Name(v.Key)} is not proven off ({v.Value.Uncertainty})"))}. "
                + "Only if you have verified that they are off and will stay off, add --i-know-it-is-off"
            : null;
    }

    private string Name(NodeName node) => Unknown.Contains(node)
        ? $"{node}, which is unreachable and may have joined the cluster while this node was away,"
        : node.Value;
}
