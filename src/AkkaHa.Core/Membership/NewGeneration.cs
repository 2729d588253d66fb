using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>The rules for forcing new expected votes when no majority is left.</summary>
internal static class NewGeneration
{
    /// <summary>How long the command may take before it is aborted.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    // More than one campaign a second for ten days.
    private const long EpochGap = 1_000_000;

    /// <summary>Why a node with this membership status must not force votes; null if it may.</summary>
    public static string? Refuse(FormationStanding standing) =>
        standing == FormationStanding.Quorate ? "the cluster has quorum; use 'akkaha voter remove' instead" : null;

    /// <summary>
    /// The nodes that must be off before a restored replica continues alone. If it was the sole voter, these are all
    /// other configured voters: its older log may list them as voters, and a new generation assumes that the voters
    /// which it excludes are off.
    /// </summary>
    public static ImmutableSortedSet<NodeName> OffAfterRestore(
        NodeName self, ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> configured) =>
        (voters.SetEquals([self]) ? configured : voters).Remove(self);

    /// <summary>
    /// Why a node cannot force the expected votes; null if it can. Also covers a sole voter whose log was restored.
    /// </summary>
    public static string? Refuse(
        NodeName self, bool isRolledBack, ImmutableSortedSet<NodeName> configured, Configuration? current,
        int votes, ImmutableSortedSet<NodeName> dead)
    {
        if (!isRolledBack || current?.Voters.Keys.SequenceEqual([self]) != true)
            return Refuse(current, votes, dead);
        var off = OffAfterRestore(self, [self], configured);
        return votes == 1 && dead.SetEquals(off)
            ? null
            : "it had the only vote, and its state log was restored: power off all other nodes, then run: "
                + $"akkaha quorum expected 1 --dead {string.Join(',', off)}";
    }

    /// <summary>
    /// Why the expected votes cannot be forced; null if they can, once every dead voter is proven or confirmed off.
    /// </summary>
    public static string? Refuse(Configuration? current, int votes, ImmutableSortedSet<NodeName> dead)
    {
        if (current is null)
            return "this node knows no voters: its replica of the state log is empty. "
                + "Run the command on a node that was a voter";
        if (dead.IsEmpty)
            return "no dead voters given; list every voter to exclude with --dead";
        if (dead.FirstOrDefault(n => current.VoterOn(n) is null) is { Value.Length: > 0 } nonVoter)
            return $"{nonVoter} has no vote: the voters are {string.Join(", ", current.Voters.Keys)}";
        var left = current.Voters.Count - dead.Count;
        if (left == 0)
            return $"the entries committed since {current.Version} exist only on {string.Join(", ", dead)}: "
                + "bring such a node back, or restore a backup of its state log on a replacement machine";
        return left == votes && left > 0
            ? null
            : string.Create(
                CultureInfo.InvariantCulture,
                $"{dead.Count} of {current.Voters.Count} voters are listed as dead, "
                + $"which leaves {left} votes, not {votes}");
    }

    /// <summary>The hosts that are unknown to a log: they are not voters and were never admitted.</summary>
    public static ImmutableSortedSet<NodeName> UnknownNodes(
        IEnumerable<NodeName> hosts, Configuration voters, IEnumerable<NodeName> admitted) =>
        [.. hosts.Except(voters.Voters.Keys).Except(admitted)];

    /// <summary>
    /// The new generation's number, taken from the wall clock. Two survivors may each force a generation without
    /// knowing of the other. The numbers must differ, and the later one must win.
    /// </summary>
    public static long Number(long current, DateTimeOffset clock) => Math.Max(current + 1, clock.ToUnixTimeSeconds());

    /// <summary>
    /// The number of the generation's first epoch. Excluded voters may have promised epochs that are unknown here, and
    /// nodes refuse orders that are not above those, so it skips further than they can have advanced. A restored log
    /// also lacks the epochs of later generations, which the disks' ownership records hold, so each generation's number
    /// determines its range of epochs.
    /// </summary>
    /// <param name="promised">The highest epoch that this node knows.</param>
    /// <param name="generation">The <see cref="Number"/> of the generation.</param>
    public static long FirstEpoch(Epoch promised, long generation) => Math.Max(promised.Number + EpochGap, generation * EpochGap);

    /// <summary>
    /// Whether the excluded voters may stay on. A damaged replica never votes again, so they cannot form the old
    /// majority. The new generation must be disarmed, or it would fence them.
    /// </summary>
    public static bool ExcludesOnlyDamaged(
        ImmutableSortedSet<NodeName> excluded, ImmutableSortedSet<NodeName> damaged, bool disarms) =>
        disarms && excluded.IsSubsetOf(damaged);
}
