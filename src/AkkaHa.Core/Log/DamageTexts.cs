using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>Describes a damaged replica to operators.</summary>
internal static class DamageTexts
{
    public static string Found(NodeName node, string damage) =>
        $"{node} has no vote, because its journal.db is damaged: {damage.TrimEnd('.')}. It gets the state back from a "
        + "majority of intact voters. If they have none, run 'akkaha status' on one of them. Only if no voter is "
        + "intact, stop the daemon and run: akkaha state restore BACKUP --all-newer-are-lost";

    public static string Rewritten(NodeName node, string damage) =>
        $"{node} is rewriting its journal.db from memory, because the file is damaged: {damage.TrimEnd('.')}. "
        + "Check its disk";

    /// <summary>The advice on an intact voter without quorum; null if no other journal is damaged.</summary>
    public static string? OfOthers(
        ImmutableSortedSet<NodeName> voters, ImmutableSortedSet<NodeName> intact, ImmutableSortedSet<NodeName> damaged)
    {
        if (damaged.IsEmpty)
            return null;
        var found = $"the journal is damaged on {string.Join(" and ", damaged)}";
        return voters.Except(intact).Except(damaged) is { IsEmpty: false } away
            ? $"{found}. Bring {string.Join(" and ", away)} back first, since the newest state may be there"
            : $"{found}, and the intact voters are no majority. To restore all from the intact ones while the guests "
                + "keep running: akkaha quorum repair";
    }

    public static string SetAside(NodeName node) =>
        $"{node} keeps its damaged journal as journal.db.damaged, and continues with a new one. Check its disk";

    /// <summary>Advice for a damaged node that has no quorum.</summary>
    public static string WayOut(NodeName self, ImmutableSortedSet<NodeName> voting) => voting.Remove(self).IsEmpty
        ? "no intact voter is reachable: start the other voters, or repair the network. Only if none is intact, "
            + $"stop the daemon on {self} and run: akkaha state restore BACKUP --all-newer-are-lost"
        : $"the state log of {self} is damaged: run 'akkaha status' on another voter for the way out";
}
