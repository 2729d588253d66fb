using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.Log.Leading;

/// <summary>
/// What an <see cref="Election"/> and the <see cref="Replication"/> after it have in common: addressing the replicas,
/// and collecting a step's output. Each step changes a copy of the role, so earlier states stay as they were.
/// </summary>
internal abstract class LeaderRole
{
    private Turn _turn;

    protected LeaderRole(CandidateOptions options, TimeSpan now) => (Options, _turn) = (options, new Turn(now));

    /// <summary>Succeeds another role in the middle of a step.</summary>
    protected LeaderRole(LeaderRole before) =>
        (Options, Learners, _turn) = (before.Options, before.Learners, before._turn);

    public CandidateOptions Options { get; }

    public TimeSpan Now => _turn.Now;

    /// <summary>The configuration under which votes are counted.</summary>
    public abstract Configuration? Configuration { get; }

    protected Epoch Epoch => Options.Epoch;

    protected ImmutableSortedDictionary<NodeName, LearnerFound> Learners { get; private set; } =
        ImmutableSortedDictionary<NodeName, LearnerFound>.Empty;

    // A forced generation outranks the voters' newest configuration, which it replaces.
    private ConfigurationVersion CountedVersion =>
        Configuration is not { } configuration ? ConfigurationVersion.None
        : Options.Forced is { } forced && forced.Generation > configuration.Generation
            ? new(forced.Generation, configuration.Index)
        : configuration.Version;

    /// <inheritdoc cref="Leader.WaitsFor" />
    public abstract string WaitsFor();

    /// <summary>Returns the copy that a step works on.</summary>
    public LeaderRole BeginStep(TimeSpan now)
    {
        var next = (LeaderRole)MemberwiseClone();
        next._turn = new Turn(now);
        return next;
    }

    public LeaderStep EndStep(Leader next)
    {
        var step = new LeaderStep(next, _turn.Send.ToImmutable(), _turn.Outcomes.ToImmutable());
        _turn = null!;
        return step;
    }

    public void OnNotAVoter(ReplyHeader header, LearnerReason reason)
    {
        // The refusal may be stale: a voter-replace may have given this replica the vote since.
        var isNamed = NamedOn(header.From)?.Replica == header.Replica;
        if (isNamed && !reason.NeedsReset())
            return;
        MarkLearner(new LearnerFound(header.From, header.Replica, header.StartCounter, reason));
    }

    public void Send(NodeName to, ReplicaRequest request) => _turn.Send.Add(new OutgoingRequest(to, request));

    public void Emit(LeaderOutcome outcome) => _turn.Outcomes.Add(outcome);

    public RequestHeader HeaderFor(NodeName to) => new(Epoch.Node, Epoch, CountedVersion, NamedOn(to));

    /// <summary>The voter that a request to this node is meant for; null if the node has no vote.</summary>
    protected abstract Voter? NamedOn(NodeName node);

    protected virtual void MarkLearner(LearnerFound found)
    {
        if (Learners.GetValueOrDefault(found.Node) != found)
            Emit(found);
        Learners = Learners.SetItem(found.Node, found);
    }

    /// <summary>A replica has less in its log than it once acknowledged. It loses its vote, and is notified.</summary>
    protected void MarkRolledBack(ReplyHeader header, Acknowledgement acknowledged)
    {
        MarkLearner(new LearnerFound(header.From, header.Replica, header.StartCounter, LearnerReason.RolledBack));
        Send(header.From, new RolledBackNotice(HeaderFor(header.From), acknowledged));
    }

    protected TimeSpan Backoff(TimeSpan wait) =>
        wait * 2 < Options.Settings.RetryAfterMax ? wait * 2 : Options.Settings.RetryAfterMax;

    // Collects the output of one step, and exists only during that step.
    private sealed class Turn(TimeSpan now)
    {
        public TimeSpan Now { get; } = now;

        public ImmutableArray<OutgoingRequest>.Builder Send { get; } = ImmutableArray.CreateBuilder<OutgoingRequest>();

        public ImmutableArray<LeaderOutcome>.Builder Outcomes { get; } = ImmutableArray.CreateBuilder<LeaderOutcome>();
    }
}
