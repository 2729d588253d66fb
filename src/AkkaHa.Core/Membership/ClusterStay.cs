using System.Globalization;

namespace AkkaHa.Core.Membership;

/// <summary>Whether a node that is in a cluster has a reason to leave it and look for another one.</summary>
/// <param name="QuorateAt">When the cluster last had a majority of the votes; when the node came into it, if it never had.</param>
/// <param name="OutdatedSince">Since when others tell of a newer generation; null while nobody does.</param>
internal sealed record ClusterStay(TimeSpan QuorateAt, TimeSpan? OutdatedSince = null)
{
    private static readonly TimeSpan OutdatedFor = TimeSpan.FromSeconds(5);

    /// <summary>Time passed. A cluster that is not quorate within a bound dissolves: the node starts over rather than wait in a lone cluster for ever.</summary>
    /// <returns>The stay from now on, and why it ends; null if it goes on.</returns>
    public (ClusterStay Next, string? End) Watch(bool isQuorate, Electorate votes, TimeSpan limit, TimeSpan now) =>
        isQuorate ? (this with { QuorateAt = now }, null)
        : now - QuorateAt < limit ? (this, null)
        : (
            this,
            string.Create(
                CultureInfo.InvariantCulture,
                $"has had no majority of the {votes.Voters.Count} votes for {(int)limit.TotalSeconds} s; "
                + $"leaving the cluster to rejoin"));

    /// <summary>
    /// Another node tells who votes. A cluster of an older generation has no majority that counts, whatever it counts itself. The news of a new one may reach
    /// this node's own replica a little later than others, so it has some time.
    /// </summary>
    /// <returns>The stay from now on, and why it ends; null if it goes on.</returns>
    public (ClusterStay Next, string? End) Hear(Electorate told, Electorate votes, TimeSpan now)
    {
        if (told.Version.Generation <= votes.Version.Generation)
            return (this with { OutdatedSince = null }, null);
        var since = OutdatedSince ?? now;
        return (this with { OutdatedSince = since }, now - since < OutdatedFor
            ? null
            : $"is in a cluster of generation {votes.Version.Generation}, but an operator forced generation "
                + $"{told.Version.Generation}; leaving to join the new one");
    }
}
