using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Log.Leading;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// Leads the log for one epoch on behalf of the CRM: Preparing → Adopting → Confirming → Leading, or Deposed from any
/// phase. Immutable to its callers: <see cref="Step"/> returns the next state. It passes each input to the
/// current role: an <c>Election</c>, with a <c>LogFetch</c> of the most recent log, and then <c>Replication</c>.
/// </summary>
/// <remarks>
/// Adopted entries of older epochs are never committed by counting copies, only by the commit of the leader's no-op
/// after them. Times are monotonic and passed in. The leader keeps its own log in memory, so a node without a replica
/// can lead too.
/// </remarks>
internal sealed class Leader
{
    private LeaderRole _role;
    private LogFetch? _logFetch;

    private Leader(LeaderRole role) => _role = role;

    /// <summary>The leader's epoch.</summary>
    public Epoch Epoch => _role.Options.Epoch;

    /// <summary>The current phase.</summary>
    public LeaderPhase Phase =>
        Deposed is not null ? LeaderPhase.Deposed
        : Replication is { } replication ? (replication.IsLeading ? LeaderPhase.Leading : LeaderPhase.Confirming)
        : _logFetch is null ? LeaderPhase.Preparing
        : LeaderPhase.Adopting;

    /// <summary>Why the leader was deposed; null until then.</summary>
    public DeposedReason? Deposed { get; private set; }

    /// <summary>The entries adopted so far, followed by the leader's own.</summary>
    public EntryLog Log => Replication?.Log ?? _logFetch?.Log ?? EntryLog.Empty;

    /// <summary>The highest index known to be committed; -1 if there is none.</summary>
    public long CommitIndex => Replication?.CommitIndex ?? -1;

    /// <summary>The index of this epoch's no-op; -1 before it is written.</summary>
    public long NoOpIndex => Replication?.NoOpIndex ?? -1;

    /// <summary>The newest round; 0 before the first.</summary>
    public long Round => Replication?.Rounds.Newest ?? 0;

    /// <summary>When the newest round that a majority answered was sent; null while there is none.</summary>
    public TimeSpan? LastMajorityRoundAt => Replication?.Rounds.MajorityAt;

    /// <summary>When the next round is due, if nothing else is: every voter has every entry. Otherwise null.</summary>
    internal TimeSpan? IdleUntil =>
        Phase == LeaderPhase.Leading && Voters.Values.All(voter => voter.Match == Log.LastIndex)
            ? Replication!.Rounds.StartedAt + _role.Options.Settings.HeartbeatInterval
            : null;

    /// <summary>The progress of each voter in the newest configuration, once the log is adopted.</summary>
    public ImmutableSortedDictionary<NodeName, VoterProgress> Voters =>
        Replication?.Voters ?? ImmutableSortedDictionary<NodeName, VoterProgress>.Empty;

    /// <summary>
    /// The configuration under which votes are counted: the newest in the log or, until that is adopted, the newest
    /// that was reported.
    /// </summary>
    public Configuration? Configuration => Deposed is null ? _role.Configuration : Log.Configuration;

    /// <summary>
    /// Whether the leader is collecting promises and knows of no genesis. Only then can one be forced.
    /// </summary>
    public bool AwaitsGenesis => Phase == LeaderPhase.Preparing && Configuration is null;

    private Replication? Replication => _role as Replication;

    /// <summary>Why an operator cannot initialize the cluster without all voters; null if that is possible.</summary>
    /// <param name="leader">The current candidate or leader; null if there is none.</param>
    public static string? RefuseGenesis(Leader? leader) => leader switch
    {
        { AwaitsGenesis: true } => null,
        { Configuration: { } configuration } => $"the cluster is already initialized ({configuration.Describe()})",
        _ => "no CRM is running an election; try again in a moment",
    };

    /// <summary>Starts a candidate, which asks for promises.</summary>
    /// <param name="options">The candidate's options.</param>
    /// <param name="known">The newest configuration that its node knows, if any.</param>
    /// <param name="now">The monotonic time.</param>
    public static LeaderStep Start(CandidateOptions options, Configuration? known, TimeSpan now)
    {
        var election = new Election(options, now);
        if (known is null)
            election.AskForPromises();
        else
            election.OnConfiguration(options.Epoch.Node, known);
        return election.EndStep(new Leader(election));
    }

    /// <summary>Handles one input, and returns the next state with its requests and outcomes.</summary>
    /// <param name="input">The input.</param>
    /// <param name="now">The monotonic time, which must not decrease.</param>
    public LeaderStep Step(LeaderInput input, TimeSpan now)
    {
        var next = (Leader)MemberwiseClone();
        next._role = _role.BeginStep(now);
        if (Deposed is null)
            next.Handle(input);
        else if (input is Propose)
            next._role.Emit(new ProposalRefused($"epoch {Epoch} is over: {Deposed.Describe()}"));
        return next._role.EndStep(next);
    }

    /// <summary>
    /// Whether effects may start now: this epoch leads, and a majority has answered a round within the TTL.
    /// </summary>
    public bool HasAuthority(TimeSpan now, TimeSpan authorityTtl) => now <= AuthorityUntil(authorityTtl);

    /// <summary>When the authority expires unless a majority answers another round; null if there is none.</summary>
    public TimeSpan? AuthorityUntil(TimeSpan authorityTtl) =>
        Phase == LeaderPhase.Leading ? LastMajorityRoundAt + authorityTtl : null;

    /// <summary>The voters whose replicas have not responded in time; empty before the log is adopted.</summary>
    /// <param name="since">The reachable nodes, and since when. Earlier silence does not count.</param>
    /// <param name="now">The monotonic time.</param>
    /// <param name="limit">How long a replica may take to respond.</param>
    public ImmutableSortedSet<NodeName> Silent(
        ImmutableSortedDictionary<NodeName, TimeSpan> since, TimeSpan now, TimeSpan limit) =>
        [.. from voter in Voters.Values
            where voter.Learner is null && since.TryGetValue(voter.Voter.Node, out var reached)
                && new[] { reached, voter.Since, voter.HeardAt ?? reached }.Max() is var last && now - last >= limit
            select voter.Voter.Node];

    /// <summary>The voters that have been waiting for this long to have their damaged journals replaced.</summary>
    public IEnumerable<NodeName> Damaged(TimeSpan now, TimeSpan limit) =>
        from voter in Voters.Values
        where voter.Learner?.Reason == LearnerReason.Damaged && now - voter.Since >= limit
        select voter.Voter.Node;

    /// <summary>Whether a voter's replica has replied a moment ago, or is too new to have.</summary>
    public bool IsResponsive(NodeName node, TimeSpan now) =>
        Voters.TryGetValue(node, out var voter)
        && now - (voter.HeardAt ?? voter.Since) <= _role.Options.Settings.RetryAfterMax;

    /// <summary>Why a voter change would be refused now; null if it would be accepted.</summary>
    public string? Refusal(SetConfiguration change, TimeSpan now) => RefuseProposal([change], now);

    /// <summary>What the leader is waiting for while it has no authority, as a phrase that names the nodes.</summary>
    public string WaitsFor() => Deposed?.Describe() ?? _logFetch?.WaitsFor() ?? _role.WaitsFor();

    private string? RefuseProposal(ImmutableArray<LogCommand> commands, TimeSpan now) => Phase == LeaderPhase.Leading
        ? new ProposalCheck(Replication!, now).Refusal(commands)
        : $"the CRM of epoch {Epoch} is not active yet: {WaitsFor()}";

    private void Handle(LeaderInput input)
    {
        switch (input, _role)
        {
            case (Received { Reply: var reply }, _) when reply.Header.Epoch == Epoch:
                OnReply(reply);
                break;
            case (Propose propose, _) when RefuseProposal(propose.Commands, _role.Now) is { } reason:
                _role.Emit(new ProposalRefused(reason));
                break;
            case (Propose propose, Replication replication):
                replication.Propose(propose.Commands);
                break;
            case (Tick, Replication replication):
                replication.SendAgain();
                break;
            case (Tick, Election election) when _logFetch is { } logFetch:
                FetchAgain(election, logFetch);
                break;
            case (Tick, Election election):
                election.AskAgain();
                break;
            case (ForceGenesis, Election election) when _logFetch is null:
                election.IsGenesisForced = true;
                TryAdopt(election);
                break;
            case (Compact compact, _) when compact.Index > CommitIndex:
                throw new InvariantViolation(string.Create(
                    CultureInfo.InvariantCulture,
                    $"The leader's log was to be cut at entry {compact.Index}, "
                    + $"but only those up to {CommitIndex} are committed."));
            case (Compact compact, _):
                Replication?.Compact(compact.Index, compact.State);
                break;
            case (Received or ForceGenesis, _):
                break;
            default:
                throw new InvariantViolation($"{input.GetType().Name} is no known input of a leader.");
        }
    }

    private void OnReply(ReplicaReply reply)
    {
        var from = reply.Header.From;
        switch (reply, _role)
        {
            case (Refused { Why: Refusal.PromisedHigher higher }, _):
                if (higher.Promised > Epoch)
                    Depose(new DeposedReason.HigherEpoch(from, higher.Promised));
                break;
            case (Refused { Why: Refusal.KnowsNewer newer }, Election election):
                election.OnConfiguration(from, newer.Configuration);
                break;
            case (Refused { Why: Refusal.KnowsNewer { Configuration: var newer } }, _):
                if (newer.ClusterId == Configuration!.ClusterId && newer.Version > Configuration.Version)
                    Depose(new DeposedReason.NewerConfiguration(from, newer));
                break;
            case (Refused { Why: Refusal.NotAVoter learner }, _):
                _role.OnNotAVoter(reply.Header, learner.Reason);
                break;
            case (Promise promise, Election election):
                election.OnPromise(promise);
                if (_logFetch is null)
                    TryAdopt(election);
                break;
            case (Fetched fetched, Election election) when _logFetch?.Awaits(fetched) == true:
                OnFetched(election, _logFetch.Add(fetched, election));
                break;
            case (Appended appended, Replication replication):
                replication.OnAppended(appended);
                break;
            case (Mismatch mismatch, Replication replication):
                replication.OnMismatch(mismatch);
                break;
            case (Promise or Fetched or Appended or Mismatch, _):
                // The reply belongs to another phase.
                break;
            default:
                throw new InvariantViolation($"{reply.GetType().Name} is no known answer of a replica.");
        }
    }

    private void TryAdopt(Election election)
    {
        if (election.NewCluster() is { } genesis)
        {
            _role = new Replication(election, EntryLog.Empty, committed: -1, genesis);
        }
        else if (election.LogToAdopt() is { } source)
        {
            election.Emit(new PhaseChanged(LeaderPhase.Adopting));
            _logFetch = new LogFetch(source).FetchNext(election);
        }
    }

    private void FetchAgain(Election election, LogFetch logFetch)
    {
        _logFetch = logFetch.FetchAgain(election);
        if (_logFetch is not null)
            return;
        // The voter stopped responding after its promise. Without its log, the promise cannot count toward a majority.
        election.DropPromise(logFetch.From);
        election.Emit(new PhaseChanged(LeaderPhase.Preparing));
        election.AskForPromises();
        TryAdopt(election);
    }

    private void OnFetched(Election election, LogFetch logFetch)
    {
        _logFetch = logFetch;
        if (!logFetch.IsComplete)
            return;
        var furthest = election.FurthestCommitted;
        logFetch.Verify(furthest);
        _logFetch = null;
        _role = new Replication(election, logFetch.Log, furthest.CommitIndex, election.ForcedChange());
    }

    private void Depose(DeposedReason reason)
    {
        Deposed = reason;
        _role.Emit(new PhaseChanged(LeaderPhase.Deposed));
        _role.Emit(new LeaderDeposed(reason));
    }
}
