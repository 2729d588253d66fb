using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log;

/// <summary>
/// Leads the log for one epoch on behalf of the CRM: Preparing → Adopting → Confirming → Leading, or Deposed from any
/// phase. Immutable to its callers: <see cref="Step"/> returns the next state.
/// </summary>
/// <remarks>
/// Adopted entries of older epochs are never committed by counting copies, only by the commit of the leader's no-op
/// after them. Times are monotonic and passed in. The leader keeps its own log in memory, so a node without a replica
/// can lead too.
/// </remarks>
public sealed partial class Leader
{
    private readonly CandidateOptions _options;
    private Turn _turn = null!;

    private Leader(CandidateOptions options) => _options = options;

    /// <summary>The leader's epoch.</summary>
    public Epoch Epoch => _options.Epoch;

    /// <summary>The current phase.</summary>
    public LeaderPhase Phase { get; private set; }

    /// <summary>Why the leader was deposed; null until then.</summary>
    public DeposedReason? Deposed { get; private set; }

    /// <summary>The entries adopted so far, followed by the leader's own.</summary>
    public EntryLog Log { get; private set; } = EntryLog.Empty;

    /// <summary>The highest index known to be committed; -1 if there is none.</summary>
    public long CommitIndex { get; private set; } = -1;

    /// <summary>
    /// The configuration under which votes are counted: the newest in the log or, until that is adopted, the newest
    /// that was reported.
    /// </summary>
    public Configuration? Configuration => Phase is LeaderPhase.Preparing or LeaderPhase.Adopting ? _known : Log.Configuration;

    /// <summary>
    /// Whether the leader is collecting promises and knows of no genesis. Only then can one be forced.
    /// </summary>
    public bool AwaitsGenesis => Phase == LeaderPhase.Preparing && Configuration is null;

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
        var leader = new Leader(options);
        leader._turn = new Turn(now);
        if (known is not null)
            leader.RecordConfiguration(options.Epoch.Node, known);
        leader.AskForPromises();
        return leader.EndTurn();
    }

    /// <summary>Handles one input, and returns the next state with its requests and outcomes.</summary>
    /// <param name="input">The input.</param>
    /// <param name="now">The monotonic time, which must not decrease.</param>
    public LeaderStep Step(LeaderInput input, TimeSpan now)
    {
        var next = (Leader)MemberwiseClone();
        next._turn = new Turn(now);
        if (next.Phase != LeaderPhase.Deposed)
            next.Handle(input);
        else if (input is Propose)
            next.Emit(new ProposalRefused(next.DescribeDeposed()));
        return next.EndTurn();
    }

    private void Handle(LeaderInput input)
    {
        switch (input)
        {
            case Received { Reply: var reply } when reply.Header.Epoch == Epoch:
                OnReply(reply);
                break;
            case Received:
                break;
            case Propose propose:
                OnPropose(propose.Commands);
                break;
            case Tick:
                OnTick();
                break;
            case ForceGenesis:
                OnForceGenesis();
                break;
            case Compact compact:
                OnCompact(compact);
                break;
            default:
                throw new InvariantViolation($"{input.GetType().Name} is no known input of a leader.");
        }
    }

    private void OnReply(ReplicaReply reply)
    {
        switch (reply)
        {
            case Refused { Why: Refusal.PromisedHigher higher }:
                if (higher.Promised > Epoch)
                    Depose(new DeposedReason.HigherEpoch(reply.Header.From, higher.Promised));
                break;
            case Refused { Why: Refusal.KnowsNewer newer }:
                OnNewerConfiguration(reply.Header.From, newer.Configuration);
                break;
            case Refused { Why: Refusal.NotAVoter learner }:
                OnNotAVoter(reply.Header, learner.Reason);
                break;
            case Promise promise:
                OnPromise(promise);
                break;
            case Fetched fetched:
                OnFetched(fetched);
                break;
            case Appended appended:
                OnAppended(appended);
                break;
            case Mismatch mismatch:
                OnMismatch(mismatch);
                break;
            default:
                throw new InvariantViolation($"{reply.GetType().Name} is no known answer of a replica.");
        }
    }

    private void OnTick()
    {
        switch (Phase)
        {
            case LeaderPhase.Preparing:
                AskAgain();
                break;
            case LeaderPhase.Adopting:
                FetchAgain();
                break;
            case LeaderPhase.Confirming or LeaderPhase.Leading:
                SendAgain();
                break;
            case LeaderPhase.Deposed:
                break;
            default:
                throw new InvariantViolation($"{Phase} is no known phase.");
        }
    }

    private void OnNewerConfiguration(NodeName voter, Configuration configuration)
    {
        if (Phase is LeaderPhase.Preparing or LeaderPhase.Adopting)
        {
            if (RecordConfiguration(voter, configuration))
                AskForPromises();
        }
        else if (configuration.ClusterId == Log.Configuration!.ClusterId && configuration.Version > Log.Configuration.Version)
        {
            Depose(new DeposedReason.NewerConfiguration(voter, configuration));
        }
    }

    private void OnNotAVoter(ReplyHeader header, LearnerReason reason)
    {
        // The refusal may be stale: a voter-replace may have given this replica the vote since.
        var isNamed = NamedOn(header.From)?.Replica == header.Replica;
        if (isNamed && !reason.NeedsReset())
            return;
        MarkLearner(new LearnerFound(header.From, header.Replica, header.StartCounter, reason));
    }

    private void MarkLearner(LearnerFound found)
    {
        if (_learners.GetValueOrDefault(found.Node) != found)
            Emit(found);
        _learners = _learners.SetItem(found.Node, found);
        _promises = _promises.Remove(found.Node);
        if (_progress.TryGetValue(found.Node, out var progress))
            _progress = _progress.SetItem(found.Node, progress with { Learner = found });
    }

    private string DescribeDeposed() => $"epoch {Epoch} is over: {Deposed!.Describe()}";

    private void Depose(DeposedReason reason)
    {
        Deposed = reason;
        Enter(LeaderPhase.Deposed);
        Emit(new LeaderDeposed(reason));
    }

    private void Enter(LeaderPhase phase)
    {
        Phase = phase;
        Emit(new PhaseChanged(phase));
    }

    private void Send(NodeName to, ReplicaRequest request) => _turn.Send.Add(new OutgoingRequest(to, request));

    private void Emit(LeaderOutcome outcome) => _turn.Outcomes.Add(outcome);

    private RequestHeader HeaderFor(NodeName to) => new(Epoch.Node, Epoch, CountedVersion, NamedOn(to));

    private LeaderStep EndTurn()
    {
        var step = new LeaderStep(this, _turn.Send.ToImmutable(), _turn.Outcomes.ToImmutable());
        _turn = null!;
        return step;
    }

    // Collects the output of one step, and exists only during that step.
    private sealed class Turn(TimeSpan now)
    {
        public TimeSpan Now { get; } = now;

        public ImmutableArray<OutgoingRequest>.Builder Send { get; } = ImmutableArray.CreateBuilder<OutgoingRequest>();

        public ImmutableArray<LeaderOutcome>.Builder Outcomes { get; } = ImmutableArray.CreateBuilder<LeaderOutcome>();
    }
}
