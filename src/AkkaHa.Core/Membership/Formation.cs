using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>What a node answers to one that looks for a cluster.</summary>
/// <param name="Node">Who answers.</param>
/// <param name="Incarnation">The uid of its actor system.</param>
/// <param name="Standing">Where it stands.</param>
/// <param name="Generation">The newest generation that it knows; 0 before genesis.</param>
public sealed record FormationAnswer(NodeName Node, long Incarnation, FormationStanding Standing, long Generation)
{
    /// <summary>The voters that its own replica knows, and nothing that it was told; null before genesis.</summary>
    public Electorate? Electorate { get; init; }

    /// <summary>The newest voters that it knows as committed; null before genesis, and from released nodes.</summary>
    public Configuration? Committed { get; init; }

    /// <summary>Whether its replica has no vote to give, though its node may have one.</summary>
    public bool HasNoVote { get; init; }

    /// <summary>The replica that <see cref="Electorate"/> names for the node that asked; empty if it names none, and from released nodes.</summary>
    public Guid YourReplica { get; init; }

    /// <summary>What it has set of that which all nodes must have alike.</summary>
    public Agreement Agreement { get; init; } = Agreement.None;

    /// <summary>
    /// The voters that whoever hears this answer must never forget; null if it tells of none. A released node does not say which change of them is committed, but no
    /// quorate cluster is in a generation that could be taken back.
    /// </summary>
    public Configuration? ToRemember => Committed ?? (Standing == FormationStanding.Quorate && Electorate is { Version.Generation: > 1 } electorate
        ? new Configuration(electorate.Version.Generation, -1, electorate.Voters.ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.Empty, 0)))
        : null);
}

/// <summary>Where a node stands with regard to a cluster.</summary>
public enum FormationStanding
{
    /// <summary>It is in none and looks for one.</summary>
    Outside,

    /// <summary>It forms one, or joined one that has no majority yet.</summary>
    Forming,

    /// <summary>It is a member of a cluster with a majority of the votes.</summary>
    Quorate,
}

/// <summary>What a node does next on its way into a cluster.</summary>
public abstract record FormationStep
{
    private FormationStep()
    {
    }

    /// <summary>Ask all configured nodes where they stand.</summary>
    public sealed record Ask : FormationStep;

    /// <summary>Ask these voters for an exclusive promise.</summary>
    /// <param name="Round">Names the request; an answer to another one does not count.</param>
    /// <param name="Voters">The voters to ask, without oneself.</param>
    public sealed record RequestPromises(long Round, ImmutableSortedSet<NodeName> Voters) : FormationStep;

    /// <summary>Form a new cluster with oneself as the first member.</summary>
    public sealed record Form : FormationStep;

    /// <summary>Join the cluster that a node is in.</summary>
    /// <param name="Contact">The node to join through.</param>
    public sealed record Join(NodeName Contact) : FormationStep;

    /// <summary>Begin anew with another actor system.</summary>
    public sealed record StartOver(string Why) : FormationStep;
}

/// <summary>
/// How a node that is in no cluster finds or forms one. It joins a quorate cluster if there is one. Otherwise the lowest name of a
/// majority collects exclusive, expiring promises from a majority of the votes and forms one; no node ever forms a cluster alone.
/// </summary>
/// <param name="Self">This node.</param>
/// <param name="Configured">The voters that the node's settings name: they count while no configuration of a log is known.</param>
/// <param name="Settings">Its times.</param>
public sealed record Formation(NodeName Self, ImmutableSortedSet<NodeName> Configured, FormationSettings Settings)
{
    /// <summary>The voters that count: the newest that this node's own replica or the fresh answer of another one knows.</summary>
    public Electorate Electorate { get; private init; } = new(ConfigurationVersion.None, Configured);

    /// <summary>The voters that this node's own replica knows.</summary>
    public Electorate Own { get; private init; } = new(ConfigurationVersion.None, Configured);

    /// <summary>Whether this node's replica is up, and has a vote by what it knows itself.</summary>
    public bool IsSound { get; init; } = true;

    /// <summary>This node's replica, if newer voters than it knows may count on it; empty while it is not up, and when it has forgotten something.</summary>
    public Guid Replica { get; init; }

    /// <summary>Whether this node's vote can be given.</summary>
    public bool CanVote => IsSound || IsNamed;

    /// <summary>Whether its replica is up and has no vote, though the node may have one.</summary>
    public bool HasNoVote => !CanVote && Own.Version != ConfigurationVersion.None;

    /// <summary>The newest voters that its replica has on disk as committed.</summary>
    public ConfigurationVersion Remembers { get; private init; } = ConfigurationVersion.None;

    /// <summary>When it began to look.</summary>
    public TimeSpan StartedAt { get; init; }

    /// <summary>What this node has set of that which all nodes must have alike.</summary>
    public Agreement Agreement { get; init; } = Agreement.None;

    /// <summary>Whether the operator lets this node join others that have it set differently, while he changes it node by node.</summary>
    public bool MayDiffer { get; init; }

    /// <summary>Who exchanges nothing any more with this node's actor system, and since when; null while nobody is known to.</summary>
    public (NodeName By, TimeSpan Since)? Quarantine { get; private init; }

    /// <summary>The cluster that the records beside this node's disks name; null where none is known. Until a configuration is committed, the newest one tells.</summary>
    /// <param name="committed">The newest configuration that is known as committed; null if none is.</param>
    /// <param name="newest">The newest one in the log, committed or not; null before genesis.</param>
    public static Guid? ClusterOf(Configuration? committed, Configuration? newest) => (committed ?? newest) is { } known && known.ClusterId != Guid.Empty ? known.ClusterId : null;

    /// <summary>The voters that are told to others: only what the own replica says, since hearsay would go round for ever. Before genesis everybody has those of the settings.</summary>
    public Electorate? Told => Own.Version == ConfigurationVersion.None ? null : Own;

    private ImmutableSortedSet<NodeName> Voters => Electorate.Voters;

    // A leader that gave this replica its vote back may have died before it could say so. Nobody but this node can help it to a majority then.
    private bool IsNamed => Replica != Guid.Empty && Named.Contains(Replica);

    // The replica that the newest voters name for this node, by all who know them while this one does not. A released node says nothing of it.
    private ImmutableHashSet<Guid> Named { get; init; } = [];

    // Since when there have been enough candidates.
    private TimeSpan? MajoritySince { get; init; }

    private ImmutableSortedDictionary<NodeName, (FormationAnswer Answer, TimeSpan At)> Answers { get; init; } =
        ImmutableSortedDictionary<NodeName, (FormationAnswer, TimeSpan)>.Empty;

    private (NodeName To, TimeSpan Until)? Promised { get; init; }

    private long Round { get; init; }

    private TimeSpan RoundStartedAt { get; init; }

    private ImmutableSortedSet<NodeName> Grants { get; init; } = [];

    private bool Settled { get; init; }

    private int Needed => Majorities.Of(Voters.Count);

    /// <summary>
    /// Takes note of what the own replica knows. A node that is in a cluster goes by it alone, unless an operator has begun a newer generation:
    /// the log brings it what is new, and takes back what was never committed.
    /// </summary>
    public Formation Knowing(Electorate own, TimeSpan now)
    {
        var next = this with { Own = own };
        return !Settled ? next.Recount(now)
            : own.Version != ConfigurationVersion.None && own.Version.Generation >= Electorate.Version.Generation ? next with { Electorate = own }
            : next;
    }

    /// <summary>Its replica has committed voters on disk.</summary>
    public Formation Remembering(ConfigurationVersion version) => version > Remembers ? this with { Remembers = version } : this;

    /// <summary>Whether its replica has yet to write down voters that others have committed. It is told with every answer until they are on disk: it may not be up yet.</summary>
    public bool MustRemember(Configuration? committed) => committed is not null && committed.Version > Remembers;

    /// <summary>Where this node stands.</summary>
    /// <param name="members">The members of the cluster that it is in.</param>
    /// <param name="reachable">Those that are heard.</param>
    /// <param name="isLeaving">Whether it leaves that cluster: who joined it then would be left alone with its cluster.</param>
    public FormationStanding Standing(ImmutableSortedSet<NodeName> members, ImmutableSortedSet<NodeName> reachable, bool isLeaving = false) =>
        isLeaving ? FormationStanding.Forming
        : members.Contains(Self) && Electorate.IsMajority(reachable) ? FormationStanding.Quorate
        : Settled ? FormationStanding.Forming : FormationStanding.Outside;

    // Nothing that was heard is remembered longer than its answer counts: a change of the voters that was never committed goes as it came.
    private Formation Recount(TimeSpan now)
    {
        if (Settled)
            return this;
        var newest = Fresh(now).Select(a => a.Electorate).OfType<Electorate>().Prepend(Own).MaxBy(e => e.Version)!;
        var next = this with { Named = newest == Own ? [] : [.. Fresh(now).Where(a => a.Electorate?.Version == newest.Version).Select(a => a.YourReplica)] };
        return newest == Electorate
            ? next
            : next with { Electorate = newest, Grants = [], Promised = newest.Version.Generation > Electorate.Version.Generation ? null : Promised };
    }

    /// <summary>The voters that this node hears now, itself included if it votes.</summary>
    public ImmutableSortedSet<NodeName> Heard(TimeSpan now)
    {
        var fresh = Fresh(now).Where(a => !a.HasNoVote).Select(a => a.Node).Where(Voters.Contains).ToImmutableSortedSet();
        return Voters.Contains(Self) && !HasNoVote ? fresh.Add(Self) : fresh;
    }

    /// <summary>The voters that are here, but whose replica has no vote: its state was restored, or is lost. They get it back from a majority.</summary>
    public ImmutableSortedSet<NodeName> Voteless(TimeSpan now)
    {
        var answered = Fresh(now).Where(a => a.HasNoVote).Select(a => a.Node);
        return Voters.Intersect(HasNoVote ? answered.Append(Self) : answered);
    }

    /// <summary>
    /// Another node exchanges nothing any more with this actor system, so that the two would never be in a cluster together. It begins anew unless it finds a cluster
    /// before. It takes its time: two machines with one address put each other in quarantine by turns.
    /// </summary>
    public Formation QuarantinedBy(NodeName other, TimeSpan now) => Quarantine is null && !Settled ? this with { Quarantine = (other, now) } : this;

    /// <summary>
    /// Whether this node gives its membership up since another one exchanges nothing with it any more. A member does so when the cluster has removed this node, which no
    /// gossip tells it now.
    /// </summary>
    public bool GivesWayTo(NodeName other, ImmutableSortedSet<NodeName> members) => Settled && members.Contains(other);

    /// <summary>
    /// The nodes that answer on the network and whose daemons are not heard. Two nodes that are in no cluster have no heartbeats to miss, and connections through which
    /// neither hears the other must end all the same.
    /// </summary>
    public IEnumerable<NodeName> Stalled(IEnumerable<NodeName> nodes, Func<NodeName, bool> answers, TimeSpan now) => nodes.Where(n => n != Self && !Hears(n, now) && answers(n));

    /// <summary>Whether a node has answered lately.</summary>
    public bool Hears(NodeName node, TimeSpan now) => Answers.TryGetValue(node, out var last) && now - last.At < Settings.AnswerTtl;

    /// <summary>What the node waits for, as a sentence for people.</summary>
    public string WaitsFor(TimeSpan now)
    {
        var differences = Differences(now);
        if (!differences.IsEmpty && !MayDiffer)
        {
            return $"all nodes must have the same settings: {string.Join("; ", differences)}. "
                + "Make them match, or set akkaha.settings-may-differ = on while you change them node by node";
        }

        if (now - StartedAt >= Settings.QuorumTimeout && Agreeing(now).FirstOrDefault(a => a.Standing == FormationStanding.Quorate && a.ToRemember is { } voters && IsOfOldVotes(voters.Version)) is { } newer)
            return $"{newer.Node} is in a cluster that has excluded voters, and this node could not save the new "
                + "voter list. It joins as soon as its akkaha.data-directory is writable";
        var heard = Heard(now);
        var majority = Majorities.Of(Voters.Count);
        var voteless = Voteless(now);
        var silent = Voters.Except(heard).Except(voteless);
        return heard.Count < majority
            ? VoteProblems.NoQuorum(heard.Count, Voters.Count)
                + (silent.IsEmpty ? "" : $"; no answer from {string.Join(", ", silent)}")
                + (voteless.IsEmpty ? "" : $"; reachable, but without a vote: {string.Join(", ", voteless)}")
            : "a majority of the voters is reachable; joining or forming a cluster";
    }

    /// <summary>What the nodes that are heard have set differently.</summary>
    public ImmutableList<string> Differences(TimeSpan now) => [.. Fresh(now).SelectMany(DifferencesTo)];

    /// <summary>Where the nodes that are heard reach the fence devices of a node in another way.</summary>
    public ImmutableList<string> FencingDifferences(TimeSpan now) => [.. Fresh(now).SelectMany(answer => Agreement.FencingDifferencesTo(answer.Agreement, answer.Node))];

    /// <summary>Time passed.</summary>
    public (Formation Next, ImmutableList<FormationStep> Steps) Tick(TimeSpan now) => Recount(now).Look(now);

    private (Formation Next, ImmutableList<FormationStep> Steps) Look(TimeSpan now)
    {
        if (Settled)
            return (this, []);
        if (Quarantine is { } quarantine && now - quarantine.Since >= Settings.QuorumTimeout)
            return (this, [new FormationStep.StartOver(
                $"found no cluster because {quarantine.By} quarantined its actor system")]);
        var ask = ImmutableList.Create<FormationStep>(new FormationStep.Ask());
        if (Contact(now) is { } contact)
            return (this with { Settled = true }, [new FormationStep.Join(contact)]);
        var outside = Agreeing(now).Where(a => a is { Standing: FormationStanding.Outside, HasNoVote: false }).Select(a => a.Node).ToImmutableSortedSet();
        var candidates = outside.Intersect(Voters).Add(Self);
        var isMajority = candidates.Count >= Needed;
        var looking = this with { MajoritySince = isMajority ? MajoritySince ?? now : null };
        // The lowest name may never do it: its replica cannot be read, or it does not hear the others. Promises are exclusive whoever asks for them.
        var isMyTurn = candidates.Min == Self || now - looking.MajoritySince >= Settings.QuorumTimeout;
        var mayForm = CanVote && Voters.Contains(Self) && isMyTurn && isMajority && HasAskedAll(now);
        if (!mayForm || IsPromisedToAnother(now))
            return (looking, ask);
        if (Round > 0 && now - RoundStartedAt < Settings.PromiseRetry)
            return (looking, ask);
        var next = looking with
        {
            Round = Round + 1,
            RoundStartedAt = now,
            Grants = [Self],
            Promised = (Self, now + Settings.PromiseTtl),
        };
        return next.Count(now) is { } formed ? formed : (next, ask.Add(new FormationStep.RequestPromises(next.Round, candidates.Remove(Self))));
    }

    /// <summary>A node answered where it stands.</summary>
    public Formation Heard(FormationAnswer answer, TimeSpan now)
    {
        var next = this with { Answers = Answers.SetItem(answer.Node, (answer, now)) };
        return next.Recount(now);
    }

    /// <summary>Another node asks for this node's promise.</summary>
    /// <param name="from">Who asks.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="version">The configuration that it counts under; one that is older than what this node knows gets no promise.</param>
    /// <returns>Whether the promise is given.</returns>
    public (Formation Next, bool IsGranted) Requested(NodeName from, TimeSpan now, ConfigurationVersion? version = null)
    {
        var isGranted = !Settled && CanVote && AgreesWith(from) && (version is not { } asked || asked >= Electorate.Version) && Voters.Contains(Self) && !IsPromisedToAnother(now, from) && from.CompareTo(Self) < 0;
        return (isGranted ? this with { Promised = (from, now + Settings.PromiseTtl), Grants = [] } : this, isGranted);
    }

    /// <summary>A voter answered this node's request for a promise.</summary>
    public (Formation Next, ImmutableList<FormationStep> Steps) Answered(NodeName from, long round, bool granted, TimeSpan now)
    {
        // Who gave his own promise away meanwhile must not form a cluster with those of the others.
        if (Settled || !granted || round != Round || !Voters.Contains(from) || Promised?.To != Self || now - RoundStartedAt >= Settings.PromiseTtl)
            return (this, []);
        return (this with { Grants = Grants.Add(from) }).Count(now) ?? (this with { Grants = Grants.Add(from) }, []);
    }

    private (Formation Next, ImmutableList<FormationStep> Steps)? Count(TimeSpan now) =>
        Grants.Count >= Needed && now - RoundStartedAt < Settings.PromiseTtl
            ? (this with { Settled = true }, [new FormationStep.Form()])
            : null;

    // The one that has not answered yet may know that these votes count no more.
    private bool HasAskedAll(TimeSpan now) => now - StartedAt >= Settings.AnswerTtl || Configured.Remove(Self).IsSubsetOf(Answers.Keys);

    private NodeName? Contact(TimeSpan now)
    {
        var members = Agreeing(now).Where(a => a.Standing != FormationStanding.Outside).ToList();
        var quorate = members
            .Where(a => a.Standing == FormationStanding.Quorate && a.Generation >= Electorate.Version.Generation && MayJoin(a, now))
            .OrderByDescending(a => a.Generation)
            .ThenBy(a => a.Node)
            .FirstOrDefault();
        if (quorate is not null)
            return quorate.Node;
        // A cluster that is still forming is joined only by those who promised it, and by those who have no vote to promise.
        var promisedTo = Promised is { } promise && now < promise.Until ? promise.To : (NodeName?)null;
        return members.FirstOrDefault(a => a.Node == promisedTo && a.Node != Self)?.Node;
    }

    // Who is let in must know for good who votes there: cut off again, it could count by older votes. A node whose journal is out of order has no vote to give, and guests to
    // keep. But where votes were left out, its journal may hold one of those, which counts again as soon as the journal is in order.
    private bool MayJoin(FormationAnswer quorate, TimeSpan now) =>
        quorate.ToRemember is not { } voters || Remembers >= voters.Version || (!IsOfOldVotes(voters.Version) && now - StartedAt >= Settings.QuorumTimeout);

    private bool IsOfOldVotes(ConfigurationVersion version) => version.Generation > 1 && Remembers.Generation < version.Generation;

    private bool IsPromisedToAnother(TimeSpan now, NodeName? than = null) =>
        Promised is { } promise && now < promise.Until && promise.To != (than ?? Self) && promise.To != Self
        || (than is not null && Promised is { } own && now < own.Until && own.To == Self && Self.CompareTo(than.Value) < 0);

    // A node that was never heard may ask before it answers: the promise binds for a moment only, and it joins nobody it differs from.
    private bool AgreesWith(NodeName node) =>
        MayDiffer || !Answers.TryGetValue(node, out var known) || DifferencesTo(known.Answer).IsEmpty;

    private ImmutableList<string> DifferencesTo(FormationAnswer answer) => Agreement.DifferencesTo(
        answer.Agreement, answer.Node, hasGenesis: answer.Electorate is not null || Own.Version != ConfigurationVersion.None);

    private IEnumerable<FormationAnswer> Agreeing(TimeSpan now) => Fresh(now).Where(a => AgreesWith(a.Node));

    private IEnumerable<FormationAnswer> Fresh(TimeSpan now) =>
        from answer in Answers.Values
        where now - answer.At < Settings.AnswerTtl && answer.Answer.Node != Self
        select answer.Answer;
}

/// <summary>The times of forming a cluster.</summary>
/// <param name="AskInterval">How often all configured nodes are asked.</param>
/// <param name="AnswerTtl">How long an answer counts.</param>
/// <param name="PromiseTtl">How long a promise binds.</param>
/// <param name="PromiseRetry">How long a round of promises may take before the next one.</param>
/// <param name="QuorumTimeout">How long a cluster may be without a majority of the votes before it dissolves.</param>
public sealed record FormationSettings(
    TimeSpan AskInterval, TimeSpan AnswerTtl, TimeSpan PromiseTtl, TimeSpan PromiseRetry, TimeSpan QuorumTimeout)
{
    /// <summary>The defaults.</summary>
    public static FormationSettings Default { get; } = new(
        TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));
}
