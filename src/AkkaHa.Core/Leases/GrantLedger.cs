using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>
/// A voter's record of its lease grants. It is kept only in memory, so a grant waits for no disk. After a restart, the
/// start time stands in for all earlier grants. Times are CLOCK_BOOTTIME of the voter's host.
/// </summary>
/// <param name="Node">The voter's node.</param>
/// <param name="StartedAt">When the record began.</param>
internal sealed record GrantLedger(NodeName Node, TimeSpan StartedAt)
{
    public static TimeSpan LongestLease { get; } = TimeSpan.FromMinutes(10);

    // Longer than any bound, so that a pruned grant can no longer matter to a proof.
    private static readonly TimeSpan _rememberedFor = TimeSpan.FromHours(2);
    private const int PruneAbove = 256;

    private sealed record Grant(long Number, TimeSpan At);

    private LeaseRoster? Roster { get; init; }

    private TimeSpan ConfigurationSince { get; init; } = StartedAt;

    private ImmutableSortedDictionary<Boot, (long Index, TimeSpan Since)> TermsSince { get; init; } =
        ImmutableSortedDictionary<Boot, (long, TimeSpan)>.Empty;

    private ImmutableSortedDictionary<Boot, Grant> Grants { get; init; } = ImmutableSortedDictionary<Boot, Grant>.Empty;

    /// <summary>
    /// Applies a change of the voter's log, which must happen before the change is acknowledged. The roster is null if
    /// the voter has no vote.
    /// </summary>
    public GrantLedger Follow(LeaseRoster? roster, TimeSpan now)
    {
        if (roster is null)
            return this with { Roster = null };
        return this with
        {
            Roster = roster,
            ConfigurationSince = Roster?.Configuration.Version == roster.Configuration.Version ? ConfigurationSince : now,
            TermsSince = ReferenceEquals(Roster?.Nodes, roster.Nodes)
                ? TermsSince
                : roster.Nodes.Values.ToImmutableSortedDictionary(
                    e => e.Boot,
                    e => TermsSince.TryGetValue(e.Boot, out var known) && known.Index == e.TermsIndex
                        ? known
                        : (e.TermsIndex, now)),
        };
    }

    /// <summary>A boot asks for a lease.</summary>
    public (GrantLedger Next, LeaseAnswer Answer) Ask(LeaseRequest request, TimeSpan now)
    {
        var refusal = Refusal(request);
        var self = Roster?.Self ?? new VoterIdentity(Node, Guid.Empty, 0);
        var answer = new LeaseAnswer(self, request.Boot, request.Number, refusal, Roster?.Configuration, Roster?.Promised ?? Epoch.None)
        {
            Earlier = Roster?.Earlier ?? [],
            GapEpoch = Roster?.GapEpoch ?? 0,
            NodeTtl = refusal == LeaseRefusal.None ? Roster!.Nodes[request.Boot.Node].Ttl : TimeSpan.Zero,
            RestartsAt = refusal == LeaseRefusal.None ? Roster!.Nodes[request.Boot.Node].RestartsAt : null,
        };
        return refusal == LeaseRefusal.None
            ? (Pruned(now) with { Grants = Grants.SetItem(request.Boot, new Grant(request.Number, now)) }, answer)
            : (this, answer);
    }

    /// <summary>The acting CRM asks whether a denied boot must be dead.</summary>
    public BoundAnswer Ask(BoundQuestion question, LeaseSettings settings, TimeSpan now)
    {
        var self = Roster?.Self ?? new VoterIdentity(Node, Guid.Empty, 0);
        if (WhyUnknown(question) is { } whyUnknown)
            return new BoundAnswer(self, question, null, whyUnknown);
        var entry = Roster!.Nodes[question.Boot.Node];
        var terms = entry.Terms.With(entry.Freeze);
        var longestTtl = entry.Terms.NodeTtl > settings.NodeTtl ? entry.Terms.NodeTtl : settings.NodeTtl;
        var lease = Remaining(question.Boot, longestTtl * (1 + settings.Drift), now);
        return CannotCount(question, terms, settings) is { } reason
            ? new BoundAnswer(self, question, null, reason) { LeaseLeft = lease }
            : new BoundAnswer(self, question, Remaining(question.Boot, settings.Bound(terms), now), null) { LeaseLeft = lease };
    }

    /// <summary>The roster entry of the boot in question; null if the voter cannot attest that denial.</summary>
    internal RollEntry? EntryOf(BoundQuestion question) =>
        WhyUnknown(question) is null ? Roster!.Nodes[question.Boot.Node] : null;

    private LeaseRefusal Refusal(LeaseRequest request) =>
        Roster is not { } roster ? LeaseRefusal.NoVote
        : !roster.Nodes.TryGetValue(request.Boot.Node, out var entry) || entry.Boot != request.Boot ? LeaseRefusal.NotAdmitted
        : entry.DenialIndex is not null ? LeaseRefusal.Denied
        : Grants.TryGetValue(request.Boot, out var last) && request.Number < last.Number ? LeaseRefusal.Late
        : LeaseRefusal.None;

    private string? WhyUnknown(BoundQuestion question) =>
        Roster is not { } roster ? $"{Node} has no vote now"
        : roster.Promised != question.Epoch
            ? $"{Node} has promised epoch {roster.Promised}, but the request is from epoch {question.Epoch}"
        : roster.Configuration.Version != question.Configuration
            ? $"{Node} uses configuration {roster.Configuration.Version}, not {question.Configuration}"
        : !roster.Nodes.TryGetValue(question.Boot.Node, out var entry) || entry.Boot != question.Boot
            ? $"the log of {Node} does not admit {question.Boot}"
        : entry.DenialIndex != question.DenialIndex
            ? FormattableString.Invariant(
                $"the log of {Node} does not hold the denial of {question.Boot} at entry {question.DenialIndex}")
        // The same index could hold another denial, in a deposed CRM's tail that will be truncated.
        : question.DenialIndex > roster.CommitIndex
            ? FormattableString.Invariant($"{Node} has not seen entry {question.DenialIndex} committed yet")
        : null;

    private string? CannotCount(BoundQuestion question, LeaseTerms terms, LeaseSettings settings) =>
        !terms.IsArmed ? $"{question.Boot} was admitted without an armed watchdog"
        : !question.CountsStorage && Roster!.Nodes[question.Boot.Node].Freeze is { Areas.IsEmpty: false }
            ? "the CRM runs a version without the storage heartbeat"
        : settings.Bound(terms) >= _rememberedFor ? $"the bound of {question.Boot} is longer than {Node} remembers its grants"
        : null;

    private TimeSpan Remaining(Boot boot, TimeSpan span, TimeSpan now)
    {
        // The configuration and the terms count too. A majority that granted under older ones need not overlap the
        // current majority, but it granted before this voter learned of the newer ones.
        var since = Latest(StartedAt, ConfigurationSince, TermsSince[boot].Since, Grants.GetValueOrDefault(boot)?.At ?? StartedAt);
        var remaining = since + span - now;
        return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
    }

    private GrantLedger Pruned(TimeSpan now) =>
        Grants.Count < PruneAbove
            ? this
            : this with { Grants = Grants.RemoveRange(Grants.Where(g => now - g.Value.At > _rememberedFor).Select(g => g.Key)) };

    private static TimeSpan Latest(params ReadOnlySpan<TimeSpan> times)
    {
        var latest = times[0];
        foreach (var time in times)
            latest = time > latest ? time : latest;
        return latest;
    }
}
