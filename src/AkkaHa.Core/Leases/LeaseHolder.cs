using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>A round that a majority granted.</summary>
/// <param name="Number">Its number.</param>
/// <param name="SentAt">When its request was first sent.</param>
/// <param name="Until">When the lease that it gives ends.</param>
/// <param name="Promised">The highest epoch that any voter who answered has promised.</param>
internal sealed record LeaseGranted(long Number, TimeSpan SentAt, TimeSpan Until, Epoch Promised);

/// <summary>
/// A boot's side of its lease. Each round has a number of its own and is sent once; the lease ends <c>node-ttl</c> after the sending of the
/// newest round that a majority of the voters granted, whenever their answers came. Times are CLOCK_BOOTTIME.
/// </summary>
/// <param name="Boot">The boot.</param>
/// <param name="NodeTtl">How long a lease lasts.</param>
internal sealed record LeaseHolder(Boot Boot, TimeSpan NodeTtl)
{
    private const int MaxOpenRounds = 16;

    private sealed record Round(long Number, TimeSpan SentAt, ImmutableSortedDictionary<NodeName, LeaseAnswer> Answers);

    /// <summary>When the lease ends; null before the first.</summary>
    public TimeSpan? Until { get; private init; }

    /// <summary>The configuration under which the newest round was granted: whom to ask.</summary>
    public Configuration? Configuration { get; private init; }

    /// <summary>The terms for the restart that this daemon is about to make way for; null while it runs on.</summary>
    public LeaseTerms? Restart { get; init; }

    /// <summary>What each voter answered last, for people.</summary>
    public ImmutableSortedDictionary<NodeName, LeaseRefusal> LastAnswers { get; private init; } = ImmutableSortedDictionary<NodeName, LeaseRefusal>.Empty;

    private ImmutableList<Round> Rounds { get; init; } = [];

    // The voters that answers have named since the newest grant. Without their answers there may never be a grant that tells of them.
    private ImmutableSortedSet<NodeName> Named { get; init; } = [];

    private long LastNumber { get; init; }

    /// <summary>Whether a lease is held.</summary>
    public bool IsHeld(TimeSpan now) => now < Until;

    /// <summary>Whom to ask: those that the settings name, and those that the log has told. Before the first grant the own replica may know of others.</summary>
    public ImmutableSortedSet<NodeName> Voters(ImmutableSortedSet<NodeName> configured) => configured.Union(Named).Union(Configuration?.Voters.Keys ?? [Boot.Node]);

    /// <summary>Whether a round gave the lease for the restart. The voters grant it once they know of its terms.</summary>
    public bool IsForRestart(LeaseGranted granted) => granted.Until - granted.SentAt == Restart?.NodeTtl;

    /// <summary>Begins a round; the request is to be sent at once, and once only, to every voter.</summary>
    public (LeaseHolder Next, LeaseRequest Request) Begin(TimeSpan now)
    {
        // The clock of the boot numbers the rounds, so that no daemon of this boot uses the number of an earlier one.
        var number = Math.Max(LastNumber + 1, now.Ticks);
        var round = new Round(number, now, ImmutableSortedDictionary<NodeName, LeaseAnswer>.Empty);
        var rounds = Rounds.Count < MaxOpenRounds ? Rounds : Rounds.RemoveAt(0);
        return (this with { LastNumber = number, Rounds = rounds.Add(round) }, new LeaseRequest(Boot, number));
    }

    /// <summary>A voter answered.</summary>
    /// <returns>The round that this answer completes; null if it completes none.</returns>
    public (LeaseHolder Next, LeaseGranted? Granted) Hear(LeaseAnswer answer)
    {
        var at = Rounds.FindIndex(r => r.Number == answer.Number);
        if (answer.Boot != Boot || at < 0)
            return (this, null);
        var round = Rounds[at] with { Answers = Rounds[at].Answers.SetItem(answer.From.Node, answer) };
        var next = this with { Rounds = Rounds.SetItem(at, round), LastAnswers = LastAnswers.SetItem(answer.From.Node, answer.Refusal) };
        var grants = Counted([.. round.Answers.Values]);
        if (grants.IsEmpty)
            return (next with { Named = Named.Union(answer.Earlier.Append(answer.Configuration).SelectMany(c => c?.Voters.Keys ?? [])) }, null);
        var promised = Promised(round, grants);
        var ttl = grants.Min(TtlBy);
        var granted = new LeaseGranted(round.Number, round.SentAt, round.SentAt + ttl, promised);
        return (next with
        {
            // Earlier rounds could only give a lease that ends earlier.
            Rounds = next.Rounds.RemoveRange(0, at + 1),
            Named = [],
            Until = Until > granted.Until ? Until : granted.Until,
            Configuration = grants.Select(a => a.Configuration!).MaxBy(c => c.Version),
        }, granted);
    }

    // A daemon that was started with longer leases has not been admitted with them yet: the voters count its bound by the old ones. And a lease for a restart is
    // for the daemon that ends: the next one may be admitted with short ones at any moment.
    private TimeSpan TtlBy(LeaseAnswer answer)
    {
        var own = Restart is { RestartsAt: { } at } restart && answer.RestartsAt == at ? restart.NodeTtl : NodeTtl;
        return answer.NodeTtl < own ? answer.NodeTtl : own;
    }

    /// <summary>Why there is no lease, as one phrase that names the voters.</summary>
    public string WaitsFor() => LastAnswers.IsEmpty
        ? "no voter has answered"
        : LastAnswers.Values.All(refusal => refusal == LeaseRefusal.None)
        ? $"responses from {string.Join(", ", LastAnswers.Keys)} arrive too late; "
            + "the network or a host may be overloaded"
        : string.Join(", ", LastAnswers.Select(a => $"{a.Key} {Word(a.Value)}"));

    /// <summary>
    /// The grants that give a lease; none where too few have come. They must be a majority under every configuration that can be in force for
    /// one of them: the newest may be one that was never committed, and the voters of what was committed instead know nothing of it.
    /// </summary>
    private static ImmutableList<LeaseAnswer> Counted(ImmutableArray<LeaseAnswer> answers)
    {
        var generation = answers.Max(a => a.Configuration?.Generation) ?? 0;
        var grants = answers.Where(a => a.IsGranted && a.Configuration?.Generation == generation).ToImmutableList();
        while (!grants.IsEmpty)
        {
            var missed = grants.SelectMany(Known).FirstOrDefault(c => !c.IsMajority(grants.Where(a => a.From.VotesIn(c)).Select(a => a.From.Node)));
            if (missed is null)
                break;
            // Without those who know it the others may still be enough by what they know.
            grants = grants.RemoveAll(a => Known(a).Contains(missed));
        }

        return grants;

        IEnumerable<Configuration> Known(LeaseAnswer answer) => answer.Earlier.Where(c => c.Generation == generation).Append(answer.Configuration!);
    }

    /// <summary>
    /// The highest epoch that a CRM may lead in by the votes of those who answered. Who lost its vote and does not know it may have promised itself
    /// one in vain: counted, it would make the orders of the acting CRM void for ever, and that one never hears of it. Only the voters of what is
    /// known as committed are believed about what came after it: a change that nobody else has may stay with its node for ever.
    /// </summary>
    private static Epoch Promised(Round round, ImmutableList<LeaseAnswer> grants)
    {
        var committed = grants.Select(a => a.Earlier.IsEmpty ? a.Configuration! : a.Earlier[0]).MaxBy(c => c.Version)!;
        var possible = grants.Where(a => a.From.VotesIn(committed))
            .SelectMany(a => a.Earlier.Append(a.Configuration!)).Where(c => c.Version > committed.Version).Append(committed).ToList();
        return round.Answers.Values.Where(a => possible.Exists(a.From.VotesIn)).Select(a => a.Promised).DefaultIfEmpty(Epoch.None).Max();
    }

    private static string Word(LeaseRefusal refusal) => refusal switch
    {
        LeaseRefusal.None => "grants",
        LeaseRefusal.NoVote => "has no vote yet",
        LeaseRefusal.NotAdmitted => "has not admitted this boot",
        LeaseRefusal.Denied => "denies this boot",
        LeaseRefusal.Late => "granted a later request",
        _ => throw new InvariantViolation($"{refusal} is no known answer to a lease request."),
    };
}
