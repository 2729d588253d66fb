using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// The settings that must match on all nodes of a cluster: lease timing, failure detection and the split-brain
/// resolver. Nodes exchange them before one joins.
/// </summary>
/// <param name="Values">Each setting's value as written in the settings, by its full key.</param>
internal sealed record Agreement(ImmutableSortedDictionary<string, string> Values)
{
    /// <summary>
    /// The key of the configured votes, which matter only before genesis. After that the log decides.
    /// </summary>
    public const string VotesKey = "akkaha.nodes (votes)";

    /// <summary>
    /// The key prefix, followed by a node's name, for the addresses of its fence devices. Nodes that differ here may
    /// still join, since each may have its own route to a BMC. Usually a difference is a mistake, and powers off a
    /// healthy node when another one fails.
    /// </summary>
    public const string FencingKey = "akkaha.fencing.nodes.";

    /// <summary>Separates the addresses of one node's fence devices.</summary>
    public const string WaysSeparator = " and ";

    /// <summary>The value for a node that reports no settings. It matches all others.</summary>
    public static Agreement None { get; } = new(ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal));

    /// <summary>
    /// One phrase with both values for each setting that differs. Settings that only one node reports are skipped.
    /// </summary>
    /// <param name="other">The other node's settings.</param>
    /// <param name="node">The other node.</param>
    /// <param name="hasGenesis">Whether either node knows a configuration from a log.</param>
    public ImmutableList<string> DifferencesTo(Agreement other, NodeName node, bool hasGenesis) =>
        [.. from own in Values
            where (!hasGenesis || own.Key != VotesKey) && !own.Key.StartsWith(FencingKey, StringComparison.Ordinal)
            where other.Values.TryGetValue(own.Key, out var theirs) && theirs != own.Value
            select $"{own.Key} is {own.Value} here and {other.Values[own.Key]} on {node}"];

    /// <summary>One sentence for each node whose fence device addresses differ.</summary>
    /// <param name="other">The other node's settings.</param>
    /// <param name="node">The other node.</param>
    public ImmutableList<string> FencingDifferencesTo(Agreement other, NodeName node) =>
        [.. from own in Values
            where own.Key.StartsWith(FencingKey, StringComparison.Ordinal)
            where other.Values.TryGetValue(own.Key, out var theirs) && theirs != own.Value
            select $"{own.Key} is reached at {own.Value} here and at {other.Values[own.Key]} on {node}. "
                + "Unless both addresses lead to the same device, one of them powers off the wrong machine"];

    /// <summary>
    /// The node that would be powered off instead of the target, according to the other nodes' settings; null if there
    /// is no conflict. This detects two swapped addresses in one node's file. A tie is a conflict too, since either
    /// side may be wrong.
    /// </summary>
    /// <param name="told">The settings that each node has reported, including this one.</param>
    /// <param name="self">The node that would fence.</param>
    /// <param name="target">The node to be fenced.</param>
    public static NodeName? CrossedWith(IReadOnlyDictionary<NodeName, Agreement> told, NodeName self, NodeName target)
    {
        if (!told.TryGetValue(self, out var own))
            return null;
        var others = told.Values.SelectMany(a => a.Values.Keys)
            .Where(k => k.StartsWith(FencingKey, StringComparison.Ordinal)).Distinct()
            .Select(k => new NodeName(k[FencingKey.Length..])).Where(n => n != target).ToList();
        return (from address in own.AddressesOf(target)
                let same = told.Values.Count(a => a.AddressesOf(target).Contains(address))
                from other in others
                where told.Values.Count(a => a.AddressesOf(other).Contains(address) && !a.AddressesOf(target).Contains(address)) >= same
                select (NodeName?)other).FirstOrDefault();
    }

    private string[] AddressesOf(NodeName node) => Values.TryGetValue(FencingKey + node, out var addresses) ? addresses.Split(WaysSeparator) : [];

    /// <inheritdoc />
    public bool Equals(Agreement? other) => other is not null && Values.SequenceEqual(other.Values);

    /// <inheritdoc />
    public override int GetHashCode() => Values.Count;
}
