using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Node;

/// <summary>
/// A stopping daemon, which stays while its vote is needed (<see cref="Departure"/>), up to a timeout.
/// </summary>
/// <param name="Self">Its node.</param>
/// <param name="IsLogged">Whether the log will record its stop, as a restart lease or a clean leave.</param>
/// <param name="StoppedAt">When the stop began, on the monotonic clock.</param>
/// <param name="Timeout">How long it may stay for other nodes.</param>
internal sealed record StoppedDaemon(NodeName Self, bool IsLogged, TimeSpan StoppedAt, TimeSpan Timeout)
{
    // Since when no guest has needed its vote.
    private TimeSpan? FreeSince { get; init; }

    /// <summary>The nodes that run guests and cannot renew their leases without its vote.</summary>
    public ImmutableSortedSet<NodeName> Dependents { get; private init; } = [];

    /// <summary>Whether it is staying for the <see cref="Dependents"/>.</summary>
    public bool IsNeeded { get; private init; }

    /// <summary>Checks whether the daemon may exit.</summary>
    /// <param name="committed">The committed state.</param>
    /// <param name="members">The reachable members, including this node.</param>
    /// <param name="leaseRound">How long a voter may take to answer a lease request.</param>
    /// <param name="now">The monotonic time.</param>
    public (StoppedDaemon Next, bool MayGo) Check(
        ClusterState committed, ImmutableSortedSet<NodeName> members, TimeSpan leaseRound, TimeSpan now)
    {
        var departure = Departure.Of(committed, members, Self);
        var next = this with { Dependents = departure.Dependents, IsNeeded = false };
        if (now >= StoppedAt + Timeout)
            return (next, true);
        // Until the log records this node's stop, it may also lack the stop of a node that precedes it.
        if (IsLogged && Departure.StoppingSince(committed, Self) is null)
            return (next, false);
        if (!departure.Dependents.IsEmpty || departure.MayBeNeeded)
            return (next with { FreeSince = null, IsNeeded = !departure.Dependents.IsEmpty }, false);
        // Wait one more round: a restart lease is granted only after its request is committed, and a leaving arbiter
        // stays reachable for a moment.
        var since = FreeSince ?? now;
        return (next with { FreeSince = since }, departure.MayGoAtOnce || now - since >= leaseRound);
    }
}
