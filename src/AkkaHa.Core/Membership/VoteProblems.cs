using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>What operators must know of the votes, and what to type next.</summary>
internal static class VoteProblems
{
    private const string NotKnown = " not know yet that ";

    /// <summary>What is wrong in a quorate cluster: no vote to spare, or a node that could vote and does not.</summary>
    /// <param name="voters">Who has a vote.</param>
    /// <param name="configured">The nodes that the settings give a vote.</param>
    /// <param name="heard">The members that are reachable, oneself included.</param>
    public static IEnumerable<string> Of(ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> configured, ImmutableSortedSet<NodeName> heard)
    {
        foreach (var unnamed in voters.Except(configured))
            yield return $"{unnamed} has a vote but is not configured as a voter here. "
                + "A node without a vote in its own settings never becomes CRM. Add it to akkaha.nodes with votes = 1 "
                + $"on every node and restart the daemons, or remove its vote: akkaha voter remove {unnamed}";
        if (voters.IsEmpty || configured.Count < 2)
            yield break;
        var here = voters.Intersect(heard);
        var next = configured.Intersect(heard).Except(voters) is { IsEmpty: false } others ? $"{others[0]} has no vote: akkaha voter add {others[0]}" : null;
        if (here.Count == Majorities.Of(voters.Count))
            yield return FormattableString.Invariant($"{here.Count} of {voters.Count} votes: if {string.Join(" or ", here)} fails, the cluster loses quorum") + (next is null ? "" : $"; {next}");
        else if (next is not null)
            yield return next;
    }

    /// <summary>Whether a problem of the status is that of <see cref="Unaware"/>, and names the node.</summary>
    public static bool IsToStayOff(string problem, NodeName node) =>
        problem.IndexOf(NotKnown, StringComparison.Ordinal) is > 0 and var end && problem[..end].Split(' ').Contains(node.Value);

    /// <summary>What must not happen to voters that were left out before they have heard of it; nothing where none is.</summary>
    /// <param name="leftOut">The voters.</param>
    public static IEnumerable<string> Unaware(ImmutableSortedSet<NodeName> leftOut) => leftOut.IsEmpty
        ? []
        : [
            $"{string.Join(" and ", leftOut)} {(leftOut.Count == 1 ? "does" : "do")}{NotKnown}"
            + $"{(leftOut.Count == 1 ? "its vote is" : "their votes are")} gone: "
            + $"keep {(leftOut.Count == 1 ? "it" : "them")} off or unplugged until the network to this cluster works. "
            + "Isolated nodes with a majority of the old votes would start this cluster's guests a second time"];

    /// <summary>What an operator can do with a node whose state log was restored, where nobody has a vote to give it back.</summary>
    /// <param name="self">The node.</param>
    /// <param name="voters">Who has a vote, by the newest that is known.</param>
    /// <param name="configured">The nodes that the settings give a vote.</param>
    private static string AfterRestore(NodeName self, ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> configured)
    {
        var others = NewGeneration.OffAfterRestore(self, voters, configured);
        return $"{self} has no vote because its state log was restored or has lost entries. "
            + (voters.SetEquals([self])
                ? "No other node has one, so "
                : $"If {string.Join(" or ", others)} still has the newest state log, start that node and the vote "
                    + "returns automatically. If the log was restored everywhere, ")
            + "power off all other nodes and continue from this one: "
            + $"akkaha quorum expected 1 --dead {string.Join(',', others)}; "
            + "then start them again and run 'akkaha voter add' for each";
    }

    /// <summary>What an operator can do where no majority of the votes is left.</summary>
    /// <param name="self">This node.</param>
    /// <param name="isRolledBack">Whether its replica has no vote since it holds less than it had written.</param>
    /// <param name="voters">Who has a vote, by the newest that is known.</param>
    /// <param name="here">Those of them that are heard, oneself included.</param>
    /// <param name="voteless">Those that are heard, and whose replica has no vote.</param>
    /// <param name="configured">The nodes that the settings give a vote.</param>
    public static string WayOut(
        NodeName self, bool isRolledBack, ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> here, ImmutableSortedSet<NodeName> voteless, ImmutableSortedSet<NodeName> configured) =>
        isRolledBack && here.IsEmpty ? AfterRestore(self, voters, configured) : WayOut(voters, here, voteless);

    /// <summary>How many votes are here where they are too few.</summary>
    public static string NoQuorum(int votes, int voters) =>
        FormattableString.Invariant($"no quorum: {votes} of {voters} votes are here and {Majorities.Of(voters)} are needed");

    /// <summary>How a node's own replica stands.</summary>
    /// <param name="self">The node.</param>
    /// <param name="voters">Who has a vote, by the newest that is known.</param>
    /// <param name="isQuorate">Whether a cluster is there that could give one.</param>
    /// <param name="problem">Why the replica has no vote to give; null where it has.</param>
    /// <param name="committed">Up to which entry it knows the log as committed; null while that is empty.</param>
    public static string OwnReplica(NodeName self, ImmutableSortedSet<NodeName> voters, bool isQuorate, string? problem, long? committed) =>
        !voters.Contains(self)
            ? $"has no vote: the voters are {string.Join(", ", voters)}"
                + (isQuorate ? $"; to add it, run: akkaha voter add {self}" : "")
        : problem is not null ? $"has no vote: {problem}"
        : committed is null ? "is empty"
        : FormattableString.Invariant($"is healthy, committed up to {committed}");

    private static string WayOut(ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> here, ImmutableSortedSet<NodeName> voteless)
    {
        var silent = voters.Except(here);
        if (silent.IsEmpty)
            return "all voters are reachable: wait for them to form a cluster";
        if (!here.IsEmpty && !voteless.IsEmpty && silent.Except(voteless) is { IsEmpty: false } away)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"bring {string.Join(" or ", away)} back, and {string.Join(" and ", voteless)} will vote again "
                + $"automatically; only if {string.Join(" and ", away)} stays off permanently, "
                + $"also power off {string.Join(" and ", voteless)}, then run: "
                + $"akkaha quorum expected {here.Count} --dead {string.Join(',', silent)}");
        }

        return here.IsEmpty
            ? $"all voters ({string.Join(", ", silent)}) are unreachable: bring them back or repair the network. "
                + "They may still have quorum and run guests"
            : FormattableString.Invariant($"bring {string.Join(" or ", silent)} back; only if they are off and stay off (add --disarm if they ran without this node): akkaha quorum expected {here.Count} --dead {string.Join(',', silent)}");
    }
}
