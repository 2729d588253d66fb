using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Node;

/// <summary>A daemon that is being stopped, and stays as long as its vote is needed (<see cref="Departure"/>), but no longer than it can.</summary>
/// <param name="Self">Its node.</param>
/// <param name="IsLogged">Whether the log is to tell that it goes: by a lease for its restart, or a clean leave.</param>
/// <param name="StoppedAt">Since when it is being stopped, on the monotonic clock.</param>
/// <param name="Patience">How long it can stay for others.</param>
internal sealed record StoppedDaemon(NodeName Self, bool IsLogged, TimeSpan StoppedAt, TimeSpan Patience)
{
    // Since when no guest needs its vote.
    private TimeSpan? FreeSince { get; init; }

    /// <summary>The nodes that can renew no lease without it, and run guests; none where it is not missed.</summary>
    public ImmutableSortedSet<NodeName> Dependents { get; private init; } = [];

    /// <summary>Whether it stays for the sake of <see cref="Dependents"/>.</summary>
    public bool IsNeeded { get; private init; }

    /// <summary>Looks again.</summary>
    /// <param name="committed">The committed state.</param>
    /// <param name="members">The members that are heard, with the node itself.</param>
    /// <param name="leaseRound">How long a voter may take to answer who asks for a lease.</param>
    /// <param name="now">The monotonic time.</param>
    /// <returns>Whether it may go.</returns>
    public (StoppedDaemon Next, bool MayGo) Look(ClusterState committed, ImmutableSortedSet<NodeName> members, TimeSpan leaseRound, TimeSpan now)
    {
        var departure = Departure.Of(committed, members, Self);
        var next = this with { Dependents = departure.Dependents, IsNeeded = false };
        if (now >= StoppedAt + Patience)
            return (next, true);
        // Before the log tells that this node goes, it may not tell of another one either that goes before it.
        if (IsLogged && Departure.GoesSince(committed, Self) is null)
            return (next, false);
        if (!departure.Dependents.IsEmpty || departure.MayBeNeeded)
            return (next with { FreeSince = null, IsNeeded = !departure.Dependents.IsEmpty }, false);
        // That a lease for a restart is asked for is committed before the lease is granted. And an arbiter that goes is heard for a moment more.
        var since = FreeSince ?? now;
        return (next with { FreeSince = since }, departure.MayGoAtOnce || now - since >= leaseRound);
    }
}
