using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Cluster.StateLog;

/// <summary>The result of recovering a journal of the state log.</summary>
/// <param name="Replica">The replica, not started; null if the journal cannot be read.</param>
/// <param name="Error">Why it cannot be read; null if it can.</param>
internal sealed record ReadReplica(Replica? Replica, string? Error);

/// <summary>
/// Recovers a replica from its journal, and sends it to the asker. It writes only the events that <c>then</c> returns,
/// which are appended to a backup.
/// </summary>
internal sealed class ReplicaReader : ReceivePersistentActor
{
    private readonly IActorRef _asker;
    private readonly List<JournalEvent> _journal = [];

    public ReplicaReader(NodeName node, LogSettings settings, IActorRef asker, Func<Replica, ImmutableArray<JournalEvent>> then)
    {
        _asker = asker;
        Recover<SnapshotOffer>(offer => _journal.AddRange(((ReplicaImage)offer.Snapshot).Events));
        Recover<JournalEvent>(_journal.Add);
        Recover<RecoveryCompleted>(_ => Read(node, settings, then));
    }

    public override string PersistenceId => ReplicaActor.Id;

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        _asker.Tell(new ReadReplica(null, reason.Message));
        base.OnRecoveryFailure(reason, message!);
    }

    private void Read(NodeName node, LogSettings settings, Func<Replica, ImmutableArray<JournalEvent>> then)
    {
        if (Replica.IsCutOff(_journal))
        {
            _asker.Tell(new ReadReplica(null, "it is incomplete: its first entries and their snapshot are missing"));
            return;
        }

        try
        {
            var replica = Replica.Recover(node, settings, _journal);
            var events = then(replica);
            var (left, read) = (events.Length, new ReadReplica(events.Aggregate(replica, (r, e) => r.Apply(e)), null));
            if (left == 0)
                _asker.Tell(read);
            else
                PersistAll(events, _ =>
                {
                    if (--left == 0)
                        _asker.Tell(read);
                });
        }
        catch (InvariantViolation e)
        {
            _asker.Tell(new ReadReplica(null, e.Message));
        }
    }
}
