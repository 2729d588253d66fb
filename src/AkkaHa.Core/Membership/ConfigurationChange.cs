using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// Validates voter changes. One step may add a voter, remove one, or replace one voter's replica. After a larger step,
/// majorities of the old and the new voters might not overlap.
/// </summary>
internal static class ConfigurationChange
{
    public static string? Refuse(Configuration current, ImmutableSortedDictionary<NodeName, Voter> next)
    {
        if (RefuseSet(next) is { } wrong)
            return wrong;
        var added = next.Keys.Where(n => !current.Voters.ContainsKey(n)).ToArray();
        var removed = current.Voters.Keys.Where(n => !next.ContainsKey(n)).ToArray();
        var replaced = next.Values.Where(v => current.VoterOn(v.Node) is { } old && old.Replica != v.Replica).ToArray();
        var lowered = next.Values.FirstOrDefault(v =>
            current.VoterOn(v.Node) is { } old && old.Replica == v.Replica && v.StartCounter < old.StartCounter);
        if (lowered is not null)
            return FormattableString.Invariant(
                $"the start counter of {lowered.Node} would fall to {lowered.StartCounter}: a replica that was rolled back could vote again");
        return (added.Length + removed.Length + replaced.Length) switch
        {
            0 => "the voters would stay the same",
            1 => null,
            _ => $"voters change one at a time, and this would change {string.Join(", ", added.Concat(removed).Concat(replaced.Select(v => v.Node)))} together",
        };
    }

    /// <summary>
    /// Why a node cannot be added, removed or (if neither flag is set) have its replica replaced; null if it can. A
    /// node to be removed need not be configured.
    /// </summary>
    public static string? RefuseFor(
        Configuration current, NodeName node, bool isAdded, bool isRemoved, NodeName self, IEnumerable<NodeName> configured) =>
        (isAdded, current.VoterOn(node)) switch
        {
            (true, not null) => $"{node} already has a vote",
            (false, null) => $"{node} has no vote: the voters are {string.Join(", ", current.Voters.Keys)}",
            _ when !isRemoved && !configured.Contains(node) =>
                $"{node} is not in akkaha.nodes on {self}; add it on every node first",
            _ => null,
        };

    public static string? RefuseSet(ImmutableSortedDictionary<NodeName, Voter> voters)
    {
        if (voters.Count is 0 or > Configuration.MaxVoters)
            return FormattableString.Invariant($"a configuration has 1 to {Configuration.MaxVoters} voters, not {voters.Count}");
        var misnamed = voters.FirstOrDefault(v => v.Key != v.Value.Node);
        if (misnamed.Value is not null)
            return $"the voter listed under {misnamed.Key} says it is on {misnamed.Value.Node}";
        var shared = voters.Values.Where(v => v.Replica != Guid.Empty).GroupBy(v => v.Replica).FirstOrDefault(g => g.Count() > 1);
        return shared is null
            ? null
            : $"{string.Join(" and ", shared.Select(v => v.Node))} have the same replica UUID {shared.Key}: one is a copy of the other's disk";
    }

    /// <summary>Whether some node keeps its vote, but with another replica.</summary>
    public static bool Replaces(Configuration current, Configuration next) =>
        next.Voters.Values.Any(v => current.VoterOn(v.Node) is { } old && old.Replica != v.Replica);

    public static ImmutableSortedDictionary<NodeName, Voter> Without(Configuration current, NodeName node) =>
        current.Voters.Remove(node);

    /// <summary>Adds a voter, or replaces its node's replica, which restores the vote of a learner.</summary>
    public static ImmutableSortedDictionary<NodeName, Voter> With(Configuration current, Voter voter) =>
        current.Voters.SetItem(voter.Node, voter);
}
