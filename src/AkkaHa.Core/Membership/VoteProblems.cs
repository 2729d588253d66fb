using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;

namespace AkkaHa.Core.Membership;

/// <summary>Describes problems with the votes to operators, with the commands that fix them.</summary>
internal static class VoteProblems
{
    private static readonly TimeSpan JoinTime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The nodes that have just joined. The CRM is about to give them a vote, so lacking one is not a problem.
    /// </summary>
    public static IEnumerable<NodeName> JustJoined(
        IEnumerable<NodeName> joining, IReadOnlyDictionary<NodeName, TimeSpan> reachedSince, TimeSpan now) =>
        joining.Where(node => !reachedSince.TryGetValue(node, out var since) || now - since < JoinTime);

    /// <summary>Advice for a node that reaches only arbiters. They cannot go on alone: none can be the CRM.</summary>
    public static string? WithoutHosts(
        ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> here, IEnumerable<NodeName> arbiters) =>
        !here.IsEmpty && here.IsSubsetOf(arbiters) && voters.Except(arbiters) is { IsEmpty: false } hosts
            ? $"an arbiter cannot go on without a host: bring {string.Join(" or ", hosts)} back, or repair the network"
            : null;

    /// <summary>The problems of a quorate cluster: no vote to spare, or a node that could vote and does not.</summary>
    /// <param name="voters">The current voters.</param>
    /// <param name="configured">The voters in the settings.</param>
    /// <param name="reachable">The reachable members, including this node.</param>
    public static IEnumerable<Problem> Of(
        ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> configured, ImmutableSortedSet<NodeName> reachable)
    {
        foreach (var unnamed in voters.Except(configured))
            yield return new(ProblemKinds.VoteMismatch, unnamed.Value,
                $"{unnamed} has a vote but is not configured as a voter here. "
                + "A node without a vote in its own settings never becomes CRM. Add it to akkaha.nodes with votes = 1 "
                + $"on every node and restart the daemons, or remove its vote: akkaha voter remove {unnamed}");
        if (voters.IsEmpty || configured.Count < 2)
            yield break;
        var here = voters.Intersect(reachable);
        var others = configured.Intersect(reachable).Except(voters);
        var next = others.IsEmpty ? null : $"{others[0]} has no vote: akkaha voter add {others[0]}";
        if (here.Count == Majorities.Of(voters.Count))
            yield return new(ProblemKinds.NoSpareVote, Problem.WholeCluster,
                FormattableString.Invariant(
                $"{here.Count} of {voters.Count} votes: if {string.Join(" or ", here)} fails, the cluster loses quorum")
                + (next is null ? "" : $"; {next}"));
        else if (next is not null)
            yield return new(ProblemKinds.VoteMismatch, others[0].Value, next);
    }

    public static IEnumerable<Problem> OfExcluded(ImmutableSortedSet<NodeName> leftOut) =>
        from text in Unaware(leftOut)
        from node in leftOut
        select new Problem(ProblemKinds.VoterExcluded, node.Value, text);

    /// <summary>The warning about excluded voters that have not learned of their exclusion yet, if any.</summary>
    public static IEnumerable<string> Unaware(ImmutableSortedSet<NodeName> leftOut) => leftOut.IsEmpty
        ? []
        : [
            $"{string.Join(" and ", leftOut)} {(leftOut.Count == 1 ? "does" : "do")} not know yet that "
            + $"{(leftOut.Count == 1 ? "its vote is" : "their votes are")} gone: "
            + $"keep {(leftOut.Count == 1 ? "it" : "them")} off or unplugged until the network to this cluster works. "
            + "Isolated nodes with a majority of the old votes would start this cluster's guests a second time"];

    /// <summary>
    /// Advice for a node whose state log was restored, when no voter is reachable to return its vote.
    /// </summary>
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

    /// <summary>Advice for when no majority of the votes is left.</summary>
    /// <param name="self">This node.</param>
    /// <param name="isRolledBack">Whether its replica has no vote because it was rolled back.</param>
    /// <param name="voters">The newest known voters.</param>
    /// <param name="here">The reachable voters that can vote, including this node.</param>
    /// <param name="voteless">The reachable voters whose replica has no vote.</param>
    /// <param name="configured">The voters in the settings.</param>
    public static string WayOut(
        NodeName self, bool isRolledBack, ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> here,
        ImmutableSortedSet<NodeName> voteless, ImmutableSortedSet<NodeName> configured) =>
        isRolledBack && here.IsEmpty ? AfterRestore(self, voters, configured) : WayOut(voters, here, voteless);

    public static string NoQuorum(int votes, int voters) =>
        FormattableString.Invariant($"no quorum: {votes} of {voters} votes are here and {Majorities.Of(voters)} are needed");

    /// <summary>Describes the state of the local replica.</summary>
    /// <param name="self">This node.</param>
    /// <param name="voters">The newest known voters.</param>
    /// <param name="isQuorate">Whether there is a quorate cluster that could add a voter.</param>
    /// <param name="problem">Why the replica has no vote; null if it has one.</param>
    /// <param name="committed">Its commit index; null while its log is empty.</param>
    public static string OwnReplica(
        NodeName self, ImmutableSortedSet<NodeName> voters, bool isQuorate, string? problem, long? committed) =>
        !voters.Contains(self)
            ? $"has no vote: the voters are {string.Join(", ", voters)}"
                + (isQuorate ? $"; to add it, run: akkaha voter add {self}" : "")
        : problem is not null ? $"has no vote: {problem}"
        : committed is null ? "is empty"
        : FormattableString.Invariant($"is healthy, committed up to {committed}");

    private static string WayOut(
        ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> here, ImmutableSortedSet<NodeName> voteless)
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
            : FormattableString.Invariant(
                $"bring {string.Join(" or ", silent)} back; only if they are off and stay off (add --disarm if they ran without this node): akkaha quorum expected {here.Count} --dead {string.Join(',', silent)}");
    }
}
