using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>A member's stage in its lifecycle.</summary>
internal enum MemberStage
{
    /// <summary>It is not up yet.</summary>
    Joining,

    /// <summary>It is a full member.</summary>
    Up,

    /// <summary>It is leaving, but has not been removed yet.</summary>
    Leaving,
}

/// <summary>This node's view of one member.</summary>
/// <param name="Peer">The member.</param>
/// <param name="Stage">Its stage.</param>
/// <param name="MayHostCrm">Whether the CRM may run there.</param>
/// <param name="IsHeard">Whether this node can reach it.</param>
/// <param name="IsStalled">Whether its heartbeats are missing although its node answers link probes.</param>
/// <param name="IsMissing">Whether it has stopped answering link probes.</param>
internal sealed record MemberSight(
    Peer Peer, MemberStage Stage, bool MayHostCrm, bool IsHeard, bool IsStalled, bool IsMissing);

/// <summary>One member's own view of the cluster at one moment.</summary>
internal sealed record Surroundings
{
    /// <summary>The members that are up or leaving, always including this node.</summary>
    public required ImmutableSortedSet<Peer> Settled { get; init; }

    /// <summary>The members that are not up yet. They belong to no set and delay no decision.</summary>
    public ImmutableSortedSet<Peer> Joining { get; init; } = [];

    /// <summary>The members that this node considers reachable.</summary>
    public required ImmutableSortedSet<Peer> Hears { get; init; }

    /// <summary>The reachable members whose heartbeats are missing although their nodes answer link probes.</summary>
    public ImmutableSortedSet<Peer> Stalled { get; init; } = [];

    /// <summary>
    /// The settled members that have stopped answering link probes: an early sign, which may be transient.
    /// </summary>
    public ImmutableSortedSet<Peer> Missing { get; init; } = [];

    /// <summary>The settled members that may host the CRM, and therefore have access to the fence devices.</summary>
    public ImmutableSortedSet<Peer> Hosts { get; init; } = [];

    /// <summary>The member that hosts the CRM; null where none is known.</summary>
    public Peer? Crm { get; init; }

    /// <summary>Whether this node is a voter with a healthy replica.</summary>
    public bool Votes { get; init; }

    /// <summary>Whether this node cannot write its heartbeat to a shared storage.</summary>
    public bool LacksStorage { get; init; }

    /// <summary>The newest voters according to the local replica, or else the settings.</summary>
    public required Electorate Electorate { get; init; }

    /// <summary>Classifies the members: which are settled, which are joining, and which hosts the CRM.</summary>
    /// <param name="self">This node, which always counts itself as settled.</param>
    /// <param name="members">The members, including this node, oldest first.</param>
    /// <param name="electorate">The newest voters that it knows.</param>
    /// <param name="isSound">Whether its replica is healthy.</param>
    public static Surroundings Of(Peer self, ImmutableArray<MemberSight> members, Electorate electorate, bool isSound)
    {
        ImmutableSortedSet<Peer> Those(Func<MemberSight, bool> which) => [.. members.Where(which).Select(m => m.Peer)];
        var hosts = members.Where(m => m is { Stage: MemberStage.Up, MayHostCrm: true }).ToList();
        return new Surroundings
        {
            Settled = Those(m => m.Stage != MemberStage.Joining).Add(self),
            Joining = Those(m => m.Stage == MemberStage.Joining && m.Peer != self),
            Hears = Those(m => m.Peer != self && m.IsHeard),
            Stalled = Those(m => m.Peer != self && m.IsStalled),
            Missing = Those(m => m.Peer != self && m.IsMissing && m.Stage != MemberStage.Joining),
            Hosts = [.. hosts.Select(m => m.Peer)],
            Crm = hosts.Count == 0 ? null : hosts[0].Peer,
            Votes = isSound && electorate.Voters.Contains(self.Node),
            Electorate = electorate,
        };
    }

    /// <summary>Whether nothing has changed since an earlier view.</summary>
    public bool IsSameAs(Surroundings? earlier) => ReferenceEquals(this, earlier)
        || (earlier is not null && Votes == earlier.Votes && Crm == earlier.Crm && Electorate == earlier.Electorate
            && Settled.IsSameAs(earlier.Settled) && Joining.IsSameAs(earlier.Joining)
            && Hears.IsSameAs(earlier.Hears) && Stalled.IsSameAs(earlier.Stalled)
            && Missing.IsSameAs(earlier.Missing) && Hosts.IsSameAs(earlier.Hosts)
            && LacksStorage == earlier.LacksStorage);
}
