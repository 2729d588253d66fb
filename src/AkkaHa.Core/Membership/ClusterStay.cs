using System.Globalization;

namespace AkkaHa.Core.Membership;

/// <summary>Decides when a member must abandon its cluster and search for another.</summary>
/// <param name="QuorateAt">When the cluster last had quorum, or else when the node joined it.</param>
/// <param name="OutdatedSince">Since when other nodes report a newer generation; null while none does.</param>
/// <param name="HandedOverAt">When this node passed the CRM on to another; null if it never has.</param>
internal sealed record ClusterStay(TimeSpan QuorateAt, TimeSpan? OutdatedSince = null, TimeSpan? HandedOverAt = null)
{
    private static readonly TimeSpan OutdatedFor = TimeSpan.FromSeconds(5);

    // A node can hand over before gossip tells it that it is leaving.
    private static readonly TimeSpan LeaveIsKnownAfter = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Dissolves a cluster that has had no quorum for too long, so that the node does not wait in it for ever.
    /// </summary>
    /// <returns>The next state, and the reason to abandon the cluster, if any.</returns>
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
    /// Akka's singleton manager hands over to any node that asks, even to one that is left over from an earlier
    /// cluster, and never runs the CRM again. If this node stayed the oldest, no other would run it either.
    /// </summary>
    /// <returns>The reason to abandon the cluster, if any.</returns>
    public string? WatchHandOver(bool isLeaving, TimeSpan now) =>
        !isLeaving && now - HandedOverAt >= LeaveIsKnownAfter
            ? "has handed the CRM over, and cannot run it again; leaving the cluster to rejoin"
            : null;

    /// <summary>
    /// Handles another node's report of the voters. A cluster of an older generation has no valid majority, whatever it
    /// counts itself. There is a grace period, since the local replica may learn of a new generation later than others.
    /// </summary>
    /// <returns>The next state, and the reason to abandon the cluster, if any.</returns>
    public (ClusterStay Next, string? End) OnVotersReported(Electorate reported, Electorate votes, TimeSpan now)
    {
        if (reported.Version.Generation <= votes.Version.Generation)
            return (this with { OutdatedSince = null }, null);
        var since = OutdatedSince ?? now;
        return (this with { OutdatedSince = since }, now - since < OutdatedFor ? null : WhyOutdated(reported, votes));
    }

    private static string WhyOutdated(Electorate reported, Electorate votes) =>
        votes.Version == ConfigurationVersion.None
            ? "has not received the voters that other nodes report; leaving the cluster to rejoin"
            : $"is in a cluster of generation {votes.Version.Generation}, but an operator forced generation "
                + $"{reported.Version.Generation}; leaving to join the new one";
}
