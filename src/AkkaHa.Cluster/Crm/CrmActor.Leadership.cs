using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;
using AkkaCluster = Akka.Cluster.Cluster;

namespace AkkaHa.Cluster.Crm;

/// <content>How it wins an epoch, leads the state log, and is deposed.</content>
public sealed partial class CrmActor
{
    private void OnReplicaStatus(ReplicaStatus status) =>
        Do(_campaigns.ReplicaHeard(status.Configuration, status.PromisedEpoch, isUnderWay: _leadership is not null, _view.Reachable, Now));

    private void Do((Campaigns Next, ImmutableList<CampaignStep> Steps) turn)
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
                    _log.Info("{0} campaigns for epoch {1}", _node.Self, epoch);
                    var first = Leader.Start(new CandidateOptions(epoch, _node.Voters, _node.NewUuid(), _node.Log), known, Now);
                    _leadership = new Leadership(first.Next);
                    Take(first);
                    break;
                case CampaignStep.Resign(var why):
                    Resign(why);
                    break;
                default:
                    throw new InvariantViolation($"{step.GetType().Name} is no known step of a campaign");
            }
        }
    }

    private void AskReplica() => _replica.Tell(ReplicaStatusRequest.Instance);

    private long? Offer(ImmutableArray<LogCommand> commands)
    {
        _leadership!.Expect(commands);
        long? last = null;
        Feed(new Propose(commands), outcome => last = (outcome as ProposalAppended)?.LastIndex ?? last);
        return last;
    }

    /// <summary>The same for somebody who is told once the last of the commands is committed.</summary>
    private void Offer(ImmutableArray<LogCommand> commands, IActorRef asker, string by)
    {
        if (Offer(commands) is { } index)
            _submissions[index] = (asker, by);
        else
            asker.Tell(new CommandRefused("the state log takes in no more commands now; try again in a moment"));
    }

    private void Feed(LeaderInput input, Action<LeaderOutcome>? watch = null)
    {
        if (_leadership is { } leadership)
            Take(leadership.Leader.Step(input, Now), watch);
    }

    private void Take(LeaderStep step, Action<LeaderOutcome>? watch = null)
    {
        var leadership = _leadership!;
        leadership.Leader = step.Next;
        foreach (var outgoing in step.Send)
            Context.ActorSelection(_node.PathOn(outgoing.To, ActorNames.Replica)).Tell(outgoing.Request);
        foreach (var outcome in step.Outcomes)
        {
            watch?.Invoke(outcome);
            switch (outcome)
            {
                case StateRestored { Snapshot.State: ClusterState snapshot }:
                    leadership.Restore(snapshot);
                    break;
                case EntriesCommitted committed:
                    foreach (var entry in committed.Entries)
                        OnCommitted(leadership, entry);
                    break;
                case ProposalAppended placed:
                    leadership.Place(placed.FirstIndex, placed.LastIndex);
                    break;
                case EntryWritten written:
                    leadership.Note(written.Entry);
                    break;
                case ProposalRefused refused:
                    leadership.Forget();
                    _log.Warning("{0}: a proposal was not taken into the log: {1}", _node.Self, refused.Reason);
                    break;
                case PhaseChanged { Phase: LeaderPhase.Leading }:
                    OnLeading(leadership);
                    break;
                case LeaderDeposed deposed:
                    OnDeposed(deposed.Reason);
                    return;
                case LearnerFound learner:
                    _log.Warning("{0}: the replica on {1} has no vote: {2}; it learns only", _node.Self, learner.Node, learner.Reason.Describe());
                    break;
                case PhaseChanged:
                    break;
                default:
                    throw new InvariantViolation($"the CRM does not know the outcome {outcome.GetType().Name}");
            }
        }
    }

    private void OnCommitted(Leadership leadership, LogEntry entry)
    {
        var before = leadership.Committed;
        var refusal = leadership.Commit(entry);
        _movePauses.Note(before, leadership.Committed, Now);
        if (entry.Epoch == leadership.Leader.Epoch && refusal is null)
        {
            foreach (var told in EventTexts.Of(entry, before, leadership.Committed))
                _events.Tell(told);
            if (Admissions.Returned(entry.Command, before, leadership.Committed) is { } returned)
                WithdrawOrders(returned);
        }

        (_splits, var ended) = _splits.After(leadership.Committed, entry.Command);
        // A new CRM reads the entries of earlier ones, which have checked those disks.
        foreach (var guest in entry.Epoch == leadership.Leader.Epoch ? ended : [])
            CheckDisks(guest, entry.Epoch);
        if (!_submissions.Remove(entry.Index, out var submission))
            return;
        submission.From.Tell(refusal is null ? new CommandAccepted(entry.Index) : new CommandRefused(refusal));
        if (refusal is null && !OperatorTexts.IsRoutine(entry.Command, before))
            _events.Tell(new RecordEvent(EventKinds.OperatorCommand, OperatorTexts.SubjectOf(entry.Command), OperatorTexts.Of(entry.Command, before), entry.Epoch) { By = submission.By });
    }

    private void OnLeading(Leadership leadership)
    {
        _seen = _seen.AsLeader(Now);
        _campaigns = _campaigns.Led(Now);
        _splits = OpenSplits.Of(leadership.Committed);
        var epoch = leadership.Leader.Epoch;
        _log.Info("{0} leads as CRM of epoch {1} from entry {2} on", _node.Self, epoch, leadership.Committed.AppliedIndex);
        _events.Tell(new RecordEvent(EventKinds.CrmActive, _node.Self.Value, $"the CRM on {_node.Self} leads in epoch {epoch}", epoch));
        foreach (var node in _node.Nodes.Keys)
            TellLrm(node, new ReportRequest(leadership.Committed.AppliedIndex));
    }

    private void OnDeposed(DeposedReason reason)
    {
        var epoch = _leadership!.Leader.Epoch;
        _log.Warning("{0}: the CRM of epoch {1} leads no more: {2}", _node.Self, epoch, reason.Describe());
        _events.Tell(new RecordEvent(EventKinds.CrmDeposed, _node.Self.Value, reason.Describe(), epoch));
        _campaigns = _campaigns.Deposed(reason, Now);
        // Whether an unfinished command was committed is settled by the next epoch's no-op; until then it is not acknowledged.
        foreach (var submission in _submissions.Values)
            submission.From.Tell(new CommandRefused("the CRM was deposed before the command was known as committed; ask for the status before giving it again") { MayBeCommitted = true });
        _submissions.Clear();
        _sent.Clear();
        _searches.Clear();
        _seen = _seen.Deposed();
        ForgetPower();
        _fencing.Tell(new PursueFences([], epoch, TimeSpan.Zero));
        _bounds.Tell(new PursueBounds([], null, epoch));
        _boundProgress.Clear();
        _leadership = null;
    }

    private void CheckDisks(ResourceDefinition guest, Epoch epoch)
    {
        RecordEvent Found(string what) => new(EventKinds.DisksChecked, guest.Id.ToString(), $"after the split brain, {what}", epoch);
        _node.DiskCheck?.CheckAsync(guest).PipeTo(_events, Self, Found, cause => Found($"its disks could not be checked: {cause.Message}"));
    }

    private void TellSlow(SlowRound round) =>
        _events.Tell(new RecordEvent(EventKinds.RoundSlow, round.Subject, round.Text, _leadership!.Leader.Epoch));

    private void Resign(string why)
    {
        _log.Warning("{0}: {1}; its node leaves the cluster so that another can lead", _node.Self, why);
        var cluster = AkkaCluster.Get(Context.System);
        cluster.Leave(cluster.SelfAddress);
    }
}
