using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>
/// One member's <c>vote-majority</c> resolver. It collects reachability reports, finds the set that stays, and acts
/// only once a majority of the expected votes has confirmed that set. Each voter is bound to one set at a time.
/// </summary>
/// <remarks>
/// Safety depends on the confirmations alone: two sets in force at the same time would share a voter, which confirms
/// only one. That all members compute the same set only ensures that it gets its confirmations.
/// </remarks>
/// <param name="Self">This member.</param>
/// <param name="Settings">The timing.</param>
/// <param name="StartedAt">
/// When this resolver started. It confirms nothing until any confirmation by its predecessor on this member has
/// expired.
/// </param>
internal sealed record VoteMajority(Peer Self, ResolverSettings Settings, TimeSpan StartedAt)
{
    private Reports Reports { get; init; } = new();

    /// <summary>When a member made its last report; null if that has expired.</summary>
    public TimeSpan? HeardAt(Peer member) => Reports.MadeAt(member);

    private Links Links { get; init; } = new(Settings);

    private PowerWatch Power { get; init; } = new();

    private Binding? Bound { get; init; }

    private Round? Open { get; init; }

    /// <summary>The longest round trip to a member over a slow link; zero if there is none.</summary>
    public TimeSpan LinkDelay { get; init; }

    /// <summary>The verdict of the last check.</summary>
    public Verdict Verdict { get; private init; } = new Verdict.Keep();

    /// <summary>The newest voters that any member reports.</summary>
    public Electorate? Electorate { get; private init; }

    /// <summary>The unresponsive members that any member has read as off.</summary>
    public ImmutableSortedSet<Peer> Off => Reports.Off;

    /// <summary>A marker that is replaced whenever a member's report changes.</summary>
    public object News => Reports.Content;

    /// <summary>
    /// The last check, if all members could reach each other. With the same input, the next would end the same.
    /// </summary>
    private SteadyState? Steady { get; init; }

    private sealed record SteadyState(Surroundings View, ImmutableSortedSet<Peer> Others, object Content, TimeSpan ReportedAt)
    {
        public ResolverStep Repeat(HearingReport own) => new ResolverStep.Report(Others, [new DatedReport(own, TimeSpan.Zero)]);
    }

    private sealed record Binding(ImmutableSortedSet<Peer> Set, TimeSpan Until);

    private sealed record Round(
        long Id, ImmutableSortedSet<Peer> Set, ImmutableSortedSet<Peer> Others, Electorate Electorate, TimeSpan StartedAt)
    {
        public ImmutableSortedSet<NodeName> Confirmed { get; init; } = [];

        // The shortest that was proposed or granted.
        public TimeSpan Extension { get; init; }
    }

    /// <summary>Records reports of other members, direct or relayed.</summary>
    public VoteMajority Heard(IReadOnlyList<DatedReport> reports, TimeSpan now)
    {
        var all = Reports;
        // There is usually a single report, for which an enumerator would double the work.
        for (var i = 0; i < reports.Count; i++)
        {
            if (reports[i] is { } dated && dated.Report.From != Self && dated.Age >= TimeSpan.Zero)
                all = all.With(dated.Report, now - dated.Age);
        }

        return ReferenceEquals(all, Reports) ? this : this with { Reports = all };
    }

    /// <summary>Checks the links, reports to the other members, and acts on the verdict.</summary>
    public (VoteMajority Next, ImmutableList<ResolverStep> Steps) Look(Surroundings seen, TimeSpan now)
    {
        var steady = Steady is { } last && ReferenceEquals(last.Content, Reports.Content) && seen.IsSameAs(last.View) ? last : null;
        if (steady is not null && now - steady.ReportedAt < ResolverSettings.RepeatInterval)
            return (this, []);
        var members = seen.Settled.Union(seen.Joining);
        // If only datagrams are blocked, reports over TCP still show that a member is alive.
        var gone = Silent(seen.Missing, PowerWatch.GoneFor, now);
        var quiet = Silent(seen.Missing, PowerWatch.QuietFor, now);
        var (power, read) = Power.Check(Self, seen with { Missing = quiet }, Reports.Newest(seen.Electorate), now);
        var own = new HearingReport(Self, now.Ticks, seen.Hears, seen.Votes, seen.Electorate)
        {
            Stalled = seen.Stalled,
            Missing = gone,
            Off = power.Off,
            LacksStorage = seen.LacksStorage,
        };
        var reports = Reports.Without(peer => !members.Contains(peer), now, Settings.ReportTtl).With(own, now);
        if (steady is not null && ReferenceEquals(steady.Content, reports.Content))
            return (this with { Reports = reports, Steady = steady with { ReportedAt = now } }, [steady.Repeat(own)]);
        var apart = reports.Apart(members);
        var links = Links.Observe(members, apart, peer => reports.Of(peer) is not null, now);
        var next = this with { Reports = reports, Links = links, Power = power, Electorate = reports.Newest(seen.Electorate) };
        next = next with { Verdict = next.Decide(seen with { Missing = gone }, now) };
        var others = members.Remove(Self);
        var relayed = reports.InNeedOfRelays(apart);
        var isSteady = next.Verdict is Verdict.Keep && seen.Missing.IsEmpty && links.AllConnected(now) && relayed.Count == 0;
        next = next with { Steady = isSteady ? new SteadyState(seen, others, reports.Content, now) : null };
        var (acted, steps) = next.Act(now);
        var powerReadings = read.Select(p => new ResolverStep.ReadPower(p, now));
        return (acted, [.. SendReports(others, reports.Dated(now), relayed), .. steps, .. powerReadings]);
    }

    /// <summary>How long until a member that reads off has been silent for long enough; null if none is awaited.</summary>
    internal TimeSpan? UntilGone(TimeSpan now) => Off is { IsEmpty: false } off
        ? off.Select(peer => Reports.MadeAt(peer) + PowerWatch.GoneFor - now).Where(left => left > TimeSpan.Zero).Min()
        : null;

    private ImmutableSortedSet<Peer> Silent(ImmutableSortedSet<Peer> missing, TimeSpan time, TimeSpan now) =>
        missing.IsEmpty ? missing : [.. missing.Where(p => Reports.IsSilent(p, time, now))];

    /// <summary>Records that a member's fence devices have read off. The next check acts on it.</summary>
    public VoteMajority FoundOff(ResolverStep.ReadPower reading) =>
        this with { Power = Power.FoundOff(reading.Member, reading.AskedAt), Steady = null };

    /// <summary>Records that a reading has ended, whatever it found.</summary>
    internal VoteMajority ReadingEnded(ResolverStep.ReadPower reading, TimeSpan now) =>
        this with { Power = Power.Ended(reading.Member, reading.AskedAt, now) };

    /// <summary>
    /// Relays reports only between members whose link is cut or stalled; all others get just this member's own report.
    /// More would fill the connections just when packet loss leaves little bandwidth, and delay the heartbeats.
    /// </summary>
    private IEnumerable<ResolverStep> SendReports(
        ImmutableSortedSet<Peer> others, ImmutableList<DatedReport> known, HashSet<(Peer, Peer)> apart)
    {
        var cutOff = apart.ToLookup(pair => pair.Item1, pair => pair.Item2);
        var cutOffToo = apart.ToLookup(pair => pair.Item2, pair => pair.Item1);
        var inNeed = others.Where(to => cutOff.Contains(to) || cutOffToo.Contains(to)).ToImmutableSortedSet();
        yield return new ResolverStep.Report(others.Except(inNeed), [.. known.Where(r => r.Report.From == Self)]);
        foreach (var to in inNeed)
            yield return new ResolverStep.Report([to], [.. known.Where(r => r.Report.From == Self
                || cutOff[to].Contains(r.Report.From) || cutOffToo[to].Contains(r.Report.From))]);
    }

    /// <summary>Another member proposes a set.</summary>
    public (VoteMajority Next, SetAnswer Answer) Proposed(SetProposal proposal, Surroundings seen, TimeSpan now)
    {
        if (Refuse(proposal, seen, now) is { } reason)
            return (this, new SetAnswer(Self, proposal.Round, reason));
        var extension = Shorter(proposal.Extension, ResolverSettings.MaxExtension);
        var until = now + Settings.ConfirmationTtl + extension;
        var binding = Bound is { } longer && longer.Until > until ? longer : new Binding(proposal.Set, until);
        return (this with { Bound = binding }, new SetAnswer(Self, proposal.Round, null) { Extension = extension });
    }

    /// <summary>A voter answered a proposal of this member.</summary>
    public (VoteMajority Next, ImmutableList<ResolverStep> Steps) Answered(SetAnswer answer, TimeSpan now)
    {
        if (Open is not { } round || answer.Round != round.Id || answer.Refusal is not null || !round.Set.Contains(answer.From))
            return (this, []);
        var confirmed = round with
        {
            Confirmed = round.Confirmed.Add(answer.From.Node),
            Extension = Shorter(round.Extension, answer.Extension),
        };
        return (this with { Open = confirmed }).Count(now);
    }

    private string? Refuse(SetProposal proposal, Surroundings view, TimeSpan now)
    {
        var electorate = Reports.Newest(view.Electorate);
        if (proposal.Version < electorate.Version)
            return $"{Self} knows the newer configuration {electorate.Version}";
        if (!view.Votes)
            return $"the replica of {Self} cannot vote";
        if (!proposal.Set.Contains(Self))
            return $"{Self} would be excluded";
        if (proposal.Set.FirstOrDefault(p => p != Self && !view.Hears.Contains(p)) is { Node.Value.Length: > 0 } silent)
            return $"{Self} cannot reach {silent}";
        if (now - StartedAt < Settings.ConfirmationTtl)
            return $"the resolver of {Self} has just started and may be bound by what it confirmed before";
        return Bound is { } bound && now < bound.Until && !bound.Set.SetEquals(proposal.Set)
            ? $"{Self} has confirmed {Names(bound.Set)} and is bound to it for {(bound.Until - now).TotalSeconds:0.0} s more"
            : null;
    }

    private Verdict Decide(Surroundings view, TimeSpan now)
    {
        var electorate = Electorate!;
        var off = WithoutPower(view, electorate);
        var settled = view.Settled.Except(off);
        var cut = Links.Apart(withChanging: false, now);
        bool IsVoter(Peer p) => electorate.Voters.Contains(p.Node);
        bool HasVote(Peer p) => IsVoter(p) && Reports.Of(p) is { Votes: true };

        var withSelf = ConnectedSet.Best(settled, cut, IsVoter, view.Crm, Self);
        if (withSelf.Count < settled.Count && withSelf.Votes(electorate) < electorate.Majority)
        {
            return new Verdict.Leave(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{Self} can reach at most {Names(withSelf)}, which is {withSelf.Votes(electorate)} of "
                    + $"{electorate.Voters.Count} votes, and {electorate.Majority} are needed"));
        }

        bool LacksStorage(Peer p) => Reports.Of(p) is { LacksStorage: true };
        ImmutableSortedSet<Peer> Best(IEnumerable<(Peer, Peer)> apart) =>
            ConnectedSet.Best(settled, apart, HasVote, view.Crm, hosts: view.Hosts, lacksStorage: LacksStorage);
        var best = Best(cut);
        var bestWithoutChanging = Best(Links.Apart(withChanging: true, now));
        if (!best.SetEquals(bestWithoutChanging))
            return new Verdict.Wait($"links are changing: {Links.Describe(LinkCondition.Changing, now)}");
        // A joining member that is cut off from one that stays would keep all other joining members from coming up.
        var others = view.Settled.Except(best)
            .Union(view.Joining.Where(j => best.Any(p => Links.Between(p, j, now) == LinkCondition.Cut)));
        if (others.IsEmpty)
            return new Verdict.Keep();
        var votes = best.Where(HasVote).ToImmutableSortedSet().Votes(electorate);
        var why = string.Create(
            CultureInfo.InvariantCulture,
            $"{Names(best)} can reach each other and have {votes} of {electorate.Voters.Count} votes; cut links: "
            + $"{Links.Describe(LinkCondition.Cut, now)}")
            + (off.IsEmpty ? "" : $"; the fence devices of {Names(off)} report power off");
        if (votes < electorate.Majority)
            return new Verdict.Wait(FormattableString.Invariant($"{why}; {electorate.Majority} votes are needed"));
        return best.Min == Self ? new Verdict.Propose(best, others, why) : new Verdict.Follow(why);
    }

    /// <summary>
    /// The members to treat as off: they belong to no set, and their links need not stabilize. A device may be wrong
    /// for a moment, so all other members must report them missing too. Readings are ignored if no majority would
    /// remain.
    /// </summary>
    private ImmutableSortedSet<Peer> WithoutPower(Surroundings view, Electorate electorate)
    {
        if (view.Missing.IsEmpty || Reports.Off.IsEmpty)
            return [];
        var others = view.Settled.Except(view.Missing);
        bool IsMissingForAll(Peer p) => others.All(o => Reports.Of(o)?.Missing.Contains(p) == true);
        ImmutableSortedSet<Peer> off = [.. Reports.Off.Intersect(view.Missing).Where(IsMissingForAll)];
        return off.IsEmpty || view.Settled.Except(off).Votes(electorate) < electorate.Majority ? [] : off;
    }

    private (VoteMajority Next, ImmutableList<ResolverStep> Steps) Act(TimeSpan now)
    {
        switch (Verdict)
        {
            case Verdict.Leave leave:
                return (this with { Open = null }, [new ResolverStep.Down([Self], leave.Why)]);
            case Verdict.Propose propose:
                return Propose(propose, now);
            default:
                return (this with { Open = null }, []);
        }
    }

    private (VoteMajority Next, ImmutableList<ResolverStep> Steps) Propose(Verdict.Propose verdict, TimeSpan now)
    {
        var electorate = Electorate!;
        var round = Open;
        bool IsStillValid(Round open) => open.Set.SetEquals(verdict.Set) && open.Others.SetEquals(verdict.Others)
            && open.Electorate == electorate && IsInTime(open, now);
        if (round is null || !IsStillValid(round))
            round = new Round(now.Ticks, verdict.Set, verdict.Others, electorate, now) { Extension = 2 * LinkDelay };
        var proposal = new SetProposal(Self, round.Id, round.Set, electorate.Version) { Extension = round.Extension };
        var voters = round.Set.Where(p => electorate.Voters.Contains(p.Node) && !round.Confirmed.Contains(p.Node))
            .ToImmutableSortedSet();
        return (this with { Open = round }, [new ResolverStep.Propose(voters, proposal)]);
    }

    // The other half of the TTL lets the voters learn who was downed before they may confirm another set.
    private bool IsInTime(Round round, TimeSpan now) =>
        now - round.StartedAt <= (Settings.ConfirmationTtl + round.Extension) / 2;

    private static TimeSpan Shorter(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private (VoteMajority Next, ImmutableList<ResolverStep> Steps) Count(TimeSpan now)
    {
        var round = Open!;
        if (!round.Electorate.IsMajority(round.Confirmed) || !IsInTime(round, now))
            return (this, []);
        var down = new ResolverStep.Down(round.Others, Verdict.Why) { Off = Reports.Off.Intersect(round.Others) };
        return (this with { Open = null }, [down]);
    }

    private static string Names(IEnumerable<Peer> peers) => $"{{{string.Join(' ', peers)}}}";
}
