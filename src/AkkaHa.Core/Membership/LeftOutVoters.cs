using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>What one level of a node's fence devices has read.</summary>
/// <param name="On">The words of a device that reads power; null if none does.</param>
/// <param name="Doubt">The words of those that do not read off; null if all do.</param>
internal sealed record LevelReading(string? On, string? Doubt)
{
    /// <summary>What the devices of a level say together: only if all read off, and all are believed, nothing is in doubt.</summary>
    /// <param name="readings">Whether each device reads off, or power, and its words; null where it cannot tell.</param>
    /// <param name="disbelief">Why one of them is not believed when it reads off; null if all are. That it reads power counts all the same.</param>
    public static LevelReading Of(IReadOnlyCollection<(bool? IsOff, string Words)> readings, string? disbelief)
    {
        var doubts = readings.Where(r => r.IsOff != true).Select(r => r.Words).Concat(disbelief is null ? [] : [disbelief]).ToList();
        return new LevelReading(readings.FirstOrDefault(r => r.IsOff == false).Words, doubts.Count == 0 ? null : string.Join("; ", doubts));
    }
}

/// <summary>
/// What the fence devices say of the voters that an operator leaves out for good. One level that reads off proves a voter off. Where a device reads power, guests may
/// run, whatever anybody says.
/// </summary>
internal sealed record LeftOutVoters
{
    private sealed record Standing(int Silent, string? Doubt, string? On);

    private ImmutableSortedDictionary<NodeName, Standing> Voters { get; init; } = ImmutableSortedDictionary<NodeName, Standing>.Empty;

    /// <summary>
    /// The nodes among them that are no voters, and that the log has never admitted. One may have joined and got the votes while this node was away. No guest waits for it
    /// unless its host answers, so it must be off like a voter that is left out.
    /// </summary>
    public ImmutableSortedSet<NodeName> Unknown { get; init; } = [];

    // Those of the unknown ones whose hosts answer.
    private ImmutableSortedSet<NodeName> Awaited { get; init; } = [];

    /// <summary>Those whose devices have not all answered.</summary>
    public IEnumerable<NodeName> Silent => Voters.Where(v => v.Value.Silent > 0).Select(v => v.Key);

    /// <summary>Whether their fence devices are asked at all: not where the operator has seen that they are off and insists, whatever those read.</summary>
    public static bool AreRead(bool isWordGiven, bool isForced) => !isWordGiven || !isForced;

    /// <summary>
    /// How long their fence devices may take before it is judged without the rest; null for until all have answered. One that does not answer in time is as good as
    /// broken, which is what the word of the operator is for.
    /// </summary>
    public static TimeSpan? Patience(bool isWordGiven) => isWordGiven ? TimeSpan.FromSeconds(3) : null;

    /// <summary>The voters before any device has answered.</summary>
    /// <param name="levels">How many levels of devices that prove each of them has.</param>
    public static LeftOutVoters Of(IReadOnlyDictionary<NodeName, int> levels) =>
        new()
        {
            Voters = levels.ToImmutableSortedDictionary(
                l => l.Key, l => new Standing(l.Value, "it has no fence device that can prove it off", null)),
        };

    /// <summary>A level of devices has answered.</summary>
    public LeftOutVoters Hear(NodeName node, LevelReading reading)
    {
        var voter = Voters[node];
        return this with { Voters = Voters.SetItem(node, new Standing(voter.Silent - 1, voter.Doubt is null ? null : reading.Doubt, reading.On ?? voter.On)) };
    }

    /// <summary>Their hosts are asked, too. One may show that it is on, and never that it is off.</summary>
    public LeftOutVoters AskHosts() => this with { Voters = Voters.ToImmutableSortedDictionary(v => v.Key, v => v.Value with { Silent = v.Value.Silent + 1 }) };

    /// <summary>The host of a voter has had its time.</summary>
    /// <param name="node">The voter.</param>
    /// <param name="on">What shows that it is on; null where it has not answered.</param>
    public LeftOutVoters HearHost(NodeName node, string? on) =>
        Hear(node, new LevelReading(on, Voters[node].Doubt)) with { Awaited = on is not null && Unknown.Contains(node) ? Awaited.Add(node) : Awaited };

    /// <summary>Why the cluster must not go on without them; null if it may.</summary>
    /// <param name="isWordGiven">Whether the operator has seen that they are off. That counts where devices cannot tell, and not against one that reads power.</param>
    public string? Refusal(bool isWordGiven)
    {
        var judged = Voters.RemoveRange(Awaited);
        if (judged.Where(v => v.Value.On is not null).ToList() is { Count: > 0 } on)
            return $"{string.Join("; ", on.Select(v => $"{Name(v.Key)} has power ({v.Value.On})"))}. "
                + "Guests may be running there: power it off first. If you have verified that it is off, "
                + "add --i-know-it-is-off --force";
        return !isWordGiven && judged.Where(v => v.Value.Doubt is not null).ToList() is { Count: > 0 } doubted
            ? $"{string.Join("; ", doubted.Select(v => $"{Name(v.Key)} is not proven off ({v.Value.Doubt})"))}. "
                + "Only if you have verified that they are off and will stay off, add --i-know-it-is-off"
            : null;
    }

    private string Name(NodeName node) => Unknown.Contains(node)
        ? $"{node}, which is unreachable and may have joined the cluster while this node was away,"
        : node.Value;
}
