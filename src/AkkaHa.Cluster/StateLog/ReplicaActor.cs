using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using AkkaHa.Cluster.Leases;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.StateLog;

namespace AkkaHa.Cluster.StateLog;

/// <summary>
/// This node's replica of the state log. It persists the events of a <see cref="Replica"/> before it replies, and
/// answers nothing until it has recovered and incremented its start counter.
/// </summary>
internal sealed class ReplicaActor : ReceivePersistentActor
{
    private sealed record CheckDue : INoSerializationVerificationNeeded;

    private sealed record Checked : INoSerializationVerificationNeeded;

    public const string Id = "akkaha-statelog";

    private readonly LocalNode _node;
    private readonly LogSettings _settings;
    private readonly ILeaseGuard _guard;
    private readonly Action<ClusterState> _onCommitted;
    private readonly IActorRef _grants;
    private readonly IJournalFiles? _files;
    private readonly DamageReports _reports;
    private readonly List<JournalEvent> _journal = [];
    private readonly List<IActorRef> _askers = [];
    private Replica _replica;
    private TailState _state = TailState.Empty;
    private LeaseRoster? _leaseRoster;
    private long _sinceImage;
    private bool _isSavingImage;
    private ICancelable? _checks;

    /// <summary><paramref name="grants"/> is notified of denials before the replica acknowledges them.</summary>
    public ReplicaActor(
        LocalNode node, LogSettings settings, ILeaseGuard guard, Action<ClusterState> onCommitted, IActorRef grants,
        IJournalFiles? files, DamageReports reports)
    {
        (_files, _reports) = (files, reports);
        (_node, _settings, _guard, _onCommitted, _grants) = (node, settings, guard, onCommitted, grants);
        _replica = Replica.Recover(node.Self, settings, []);
        Recover<SnapshotOffer>(offer => _journal.AddRange(((ReplicaImage)offer.Snapshot).Events));
        Recover<JournalEvent>(_journal.Add);
        Recover<RecoveryCompleted>(_ => Start());
        Command<ReplicaRequest>(request => Take(_replica.Step(request)));
        Command<LeaseRosterRequest>(_ => SendLeaseRoster());
        Command<ReplicaStatusRequest>(_ => Sender.Tell(
            new ReplicaStatus(_replica.PromisedEpoch, _replica.Configuration, _replica.Learns, _state.Committed)
            {
                Disarms = _replica.Disarms,
            }));
        Command<HearConfiguration>(OnConfiguration);
        Command<PardonReplica>(m => Take(_replica.Pardon(m.Generation)));
        Command<ReplicaIdentityRequest>(_ =>
        {
            _askers.Add(Sender);
            SaveImage();
        });
        Command<ResetReplica>(OnReset);
        Command<CompareState>(Compare);
        Command<CheckDue>(_ => { files!.CheckAsync().PipeTo(Self, Self, () => new Checked(), _ => new Checked()); });
        Command<Checked>(_ => RewriteIfDamaged());
        Command<SaveSnapshotSuccess>(saved =>
        {
            _isSavingImage = false;
            DeleteMessages(saved.Metadata.SequenceNr);
            DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
            SendIdentity();
            // Another snapshot may have become due in the meantime.
            if (_sinceImage >= _settings.SnapshotEvery)
                SaveImage();
        });
        Command<SaveSnapshotFailure>(failed =>
        {
            _isSavingImage = false;
            _askers.Clear();
            Log.Warning(
                "{0}: the snapshot of the replica could not be saved ({1}); its journal keeps growing",
                _node.Self,
                failed.Cause.Message);
        });
        Command<DeleteMessagesFailure>(failed => Log.Warning(
            "{0}: old events of the replica could not be deleted: {1}", _node.Self, failed.Cause.Message));
        Command<DeleteSnapshotsFailure>(failed => Log.Warning(
            "{0}: old snapshots of the replica could not be deleted: {1}", _node.Self, failed.Cause.Message));
        Command<DeleteMessagesSuccess>(_ => { });
        Command<DeleteSnapshotsSuccess>(_ => { });
        Command<ReplicaConfigurationRequest>(_ => Sender.Tell(ReplicaConfiguration.Of(_replica)));
    }

    protected override void PostStop()
    {
        _checks?.Cancel();
        // The vote of a stopped replica must not be counted.
        Context.System.EventStream.Publish(
            new ReplicaConfiguration(_replica.Configuration, IsSound: false) { Committed = _replica.Committed });
        base.PostStop();
    }

    public override string PersistenceId => Id;

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        _ = _files?.CheckAsync();
        base.OnRecoveryFailure(reason, message!);
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        _ = _files?.RepairAsync(new(_replica.Condense()), LastSequenceNr);
        base.OnPersistFailure(cause, @event, sequenceNr);
    }

    private void Start()
    {
        if ((_files?.Damage ?? Replay()) is { } damage)
        {
            _files?.Damage = damage;
            Log.Warning("{0}: the state log's journal is damaged: {1}", _node.Self, damage);
            Context.Stop(Self);
            return;
        }

        var scheduler = Context.System.Scheduler;
        if (_files is not null && _settings.CheckEvery is { } every)
            _checks = scheduler.ScheduleTellRepeatedlyCancelable(every, every, Self, new CheckDue(), Self);
        Take(_replica.Start(_node.NewUuid()));
    }

    /// <summary>Returns why the journal's events make no replica; null if they do.</summary>
    private string? Replay()
    {
        if (Replica.IsCutOff(_journal))
            return "its first entries and their snapshot are missing";
        try
        {
            var replica = Replica.Recover(_node.Self, _settings, _journal);
            (_state, _replica) = (_state.Follow(replica.Log, replica.CommitIndex), replica);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"its records contradict each other ({e.Message})";
        }

        _sinceImage = _journal.Count;
        _journal.Clear();
        _journal.TrimExcess();
        return null;
    }

    // The replica in memory is older than the damage, so it has forgotten nothing and keeps its vote.
    private void RewriteIfDamaged()
    {
        if (_files!.Damage is not { } damage)
            return;
        _reports.Record(Context, DamageTexts.Rewritten(_node.Self, damage));
        RestartFrom(_replica);
    }

    private void RestartFrom(Replica replica)
    {
        _ = _files!.ReplaceAsync(new(replica.Condense()), LastSequenceNr);
        Context.Stop(Self);
    }

    private void Compare(CompareState request)
    {
        var index = request.Entry.Index;
        if (_replica.Log.EpochAt(index) != request.Entry.Epoch || _state.At(index) is not { } state)
            return;
        var header = new ReplyHeader(_node.Self, _replica.Id, _replica.StartCounter, request.Epoch);
        Sender.Tell(new StateCompared(header, index, request.DifferencesOf(StateDigests.Of(state))));
    }

    /// <summary>Applies a step only once its events are durable. Commands that arrive meanwhile wait.</summary>
    private void Take(ReplicaStep step)
    {
        var sender = Sender;
        if (step.Persist.IsEmpty)
        {
            Finish(step, sender);
            return;
        }

        var left = step.Persist.Length;
        PersistAll(step.Persist, _ =>
        {
            if (--left == 0)
                Finish(step, sender);
        });
    }

    private void Finish(ReplicaStep step, IActorRef sender)
    {
        var (before, knownBefore) = (_replica, ReplicaConfiguration.Of(_replica));
        _replica = step.Next;
        _reports.Follow(Context, _replica.Damage);
        if (ReplicaConfiguration.Of(_replica) is var known && known != knownBefore)
            Context.System.EventStream.Publish(known);
        if (LeaseRoster.MayChange(before, step))
            SendLeaseRoster();
        foreach (var outgoing in step.ThenSend)
            sender.Tell(outgoing.Reply);
        _sinceImage += step.Persist.Sum(e =>
            e is EntriesAppended appended ? 1 + appended.Entries.Sum(entry => entry.Command.Weight()) : 1);
        if (_sinceImage >= _settings.SnapshotEvery)
            SaveImage();
    }

    /// <summary>Compacts the log up to the commit index, and replaces the journal so far with one snapshot.</summary>
    private void SaveImage()
    {
        if (_isSavingImage)
            return;
        _state = _state.Follow(_replica.Log, _replica.CommitIndex);
        _replica = _replica.TakeSnapshot(_state.Committed.AppliedIndex, _state.Committed).Next;
        (_sinceImage, _isSavingImage) = (0, true);
        SaveSnapshot(new ReplicaImage(_replica.Condense()));
    }

    private void OnConfiguration(HearConfiguration news)
    {
        Take(_replica.Hear(news.Committed, wasOff: _guard.Until == TimeSpan.Zero));
        var asker = Sender;
        DeferAsync(new ConfigurationKept(news.Committed.Version), asker.Tell);
    }

    private void OnReset(ResetReplica request)
    {
        var step = _replica.Reset(request, _node.NewUuid());
        if (step.Persist.IsEmpty)
            return;
        Log.Warning(
            "{0}: replica {1} cannot vote and is reset to empty by the CRM of epoch {2}",
            _node.Self,
            _replica.Id,
            request.Header.Epoch);
        if (_replica.Damage is null || _files is null)
            Take(step);
        else
            RestartFrom(step.Next);
    }

    /// <summary>
    /// Answers identity requests, once the replica has shown that it can write (<see cref="NewVoter"/>).
    /// </summary>
    private void SendIdentity()
    {
        foreach (var asker in _askers)
            asker.Tell(new ReplicaIdentity(
                _node.Self, _replica.Id, _replica.StartCounter, _replica.Configuration?.ClusterId ?? Guid.Empty));
        _askers.Clear();
    }

    private void SendLeaseRoster()
    {
        _state = _state.Follow(_replica.Log, _replica.CommitIndex);
        _onCommitted(_state.Committed);
        if (_replica.Log.EpochAt(_state.Committed.AppliedIndex) is { } epoch)
            _guard.Freeze?.Heartbeat?.Follow(_state.Committed, new(epoch.Number, _state.Committed.AppliedIndex));
        _leaseRoster = LeaseRoster.Of(_replica, _state, _leaseRoster);
        _grants.Tell(new LeaseRosterChanged(_leaseRoster));
    }
}
