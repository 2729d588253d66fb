using System.Collections.Immutable;

namespace AkkaHa.Core.Membership;

/// <summary>
/// Finds the best set of members that can all reach each other: most votes, then most members, then fewest without
/// storage, then the one with the CRM, then most hosts, then the lowest names.
/// Members with the same input compute the same set.
/// </summary>
/// <remarks>
/// This is a maximum clique search (Bron-Kerbosch, with a pivot and bounds). It ends at once if few links are cut.
/// Hundreds of randomly cut links would take too long, so it stops after <see cref="MaxSteps"/> with the best set so
/// far. All members stop at the same set, and none is acted on without the confirmations of its voters.
/// </remarks>
internal static class ConnectedSet
{
    /// <summary>The most members that one cluster may have.</summary>
    public const int MaxMembers = 128;

    private const int MaxSteps = 20_000;

    /// <summary>Finds the best set.</summary>
    /// <param name="members">The members.</param>
    /// <param name="apart">The pairs that cannot reach each other. Pairs with non-members are ignored.</param>
    /// <param name="hasVote">Whether a member's vote counts.</param>
    /// <param name="crm">The member that hosts the CRM, if one is known.</param>
    /// <param name="holding">A member that the set must contain, if any.</param>
    /// <param name="hosts">
    /// The members that are not arbiters. An excluded host may lose its guests; an arbiter has none.
    /// </param>
    /// <param name="lacksStorage">Whether a member has lost a shared storage, and so could run no guest.</param>
    public static ImmutableSortedSet<Peer> Best(
        ImmutableSortedSet<Peer> members, IEnumerable<(Peer, Peer)> apart, Func<Peer, bool> hasVote,
        Peer? crm = null, Peer? holding = null, ImmutableSortedSet<Peer>? hosts = null,
        Func<Peer, bool>? lacksStorage = null)
    {
        if (members.Count > MaxMembers)
            throw new ArgumentOutOfRangeException(
                nameof(members), members.Count, FormattableString.Invariant($"a cluster has at most {MaxMembers} members"));
        var search = new Search(members, apart, hasVote, crm, hosts ?? [], lacksStorage);
        search.Run(holding is { } self ? members.IndexOf(self) : null);
        return search.Best;
    }

    /// <summary>How many votes a set holds.</summary>
    public static int Votes(this ImmutableSortedSet<Peer> set, Electorate electorate) =>
        electorate.VotesOf(set.Select(p => p.Node));

    private sealed class Search
    {
        private readonly ImmutableSortedSet<Peer> _members;
        private readonly UInt128[] _neighbours;
        private readonly UInt128 _votes;
        private readonly UInt128 _crm;
        private readonly UInt128 _hosts;
        private readonly UInt128 _withoutStorage;
        private UInt128 _best;
        private int _steps;

        public Search(
            ImmutableSortedSet<Peer> members, IEnumerable<(Peer, Peer)> apart, Func<Peer, bool> hasVote,
            Peer? crm, ImmutableSortedSet<Peer> hosts, Func<Peer, bool>? lacksStorage)
        {
            _members = members;
            _neighbours = new UInt128[members.Count];
            for (var i = 0; i < members.Count; i++)
            {
                if (hasVote(members[i]))
                    _votes |= Bit(i);
                if (members[i] == crm)
                    _crm = Bit(i);
                if (hosts.Contains(members[i]))
                    _hosts |= Bit(i);
                if (lacksStorage?.Invoke(members[i]) == true)
                    _withoutStorage |= Bit(i);
                _neighbours[i] = All & ~Bit(i);
            }

            foreach (var (one, other) in apart)
            {
                var (i, j) = (members.IndexOf(one), members.IndexOf(other));
                if (i < 0 || j < 0)
                    continue;
                _neighbours[i] &= ~Bit(j);
                _neighbours[j] &= ~Bit(i);
            }
        }

        public ImmutableSortedSet<Peer> Best =>
            [.. Enumerable.Range(0, _members.Count).Where(i => (_best & Bit(i)) != 0).Select(i => _members[i])];

        private UInt128 All => _members.Count == MaxMembers ? UInt128.MaxValue : Bit(_members.Count) - 1;

        public void Run(int? holding)
        {
            if (holding is { } self)
                Extend(Bit(self), _neighbours[self], 0);
            else
                Extend(0, All, 0);
        }

        private void Extend(UInt128 set, UInt128 candidates, UInt128 done)
        {
            if (candidates == 0 && done == 0)
            {
                if (IsBetter(set))
                    _best = set;
                return;
            }

            if (candidates == 0 || ++_steps > MaxSteps || CannotReach(set | candidates))
                return;
            var pivot = Pivot(candidates | done, candidates);
            for (var rest = candidates & ~_neighbours[pivot]; rest != 0;)
            {
                var next = (int)UInt128.TrailingZeroCount(rest);
                rest &= ~Bit(next);
                Extend(set | Bit(next), candidates & _neighbours[next], done & _neighbours[next]);
                candidates &= ~Bit(next);
                done |= Bit(next);
            }
        }

        private int Pivot(UInt128 among, UInt128 candidates)
        {
            var (pivot, most) = (-1, -1);
            for (var rest = among; rest != 0;)
            {
                var i = (int)UInt128.TrailingZeroCount(rest);
                rest &= ~Bit(i);
                var count = Count(candidates & _neighbours[i]);
                if (count > most)
                    (pivot, most) = (i, count);
            }

            return pivot;
        }

        private bool CannotReach(UInt128 all)
        {
            var byVotes = Count(all & _votes).CompareTo(Count(_best & _votes));
            return byVotes < 0 || (byVotes == 0 && Count(all) < Count(_best));
        }

        private bool IsBetter(UInt128 set)
        {
            if (_best == 0)
                return true;
            var difference = Count(set & _votes) - Count(_best & _votes);
            if (difference == 0)
                difference = Count(set) - Count(_best);
            if (difference == 0)
                difference = Count(_best & _withoutStorage) - Count(set & _withoutStorage);
            if (difference == 0)
                difference = Count(set & _crm) - Count(_best & _crm);
            if (difference == 0)
                difference = Count(set & _hosts) - Count(_best & _hosts);
            // Members are numbered by name, so the set that contains the first differing member has the lower names.
            return difference > 0
                || (difference == 0 && set != _best && (set & Bit((int)UInt128.TrailingZeroCount(set ^ _best))) != 0);
        }

        private static UInt128 Bit(int i) => UInt128.One << i;

        private static int Count(UInt128 set) => (int)UInt128.PopCount(set);
    }
}
