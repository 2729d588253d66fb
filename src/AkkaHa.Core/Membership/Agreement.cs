using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// The settings that nodes of one cluster must have alike: how long a lease lasts and how its end is counted, how a silent node is found, and who
/// decides which members stay. Nodes tell them to each other before one joins.
/// </summary>
/// <param name="Values">The value of each setting, by its full key, as people write it.</param>
public sealed record Agreement(ImmutableSortedDictionary<string, string> Values)
{
    /// <summary>The setting that counts before genesis only: later the log says who votes, whatever the settings say.</summary>
    public const string VotesKey = "akkaha.nodes (votes)";

    /// <summary>
    /// How the devices of each node are reached, by its name behind this. Nodes may differ in it, as where each has its own way to a BMC, and join all the same. Mostly it is a
    /// slip, which switches a healthy node off on the day when another one fails.
    /// </summary>
    public const string FencingKey = "akkaha.fencing.nodes.";

    /// <summary>Stands between the devices that reach one node.</summary>
    public const string WaysSeparator = " and ";

    /// <summary>Of a node that says nothing: it agrees with all.</summary>
    public static Agreement None { get; } = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>What differs, one phrase a setting with both values. A setting that only one of the two knows of is not compared.</summary>
    /// <param name="other">What the other node said.</param>
    /// <param name="node">The other node.</param>
    /// <param name="hasGenesis">Whether one of the two knows voters of a log.</param>
    public ImmutableList<string> DifferencesTo(Agreement other, NodeName node, bool hasGenesis) =>
        [.. from own in Values
            where (!hasGenesis || own.Key != VotesKey) && !own.Key.StartsWith(FencingKey, StringComparison.Ordinal)
            where other.Values.TryGetValue(own.Key, out var theirs) && theirs != own.Value
            select $"{own.Key} is {own.Value} here and {other.Values[own.Key]} on {node}"];

    /// <summary>What differs in the devices that switch nodes off, one sentence for each of those.</summary>
    /// <param name="other">What the other node said.</param>
    /// <param name="node">The other node.</param>
    public ImmutableList<string> FencingDifferencesTo(Agreement other, NodeName node) =>
        [.. from own in Values
            where own.Key.StartsWith(FencingKey, StringComparison.Ordinal) && other.Values.TryGetValue(own.Key, out var theirs) && theirs != own.Value
            select $"{own.Key} is reached at {own.Value} here and at {other.Values[own.Key]} on {node}. "
                + "Unless both addresses lead to the same device, one of them powers off the wrong machine"];

    /// <summary>
    /// Whose power a node would switch if it switched another one, by what the nodes have told: one file with two addresses exchanged stands against the others. Null where
    /// nothing speaks against it. Where as many say one thing as the other, nobody knows who is wrong.
    /// </summary>
    /// <param name="told">What each node has told, the own words among them.</param>
    /// <param name="self">The node that would switch.</param>
    /// <param name="target">The node that would be switched.</param>
    public static NodeName? CrossedWith(IReadOnlyDictionary<NodeName, Agreement> told, NodeName self, NodeName target)
    {
        if (!told.TryGetValue(self, out var own))
            return null;
        var others = told.Values.SelectMany(a => a.Values.Keys).Where(k => k.StartsWith(FencingKey, StringComparison.Ordinal)).Distinct()
            .Select(k => new NodeName(k[FencingKey.Length..])).Where(n => n != target).ToList();
        return (from way in own.WaysTo(target)
                let same = told.Values.Count(a => a.WaysTo(target).Contains(way))
                from other in others
                where told.Values.Count(a => a.WaysTo(other).Contains(way) && !a.WaysTo(target).Contains(way)) >= same
                select (NodeName?)other).FirstOrDefault();
    }

    private string[] WaysTo(NodeName node) => Values.TryGetValue(FencingKey + node, out var ways) ? ways.Split(WaysSeparator) : [];

    /// <inheritdoc />
    public bool Equals(Agreement? other) => other is not null && Values.SequenceEqual(other.Values);

    /// <inheritdoc />
    public override int GetHashCode() => Values.Count;
}
