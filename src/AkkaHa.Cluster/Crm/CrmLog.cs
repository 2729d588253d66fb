using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Campaigns for an epoch, leads the state log, and acknowledges commands once they are committed.</summary>
internal sealed class CrmLog(CrmContext crm, LogSettings settings, IActorRef replica)
{
    private readonly LocalNode _node = crm.Node;
    private readonly ILoggingAdapter _logger = crm.Actor.GetLogger();
    private readonly Dictionary<long, (IActorRef From, string By)> _submissions = [];
    private Leadership? _leadership;
    private Campaigns _campaigns = new(
        new CampaignSettings(crm.Node.Self, crm.Node.Voters, crm.Node.Times.AuthorityTtl, crm.Node.Times.ResignAfter),
        crm.Now);

    public static CommandRefused NoCrm { get; } =
        new("no CRM is active; try again in a moment") { IsCrmInactive = true };

    public LogSettings Settings => settings;

    public required Action<CommittedEntry> OnCommitted { get; init; }

    public required Action OnElected { get; init; }

    public required Action OnDeposed { get; init; }

    public required Func<DateTimeOffset> Clock { get; init; }

    /// <summary>Null between campaigns.</summary>
    public Leader? Leader => _leadership?.Leader;

    public Epoch Epoch => Leader?.Epoch ?? Epoch.None;

    public ClusterState Committed => _leadership?.Committed ?? ClusterState.Empty;

    /// <summary>The committed state with all pending proposals applied.</summary>
    public ClusterState Projected => _leadership?.Projected ?? ClusterState.Empty;

    /// <summary>Whether the CRM may propose.</summary>
    public bool IsLeading => _leadership?.IsLeading == true;

    /// <summary>Whether a majority has answered recently, so that the CRM may also order and answer.</summary>
    public bool HasAuthority => _campaigns.HasAuthority(Leader, crm.Now);

    public string WaitsFor => _campaigns.WaitsFor(Leader, crm.Now);

    public object Answer(Func<ClusterState, object> answer) => HasAuthority ? answer(Committed) : NoCrm;

    public void AskReplica() => replica.Tell(ReplicaStatusRequest.Instance);

    public void OnReplicaStatus(ReplicaStatus status, ImmutableSortedSet<NodeName> reachable) => Campaign(
        _campaigns.ReplicaReplied(status.Configuration, status.PromisedEpoch, Leader is not null, reachable, crm.Now));

    public void OnTick(ImmutableSortedSet<NodeName> reachable)
    {
        Campaign(_campaigns.Tick(Leader, reachable, crm.Now));
        Feed(Tick.Instance);
    }

    /// <summary>Proposes commands as one batch; returns the last one's index, or null if the log refuses.</summary>
    public long? Offer(ImmutableArray<LogCommand> commands)
    {
        DateTimeOffset? now = Projected.FeatureLevel >= FeatureLevel.Release06 ? Clock() : null;
        commands = [.. commands.Select(command => command with { ProposedAt = now })];
        _leadership!.Expect(commands);
        var step = _leadership.Leader.Step(new Propose(commands), crm.Now);
        Apply(step);
        return step.Outcomes.TakeWhile(o => o is not LeaderDeposed).OfType<ProposalAppended>().LastOrDefault()?.LastIndex;
    }

    /// <summary>Proposes commands, and replies once the last one is committed.</summary>
    public void Offer(ImmutableArray<LogCommand> commands, IActorRef asker, string by)
    {
        if (Offer(commands) is { } index)
            ReplyAfter(index, asker, by);
        else
            asker.Tell(new CommandRefused("the state log is not accepting commands; try again in a moment"));
    }

    public void ReplyAfter(long index, IActorRef asker, string by) => _submissions[index] = (asker, by);

    public void Feed(LeaderInput input)
    {
        if (Leader is { } leader)
            Apply(leader.Step(input, crm.Now));
    }

    public void Resign(string why)
    {
        _logger.Warning("{0}: {1}; leaving the cluster so that another CRM can take over", _node.Self, why);
        var cluster = Akka.Cluster.Cluster.Get(crm.Actor.System);
        cluster.Leave(cluster.SelfAddress);
    }

    private void Campaign((Campaigns Next, ImmutableList<CampaignStep> Steps) turn)
    {
        _campaigns = turn.Next;
        foreach (var step in turn.Steps)
        {
            switch (step)
            {
                case CampaignStep.AskReplica:
                    AskReplica();
                    break;
                case CampaignStep.Begin(var number, var known):
                    var epoch = new Epoch(number, _node.Self, _node.NewEpochUid());
                    _logger.Info("{0} campaigns for epoch {1}", _node.Self, epoch);
                    var options = new CandidateOptions(epoch, _node.Voters, _node.NewUuid(), Settings);
                    var first = Leader.Start(options, known, crm.Now);
                    _leadership = new Leadership(first.Next);
                    Apply(first);
                    break;
                case CampaignStep.Resign(var why):
                    Resign(why);
                    break;
                default:
                    throw new InvariantViolation($"unknown campaign step {step.GetType().Name}");
            }
        }
    }

    private void Apply(LeaderStep step)
    {
        var leadership = _leadership!;
        leadership.Leader = step.Next;
        foreach (var outgoing in step.Send)
            crm.Tell(outgoing.To, ActorNames.Replica, outgoing.Request);
        foreach (var outcome in step.Outcomes)
        {
            switch (outcome)
            {
                case StateRestored { Snapshot.State: ClusterState snapshot }:
                    leadership.Restore(snapshot);
                    break;
                case EntriesCommitted committed:
                    foreach (var entry in committed.Entries)
                        Commit(leadership, entry);
                    break;
                case ProposalAppended placed:
                    leadership.Place(placed.FirstIndex, placed.LastIndex);
                    break;
                case EntryWritten written:
                    leadership.Note(written.Entry);
                    break;
                case ProposalRefused refused:
                    leadership.Forget();
                    _logger.Warning("{0}: the state log refused a proposal: {1}", _node.Self, refused.Reason);
                    break;
                case PhaseChanged { Phase: LeaderPhase.Leading }:
                    Lead();
                    break;
                case LeaderDeposed deposed:
                    StepDown(deposed.Reason);
                    return;
                case LearnerFound learner:
                    _logger.Warning(
                        "{0}: the replica on {1} has no vote: {2}", _node.Self, learner.Node, learner.Reason.Describe());
                    break;
                case PhaseChanged:
                    break;
                default:
                    throw new InvariantViolation($"unknown leader outcome {outcome.GetType().Name}");
            }
        }
    }

    private void Commit(Leadership leadership, LogEntry entry)
    {
        var before = leadership.Committed;
        var refusal = leadership.Commit(entry);
        OnCommitted(new CommittedEntry(entry, before, IsApplied: refusal is null));
        if (!_submissions.Remove(entry.Index, out var submission))
            return;
        if (refusal is not null)
        {
            submission.From.Tell(new CommandRefused(refusal));
            return;
        }

        var (subject, text) = (OperatorTexts.SubjectOf(entry.Command), OperatorTexts.Of(entry.Command, before));
        if (ResourceId.TryParse(subject, out var id)
            && (leadership.Committed.Resources.GetValueOrDefault(id) ?? before.Resources.GetValueOrDefault(id))
                is { } guest)
            text = GuestTitles.In(text, id, guest.Definition.Name);
        submission.From.Tell(new CommandAccepted(entry.Index) { Summary = text });
        if (!OperatorTexts.IsRoutine(entry.Command, before))
            crm.Events.Tell(
                new RecordEvent(EventKinds.OperatorCommand, subject, text, entry.Epoch) { By = submission.By });
    }

    private void Lead()
    {
        _campaigns = _campaigns.Led(crm.Now);
        _logger.Info(
            "{0} is the active CRM in epoch {1}, starting at entry {2}", _node.Self, Epoch, Committed.AppliedIndex);
        crm.Record(
            EventKinds.CrmActive, _node.Self.Value, $"the CRM on {_node.Self} is active in epoch {Epoch}", Epoch);
        OnElected();
    }

    public void StepDown(DeposedReason reason)
    {
        _logger.Warning("{0}: the CRM of epoch {1} has stepped down: {2}", _node.Self, Epoch, reason.Describe());
        crm.Record(EventKinds.CrmDeposed, _node.Self.Value, reason.Describe(), Epoch);
        _campaigns = _campaigns.Deposed(reason, crm.Now);
        // Only the next epoch's no-op settles whether a pending command is committed.
        var unknown = new CommandRefused(
            "the CRM lost leadership, and the command may or may not be committed; "
            + "check 'akkaha status' before retrying");
        foreach (var submission in _submissions.Values)
            submission.From.Tell(unknown with { MayBeCommitted = true });
        _submissions.Clear();
        OnDeposed();
        _leadership = null;
    }
}

/// <summary>A committed entry, the state before it, and whether the state machine accepted it.</summary>
internal sealed record CommittedEntry(LogEntry Entry, ClusterState Before, bool IsApplied);
