using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// Whether a member is reachable, judged by its heartbeats. If they stop while the node still answers link probes,
/// packet loss has stalled its connection and the member counts as reachable. That holds only for a limited time, since
/// a member without a working connection cannot take part in the cluster.
/// </summary>
/// <param name="IsReachable">Whether it counts as reachable.</param>
/// <param name="SilentSince">Since when its heartbeats are missing; null while they arrive.</param>
internal readonly record struct Reachability(bool IsReachable, TimeSpan? SilentSince)
{
    /// <summary>Whether only link probes show it to be reachable.</summary>
    public bool IsStalled => IsReachable && SilentSince is not null;

    /// <summary>How long a connection may stall. No longer than an LRM may be silent.</summary>
    public static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether a node has answered a probe within the failure detector's tolerance, and missed none since. A recent
    /// answer alone is not enough: a node that has just lost power has one too.
    /// </summary>
    public static bool IsAnswering(bool hasAnswered, bool isMissing) => hasAnswered && !isMissing;

    /// <summary>The members that some member suspects, and that this node cannot reach either.</summary>
    public static ImmutableSortedSet<NodeName> Silent(
        ImmutableSortedSet<NodeName> members, IEnumerable<KeyValuePair<NodeName, Reachability>> suspected) =>
        [.. suspected.Where(s => !s.Value.IsReachable && members.Contains(s.Key)).Select(s => s.Key)];

    /// <summary>The state after another check of the failure detector and the link probes.</summary>
    public Reachability Next(bool hasHeartbeats, bool answers, TimeSpan now)
    {
        if (hasHeartbeats)
            return new Reachability(true, null);
        var since = SilentSince ?? now;
        return new Reachability(answers && now - since < StallLimit, since);
    }
}
