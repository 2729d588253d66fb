using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>What an operator may force where no majority of the votes is left.</summary>
internal static class NewGeneration
{
    /// <summary>How long such a command may take before it is given up.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    // More than one campaign a second for ten days.
    private const long EpochGap = 1_000_000;

    /// <summary>Says why no votes may be forced where a node stands; null if they may.</summary>
    public static string? Refuse(FormationStanding standing) =>
        standing == FormationStanding.Quorate ? "the cluster has quorum; use 'akkaha voter remove' instead" : null;

    /// <summary>
    /// The nodes that must be off before a restored replica goes on alone. Where it had the only vote, those are all that the settings give one: its older log may count
    /// them as voters, and a new generation takes the voters that it leaves out for off.
    /// </summary>
    /// <param name="self">The node of the replica.</param>
    /// <param name="voters">Who has a vote, by the newest that is known.</param>
    /// <param name="configured">The nodes that the settings give a vote.</param>
    public static ImmutableSortedSet<NodeName> OffAfterRestore(NodeName self, ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> configured) =>
        (voters.SetEquals([self]) ? configured : voters).Remove(self);

    /// <summary>Says why a node cannot force the expected votes so, also where it has the only vote and its log was restored; null if it can.</summary>
    /// <param name="self">The node.</param>
    /// <param name="isRolledBack">Whether its replica has no vote since it holds less than it had written.</param>
    /// <param name="configured">The nodes that the settings give a vote.</param>
    /// <param name="current">The newest configuration that the node knows.</param>
    /// <param name="votes">How many votes the operator expects.</param>
    /// <param name="dead">The nodes that are named as dead.</param>
    public static string? Refuse(NodeName self, bool isRolledBack, ImmutableSortedSet<NodeName> configured, Configuration? current, int votes, ImmutableSortedSet<NodeName> dead)
    {
        if (!isRolledBack || current?.Voters.Keys.SequenceEqual([self]) != true)
            return Refuse(current, votes, dead);
        var off = OffAfterRestore(self, [self], configured);
        return votes == 1 && dead.SetEquals(off)
            ? null
            : "it had the only vote, and its state log was restored: power off all other nodes, then run: "
                + $"akkaha quorum expected 1 --dead {string.Join(',', off)}";
    }

    /// <summary>Says why the expected votes cannot be forced so; null if they can, once every dead voter has a proof or the operator's word.</summary>
    /// <param name="current">The newest configuration that the node knows.</param>
    /// <param name="votes">How many votes the operator expects.</param>
    /// <param name="dead">The voters that are left out.</param>
    public static string? Refuse(Configuration? current, int votes, ImmutableSortedSet<NodeName> dead)
    {
        if (current is null)
            return "this node knows no voters: its replica of the state log is empty. "
                + "Run the command on a node that was a voter";
        if (dead.IsEmpty)
            return "no dead voters given; list every voter to exclude with --dead";
        if (dead.FirstOrDefault(n => current.VoterOn(n) is null) is { Value.Length: > 0 } stranger)
            return $"{stranger} has no vote: the voters are {string.Join(", ", current.Voters.Keys)}";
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

    /// <summary>The hosts of which a log knows nothing: they have no vote in it, and were never admitted.</summary>
    public static ImmutableSortedSet<NodeName> UnknownNodes(IEnumerable<NodeName> hosts, Configuration voters, IEnumerable<NodeName> admitted) =>
        [.. hosts.Except(voters.Voters.Keys).Except(admitted)];

    /// <summary>
    /// The number of the generation. Two survivors that know nothing of each other may each begin one: they must never be the same, and what was begun last counts.
    /// </summary>
    /// <param name="current">The newest generation that the node knows.</param>
    /// <param name="clock">The wall clock.</param>
    public static long Number(long current, DateTimeOffset clock) => Math.Max(current + 1, clock.ToUnixTimeSeconds());

    /// <summary>
    /// The number of the epoch that begins the generation. The voters that are left out may have promised epochs that nobody here has heard of, and
    /// nodes refuse every order that is not above those: it begins further up than any of them can have come. A restored log also lacks the epochs of
    /// the generations since its backup, which stand in the owner records beside the disks: so each generation has a range of epochs by its number.
    /// </summary>
    /// <param name="promised">The highest epoch that this node knows.</param>
    /// <param name="generation">The <see cref="Number"/> of the generation.</param>
    public static long FirstEpoch(Epoch promised, long generation) => Math.Max(promised.Number + EpochGap, generation * EpochGap);
}
