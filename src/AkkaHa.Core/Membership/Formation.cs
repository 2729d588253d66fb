using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Membership;

/// <summary>A node's reply to another that is searching for a cluster.</summary>
/// <param name="Node">The replying node.</param>
/// <param name="Incarnation">The uid of its actor system.</param>
/// <param name="Standing">Its membership status.</param>
/// <param name="Generation">The newest generation that it knows; 0 before genesis.</param>
internal sealed record FormationAnswer(NodeName Node, long Incarnation, FormationStanding Standing, long Generation)
{
    /// <summary>The voters according to its own replica, never to other nodes; null before genesis.</summary>
    public Electorate? Electorate { get; init; }

    /// <summary>The newest configuration that it knows to be committed; null before genesis.</summary>
    public Configuration? Committed { get; init; }

    /// <summary>Whether its replica is a learner, although its node may be a voter.</summary>
    public bool HasNoVote { get; init; }

    /// <summary>Whether its journal is damaged, so that it cannot vote until a CRM has emptied it.</summary>
    public bool IsDamaged { get; init; }

    /// <summary>The replica that <see cref="Electorate"/> names for the asking node; empty if it names none.</summary>
    public Guid YourReplica { get; init; }

    /// <summary>Its values of the settings that must match on all nodes.</summary>
    public Agreement Agreement { get; init; } = Agreement.None;

    /// <summary>
    /// The configuration that the receiver must persist, if any. The sender may not know which one is committed,
    /// but the generation of a quorate cluster can never be undone.
    /// </summary>
    public Configuration? ToRemember => Committed
        ?? (Standing == FormationStanding.Quorate && Electorate is { Version.Generation: > 1 } electorate
            ? new Configuration(
                electorate.Version.Generation,
                -1,
                electorate.Voters.ToImmutableSortedDictionary(n => n, n => new Voter(n, Guid.Empty, 0)))
            : null);
}

/// <summary>A node's membership status.</summary>
internal enum FormationStanding
{
    /// <summary>It is not in a cluster, and is searching for one.</summary>
    Outside,

    /// <summary>It is forming a cluster, or has joined one that has no majority yet.</summary>
    Forming,

    /// <summary>It is a member of a cluster with a majority of the votes.</summary>
    Quorate,
}

/// <summary>A node's next action to join or form a cluster.</summary>
internal abstract record FormationStep
{
    private FormationStep()
    {
    }

    /// <summary>Ask all configured nodes for their membership status.</summary>
    public sealed record Ask : FormationStep;

    /// <summary>Ask these voters for an exclusive promise.</summary>
    /// <param name="Round">Identifies the request. Replies to other rounds are ignored.</param>
    /// <param name="Voters">The voters to ask, excluding this node.</param>
    public sealed record RequestPromises(long Round, ImmutableSortedSet<NodeName> Voters) : FormationStep;

    /// <summary>Form a new cluster with this node as its first member.</summary>
    public sealed record Form : FormationStep;

    /// <summary>Join the cluster that a node is in.</summary>
    /// <param name="Contact">The node to join through.</param>
    public sealed record Join(NodeName Contact) : FormationStep;

    /// <summary>Restart with a new actor system.</summary>
    public sealed record StartOver(string Why) : FormationStep;
}

/// <summary>
/// Finds or forms a cluster for a node that is in none. The node joins a quorate cluster if there is one. Otherwise the
/// lowest-named node of a majority collects exclusive, expiring promises from a majority of the votes, and forms one.
/// No node forms a cluster without that majority.
/// </summary>
/// <param name="Self">This node.</param>
/// <param name="Configured">
/// The voters in the node's settings, which count until a log's configuration is known.
/// </param>
/// <param name="Settings">The timing.</param>
internal sealed record Formation(NodeName Self, ImmutableSortedSet<NodeName> Configured, FormationSettings Settings)
{
    /// <summary>
    /// The voters that count: the newest according to the local replica and other nodes' fresh replies.
    /// </summary>
    public Electorate Electorate { get; private init; } = new(ConfigurationVersion.None, Configured);

    /// <summary>The voters according to the local replica.</summary>
    public Electorate Own { get; private init; } = new(ConfigurationVersion.None, Configured);

    /// <summary>Whether the local replica is running and, as far as it knows, has a vote.</summary>
    public bool IsSound { get; init; } = true;

    /// <summary>
    /// The local replica's UUID, which a configuration newer than its own may name; empty if it is not running or was
    /// rolled back.
    /// </summary>
    public Guid Replica { get; init; }

    /// <summary>Whether this node can vote.</summary>
    public bool CanVote => IsSound || IsNamed;

    /// <summary>Whether the local replica is running as a learner, although the node may be a voter.</summary>
    public bool HasNoVote => !CanVote && Own.Version != ConfigurationVersion.None;

    /// <summary>The newest committed configuration that the local replica has on disk.</summary>
    public ConfigurationVersion Remembers { get; private init; } = ConfigurationVersion.None;

    /// <summary>When the node began to search for a cluster.</summary>
    public TimeSpan StartedAt { get; init; }

    /// <summary>This node's values of the settings that must match on all nodes.</summary>
    public Agreement Agreement { get; init; } = Agreement.None;

    /// <summary>
    /// Whether the node may join nodes with other values, while an operator changes them node by node.
    /// </summary>
    public bool MayDiffer { get; init; }

    /// <summary>The incarnations that an earlier actor system of this node found too old to share a cluster.</summary>
    public ImmutableHashSet<(NodeName Node, long Incarnation)> Outdated { get; init; } = [];

    /// <summary>The node that has quarantined this actor system, and since when; null if none is known.</summary>
    public (NodeName By, TimeSpan Since)? Quarantine { get; private init; }

    /// <summary>
    /// The cluster id for the ownership records of this node's disks; null if it is unknown. It comes from the newest
    /// configuration until one is committed.
    /// </summary>
    /// <param name="committed">The newest configuration known to be committed; null if there is none.</param>
    /// <param name="newest">The newest one in the log, committed or not; null before genesis.</param>
    public static Guid? ClusterOf(Configuration? committed, Configuration? newest) =>
        (committed ?? newest) is { } known && known.ClusterId != Guid.Empty ? known.ClusterId : null;

    /// <summary>
    /// The voters to report to other nodes: only the local replica's, since relayed ones would circulate for ever. Null
    /// before genesis, when every node uses its settings.
    /// </summary>
    public Electorate? Told => Own.Version == ConfigurationVersion.None ? null : Own;

    private ImmutableSortedSet<NodeName> Voters => Electorate.Voters;

    // A leader may have restored this replica's vote and died before notifying it. A majority may then need this vote.
    private bool IsNamed => Replica != Guid.Empty && Named.Contains(Replica);

    // The replicas that other nodes' newer configuration names for this node.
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
    /// Records the local replica's voters. A node in a cluster uses only those, unless an operator has forced a newer
    /// generation: the log delivers new configurations and undoes uncommitted ones.
    /// </summary>
    public Formation Knowing(Electorate own, TimeSpan now)
    {
        var next = this with { Own = own };
        return !Settled ? next.Recount(now)
            : own.Version != ConfigurationVersion.None && own.Version.Generation >= Electorate.Version.Generation
                ? next with { Electorate = own }
            : next;
    }

    /// <summary>Records that the local replica has a committed configuration on disk.</summary>
    public Formation Remembering(ConfigurationVersion version) => version > Remembers ? this with { Remembers = version } : this;

    /// <summary>
    /// Whether the local replica has yet to persist a configuration that others have committed. It may not be running
    /// yet, so it is notified with every reply until it has.
    /// </summary>
    public bool MustRemember(Configuration? committed) => committed is not null && committed.Version > Remembers;

    /// <summary>This node's membership status.</summary>
    /// <param name="members">The members of its cluster.</param>
    /// <param name="reachable">The reachable members.</param>
    /// <param name="isLeaving">Whether it is leaving. A node that joined through it would be left alone.</param>
    public FormationStanding Standing(
        ImmutableSortedSet<NodeName> members, ImmutableSortedSet<NodeName> reachable, bool isLeaving = false) =>
        isLeaving ? FormationStanding.Forming
        : members.Contains(Self) && Electorate.IsMajority(reachable) ? FormationStanding.Quorate
        : Settled ? FormationStanding.Forming : FormationStanding.Outside;

    // Reported voters expire with their reply, so a voter change that was never committed disappears again.
    private Formation Recount(TimeSpan now)
    {
        if (Settled)
            return this;
        var newest = Fresh(now).Select(a => a.Electorate).OfType<Electorate>().Prepend(Own).MaxBy(e => e.Version)!;
        var next = this with
        {
            Named = newest == Own
                ? []
                : [.. Fresh(now).Where(a => a.Electorate?.Version == newest.Version).Select(a => a.YourReplica)],
        };
        return newest == Electorate
            ? next
            : next with
            {
                Electorate = newest,
                Grants = [],
                Promised = newest.Version.Generation > Electorate.Version.Generation ? null : Promised,
            };
    }

    /// <summary>The reachable voters that can vote, including this node if it can.</summary>
    public ImmutableSortedSet<NodeName> Heard(TimeSpan now)
    {
        var fresh = Fresh(now).Where(a => a is { HasNoVote: false, IsDamaged: false }).Select(a => a.Node)
            .Where(Voters.Contains).ToImmutableSortedSet();
        return Voters.Contains(Self) && !HasNoVote ? fresh.Add(Self) : fresh;
    }

    /// <summary>
    /// The reachable voters whose replica was restored or lost, and has no vote until a majority returns it.
    /// </summary>
    public ImmutableSortedSet<NodeName> Voteless(TimeSpan now)
    {
        var answered = Fresh(now).Where(a => a.HasNoVote).Select(a => a.Node);
        return Voters.Intersect(HasNoVote ? answered.Append(Self) : answered);
    }

    /// <summary>The other voters that have just answered that their journals are damaged.</summary>
    public ImmutableSortedSet<NodeName> Damaged(TimeSpan now) =>
        Voters.Intersect(Fresh(now).Where(a => a.IsDamaged).Select(a => a.Node));

    /// <summary>
    /// Records that another node has quarantined this actor system, so that the two can never share a cluster. This
    /// node restarts its actor system unless it finds a cluster first. It waits before that, since two hosts with the
    /// same address quarantine each other in turn.
    /// </summary>
    public Formation QuarantinedBy(NodeName other, TimeSpan now) =>
        Quarantine is null && !Settled ? this with { Quarantine = (other, now) } : this;

    /// <summary>
    /// Whether this node abandons its membership after another node has quarantined it. A member does that when the
    /// cluster has removed this node, and no gossip can report the removal now.
    /// </summary>
    public bool GivesWayTo(NodeName other, ImmutableSortedSet<NodeName> members) => Settled && members.Contains(other);

    /// <summary>
    /// The nodes that respond on the network although their daemons do not. Nodes outside a cluster exchange no
    /// heartbeats, so nothing else would close their dead connections.
    /// </summary>
    public IEnumerable<NodeName> Stalled(IEnumerable<NodeName> nodes, Func<NodeName, bool> answers, TimeSpan now) =>
        nodes.Where(n => n != Self && !Hears(n, now) && answers(n));

    /// <summary>Whether a node has replied recently.</summary>
    public bool Hears(NodeName node, TimeSpan now) => Answers.TryGetValue(node, out var last) && now - last.At < Settings.AnswerTtl;

    /// <summary>What the node is waiting for, as a sentence for operators.</summary>
    public string WaitsFor(TimeSpan now)
    {
        if (OutdatedCluster(now) is { IsEmpty: false } outdated)
            return OutdatedMembers.WhyOutside(outdated);
        var differences = Differences(now);
        if (!differences.IsEmpty && !MayDiffer)
        {
            return $"all nodes must have the same settings: {string.Join("; ", differences)}. "
                + "Make them match, or set akkaha.settings-may-differ = on while you change them node by node";
        }

        bool HasUnsavedGeneration(FormationAnswer answer) =>
            answer.Standing == FormationStanding.Quorate && answer.ToRemember is { } voters && IsUnsavedGeneration(voters.Version);
        if (now - StartedAt >= Settings.QuorumTimeout && Agreeing(now).FirstOrDefault(HasUnsavedGeneration) is { } newer)
            return $"{newer.Node} is in a cluster that has excluded voters, and this node could not save the new "
                + "voter list. It joins as soon as its akkaha.data-directory is writable";
        var reachable = Heard(now);
        var majority = Majorities.Of(Voters.Count);
        var damaged = Damaged(now);
        var voteless = Voteless(now).Except(damaged);
        var silent = Voters.Except(reachable).Except(voteless).Except(damaged);
        return reachable.Count < majority
            ? VoteProblems.NoQuorum(reachable.Count, Voters.Count)
                + (silent.IsEmpty ? "" : $"; no answer from {string.Join(", ", silent)}")
                + (voteless.IsEmpty ? "" : $"; reachable, but without a vote: {string.Join(", ", voteless)}")
                + (damaged.IsEmpty ? "" : $"; reachable, but with a damaged journal: {string.Join(", ", damaged)}")
            : "a majority of the voters is reachable; joining or forming a cluster";
    }

    /// <summary>The settings in which reachable nodes differ from this one.</summary>
    public ImmutableList<string> Differences(TimeSpan now) => [.. Fresh(now).SelectMany(DifferencesTo)];

    /// <summary>The fence device addresses in which reachable nodes differ from this one.</summary>
    public ImmutableList<string> FencingDifferences(TimeSpan now) =>
        [.. Fresh(now).SelectMany(answer => Agreement.FencingDifferencesTo(answer.Agreement, answer.Node))];

    /// <summary>Handles a timer tick.</summary>
    public (Formation Next, ImmutableList<FormationStep> Steps) Tick(TimeSpan now) => Recount(now).Advance(now);

    private (Formation Next, ImmutableList<FormationStep> Steps) Advance(TimeSpan now)
    {
        if (Settled)
            return (this, []);
        if (Quarantine is { } quarantine && now - quarantine.Since >= Settings.QuorumTimeout)
            return (this, [new FormationStep.StartOver(
                $"found no cluster because {quarantine.By} quarantined its actor system")]);
        var ask = ImmutableList.Create<FormationStep>(new FormationStep.Ask());
        if (!OutdatedCluster(now).IsEmpty)
            return (this, ask);
        if (Contact(now) is { } contact)
            return (this with { Settled = true }, [new FormationStep.Join(contact)]);
        var outside = Agreeing(now)
            .Where(a => a is { Standing: FormationStanding.Outside, HasNoVote: false })
            .Select(a => a.Node)
            .ToImmutableSortedSet();
        var candidates = outside.Intersect(Voters).Add(Self);
        var isMajority = candidates.Count >= Needed;
        var searching = this with { MajoritySince = isMajority ? MajoritySince ?? now : null };
        // The lowest-named node may never act, if its replica is unreadable or it cannot reach the others. Another node
        // may then try, since promises are exclusive no matter who requests them.
        var isMyTurn = candidates.Min == Self || now - searching.MajoritySince >= Settings.QuorumTimeout;
        var mayForm = CanVote && Voters.Contains(Self) && isMyTurn && isMajority && HasAskedAll(now);
        if (!mayForm || IsPromisedToAnother(now))
            return (searching, ask);
        if (Round > 0 && now - RoundStartedAt < Settings.PromiseRetry)
            return (searching, ask);
        var next = searching with
        {
            Round = Round + 1,
            RoundStartedAt = now,
            Grants = [Self],
            Promised = (Self, now + Settings.PromiseTtl),
        };
        return next.Count(now) is { } formed
            ? formed
            : (next, ask.Add(new FormationStep.RequestPromises(next.Round, candidates.Remove(Self))));
    }

    /// <summary>Records a node's reply about its membership status.</summary>
    public Formation Heard(FormationAnswer answer, TimeSpan now)
    {
        var next = this with { Answers = Answers.SetItem(answer.Node, (answer, now)) };
        return next.Recount(now);
    }

    /// <summary>Handles another node's request for a promise.</summary>
    /// <param name="from">The requesting node.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="version">Its configuration version. One older than this node's is refused.</param>
    /// <returns>Whether the promise is given.</returns>
    public (Formation Next, bool IsGranted) Requested(NodeName from, TimeSpan now, ConfigurationVersion? version = null)
    {
        var isVersionCurrent = version is not { } asked || asked >= Electorate.Version;
        var isGranted = !Settled && CanVote && AgreesWith(from) && isVersionCurrent && Voters.Contains(Self)
            && !IsPromisedToAnother(now, from) && from.CompareTo(Self) < 0;
        return (isGranted ? this with { Promised = (from, now + Settings.PromiseTtl), Grants = [] } : this, isGranted);
    }

    /// <summary>A voter answered this node's request for a promise.</summary>
    public (Formation Next, ImmutableList<FormationStep> Steps) Answered(NodeName from, long round, bool granted, TimeSpan now)
    {
        // A node that has since promised another must not form a cluster with the promises that it collected.
        var isValidGrant = !Settled && granted && round == Round && Voters.Contains(from)
            && Promised?.To == Self && now - RoundStartedAt < Settings.PromiseTtl;
        if (!isValidGrant)
            return (this, []);
        return (this with { Grants = Grants.Add(from) }).Count(now) ?? (this with { Grants = Grants.Add(from) }, []);
    }

    private (Formation Next, ImmutableList<FormationStep> Steps)? Count(TimeSpan now) =>
        Grants.Count >= Needed && now - RoundStartedAt < Settings.PromiseTtl
            ? (this with { Settled = true }, [new FormationStep.Form()])
            : null;

    // A node that has not replied yet may know that these voters are outdated.
    private bool HasAskedAll(TimeSpan now) =>
        now - StartedAt >= Settings.AnswerTtl || Configured.Remove(Self).IsSubsetOf(Answers.Keys);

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
        // A cluster that is still forming is joined only by nodes that gave it their promise.
        var promisedTo = Promised is { } promise && now < promise.Until ? promise.To : (NodeName?)null;
        return members.FirstOrDefault(a => a.Node == promisedTo && a.Node != Self)?.Node;
    }

    // A node must persist the cluster's voters before it joins, or it could count by older ones when isolated again.
    // After a timeout it joins anyway: with a broken journal it cannot vote, but has guests to keep. That does not
    // apply if voters were excluded, since its journal may hold an excluded vote that would count again after a repair.
    private bool MayJoin(FormationAnswer quorate, TimeSpan now) =>
        quorate.ToRemember is not { } voters
        || Remembers >= voters.Version
        || (!IsUnsavedGeneration(voters.Version) && now - StartedAt >= Settings.QuorumTimeout);

    private bool IsUnsavedGeneration(ConfigurationVersion version) => version.Generation > 1 && Remembers.Generation < version.Generation;

    private bool IsPromisedToAnother(TimeSpan now, NodeName? than = null) =>
        Promised is { } promise && now < promise.Until && promise.To != (than ?? Self) && promise.To != Self
        || (than is not null && Promised is { } own && now < own.Until && own.To == Self && Self.CompareTo(than.Value) < 0);

    // A node may request a promise before its first reply. That is harmless: the promise expires soon, and no node
    // joins another whose settings differ.
    private bool AgreesWith(NodeName node) =>
        MayDiffer || !Answers.TryGetValue(node, out var known) || DifferencesTo(known.Answer).IsEmpty;

    private ImmutableList<string> DifferencesTo(FormationAnswer answer) => Agreement.DifferencesTo(
        answer.Agreement, answer.Node, hasGenesis: answer.Electorate is not null || Own.Version != ConfigurationVersion.None);

    private IEnumerable<FormationAnswer> Agreeing(TimeSpan now) =>
        Fresh(now).Where(a => AgreesWith(a.Node) && !IsOutdated(a));

    private bool IsOutdated(FormationAnswer answer) => Outdated.Contains((answer.Node, answer.Incarnation));

    private ImmutableList<NodeName> OutdatedCluster(TimeSpan now) =>
        [.. Fresh(now).Where(a => a.Standing == FormationStanding.Quorate && IsOutdated(a)).Select(a => a.Node)];

    private IEnumerable<FormationAnswer> Fresh(TimeSpan now) =>
        from answer in Answers.Values
        where now - answer.At < Settings.AnswerTtl && answer.Answer.Node != Self
        select answer.Answer;
}

/// <summary>The timing of cluster formation.</summary>
/// <param name="AskInterval">How often all configured nodes are asked.</param>
/// <param name="AnswerTtl">How long a reply is valid.</param>
/// <param name="PromiseTtl">How long a promise is binding.</param>
/// <param name="PromiseRetry">How long a round of promises may take before the next one.</param>
/// <param name="QuorumTimeout">How long a cluster may be without quorum before it dissolves.</param>
internal sealed record FormationSettings(
    TimeSpan AskInterval, TimeSpan AnswerTtl, TimeSpan PromiseTtl, TimeSpan PromiseRetry, TimeSpan QuorumTimeout)
{
    /// <summary>The defaults.</summary>
    public static FormationSettings Default { get; } = new(
        AskInterval: TimeSpan.FromMilliseconds(200),
        AnswerTtl: TimeSpan.FromSeconds(1),
        PromiseTtl: TimeSpan.FromSeconds(3),
        PromiseRetry: TimeSpan.FromSeconds(1),
        QuorumTimeout: TimeSpan.FromSeconds(10));
}
