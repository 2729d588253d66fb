using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>A round that a majority granted.</summary>
/// <param name="Number">Its number.</param>
/// <param name="SentAt">When its request was first sent.</param>
/// <param name="Until">When the resulting lease expires.</param>
/// <param name="Promised">The highest epoch that any responding voter has promised.</param>
internal sealed record LeaseGranted(long Number, TimeSpan SentAt, TimeSpan Until, Epoch Promised);

/// <summary>
/// A boot's side of its lease. Each round has a unique number and is sent once. The lease expires <c>node-ttl</c> after
/// the newest round that a majority granted was sent, no matter when the answers arrived. Times are CLOCK_BOOTTIME.
/// </summary>
internal sealed record LeaseHolder(Boot Boot, TimeSpan NodeTtl)
{
    private const int MaxOpenRounds = 16;

    private sealed record Round(long Number, TimeSpan SentAt, ImmutableSortedDictionary<NodeName, LeaseAnswer> Answers);

    /// <summary>When the lease expires; null before the first grant.</summary>
    public TimeSpan? Until { get; private init; }

    /// <summary>The configuration under which the newest round was granted.</summary>
    public Configuration? Configuration { get; private init; }

    /// <summary>The terms of the restart lease while this daemon is stopping for a restart; otherwise null.</summary>
    public LeaseTerms? Restart { get; init; }

    /// <summary>Each voter's last answer, for status texts.</summary>
    public ImmutableSortedDictionary<NodeName, LeaseRefusal> LastAnswers { get; private init; } =
        ImmutableSortedDictionary<NodeName, LeaseRefusal>.Empty;

    private ImmutableList<Round> Rounds { get; init; } = [];

    // The voters named in answers since the newest grant. The next grant may be impossible without asking them.
    private ImmutableSortedSet<NodeName> Named { get; init; } = [];

    private long LastNumber { get; init; }

    public bool IsHeld(TimeSpan now) => now < Until;

    /// <summary>
    /// The nodes to ask: the voters in the settings and those that answers have named. Before the first grant this
    /// includes the local replica, which may know of others.
    /// </summary>
    public ImmutableSortedSet<NodeName> Voters(ImmutableSortedSet<NodeName> configured) =>
        configured.Union(Named).Union(Configuration?.Voters.Keys ?? [Boot.Node]);

    /// <summary>Whether a round granted the restart lease. Voters grant it once they know its terms.</summary>
    public bool IsForRestart(LeaseGranted granted) => granted.Until - granted.SentAt == Restart?.NodeTtl;

    /// <summary>Begins a round. The request must be sent to every voter at once, and only once.</summary>
    public (LeaseHolder Next, LeaseRequest Request) Begin(TimeSpan now)
    {
        // Rounds are numbered by the boot clock, so that a restarted daemon never reuses a number.
        var number = Math.Max(LastNumber + 1, now.Ticks);
        var round = new Round(number, now, ImmutableSortedDictionary<NodeName, LeaseAnswer>.Empty);
        var rounds = Rounds.Count < MaxOpenRounds ? Rounds : Rounds.RemoveAt(0);
        return (this with { LastNumber = number, Rounds = rounds.Add(round) }, new LeaseRequest(Boot, number));
    }

    /// <summary>Records a voter's answer, and returns the round that it completes, if any.</summary>
    public (LeaseHolder Next, LeaseGranted? Granted) OnAnswer(LeaseAnswer answer)
    {
        var at = Rounds.FindIndex(r => r.Number == answer.Number);
        if (answer.Boot != Boot || at < 0)
            return (this, null);
        var round = Rounds[at] with { Answers = Rounds[at].Answers.SetItem(answer.From.Node, answer) };
        var next = this with
        {
            Rounds = Rounds.SetItem(at, round),
            LastAnswers = LastAnswers.SetItem(answer.From.Node, answer.Refusal),
        };
        var grants = Counted([.. round.Answers.Values]);
        if (grants.IsEmpty)
        {
            var named = answer.Earlier.Append(answer.Configuration).SelectMany(c => c?.Voters.Keys ?? []);
            return (next with { Named = Named.Union(named) }, null);
        }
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

    // A daemon started with a longer TTL may not be admitted with it yet, so the voters time its bound by the old one.
    // A restart lease is only for the stopping daemon: the next may be admitted with a short TTL at any moment.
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
        : string.Join(", ", LastAnswers.Select(a => $"{a.Key} {Describe(a.Value)}"));

    /// <summary>
    /// The grants that make up a lease; empty if there are too few. They must be a majority under every configuration
    /// that one of them considers possible: the newest may never be committed, and the voters of the one committed
    /// instead would not know of it.
    /// </summary>
    private static ImmutableList<LeaseAnswer> Counted(ImmutableArray<LeaseAnswer> answers)
    {
        var generation = answers.Max(a => a.Configuration?.Generation) ?? 0;
        var grants = answers.Where(a => a.IsGranted && a.Configuration?.Generation == generation).ToImmutableList();
        while (!grants.IsEmpty)
        {
            var missed = grants.SelectMany(Known)
                .FirstOrDefault(c => !c.IsMajority(grants.Where(a => a.From.VotesIn(c)).Select(a => a.From.Node)));
            if (missed is null)
                break;
            // The voters that do not know this configuration may still be a majority under their own.
            grants = grants.RemoveAll(a => Known(a).Contains(missed));
        }

        return grants;

        IEnumerable<Configuration> Known(LeaseAnswer answer) =>
            answer.Earlier.Where(c => c.Generation == generation).Append(answer.Configuration!);
    }

    /// <summary>
    /// The highest epoch in which a CRM may be leading with the responders' votes. A node that has lost its vote
    /// without knowing it may have promised itself a higher one. Counting that would void the acting CRM's orders for
    /// ever, and the CRM would never learn of it. Only voters of the last committed configuration are trusted about
    /// later ones, since a node may keep a change for ever that no other has.
    /// </summary>
    private static Epoch Promised(Round round, ImmutableList<LeaseAnswer> grants)
    {
        var committed = grants.Select(a => a.Earlier.IsEmpty ? a.Configuration! : a.Earlier[0]).MaxBy(c => c.Version)!;
        var possible = grants.Where(a => a.From.VotesIn(committed))
            .SelectMany(a => a.Earlier.Append(a.Configuration!))
            .Where(c => c.Version > committed.Version).Append(committed).ToList();
        return round.Answers.Values.Where(a => possible.Exists(a.From.VotesIn))
            .Select(a => a.Promised).DefaultIfEmpty(Epoch.None).Max();
    }

    private static string Describe(LeaseRefusal refusal) => refusal switch
    {
        LeaseRefusal.None => "grants",
        LeaseRefusal.NoVote => "has no vote yet",
        LeaseRefusal.NotAdmitted => "has not admitted this boot",
        LeaseRefusal.Denied => "denies this boot",
        LeaseRefusal.Late => "granted a later request",
        _ => throw new InvariantViolation($"{refusal} is no known answer to a lease request."),
    };
}
