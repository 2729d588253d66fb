using Akka.Actor;
using AkkaHa.Cluster.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.StateLog;

/// <summary>
/// Stands in for a <see cref="ReplicaActor"/> whose journal is damaged. It has no vote, and leaves the files alone
/// until the replica may start empty. It then stops, and its supervisor starts the real one.
/// </summary>
internal sealed class DamagedReplicaActor : ReceiveActor
{
    private sealed record Replaced(bool HasSucceeded) : INoSerializationVerificationNeeded;

    private readonly IJournalFiles _files;
    private Replica _replica;
    private bool _isReplacing;

    public DamagedReplicaActor(
        LocalNode node, LogSettings settings, IJournalFiles files, string damage, DamageReports reports,
        IActorRef grants)
    {
        _files = files;
        _replica = Replica.Damaged(node.Self, settings, node.NewUuid(), damage);
        grants.Tell(new LeaseRosterChanged(null));
        reports.Follow(Context, damage);
        Context.System.EventStream.Publish(ReplicaConfiguration.Of(_replica));
        Receive<ReplicaRequest>(request => Sender.Tell(_replica.Step(request).ThenSend.Single().Reply));
        Receive<LeaseRosterRequest>(_ => grants.Tell(new LeaseRosterChanged(null)));
        Receive<ReplicaStatusRequest>(_ => Sender.Tell(
            new ReplicaStatus(_replica.PromisedEpoch, _replica.Configuration, _replica.Learns, ClusterState.Empty)));
        Receive<ReplicaConfigurationRequest>(_ => Sender.Tell(ReplicaConfiguration.Of(_replica)));
        Receive<HearConfiguration>(news =>
        {
            _replica = _replica.Hear(news.Committed).Next;
            if (_replica.ResetIfUnnamed(node.NewUuid()) is { Persist.IsEmpty: false } reset)
            {
                Replace(reset);
                return;
            }

            // The voters need not be on disk, because this replica will never count votes by older ones.
            Sender.Tell(new ConfigurationKept(news.Committed.Version));
            Context.System.EventStream.Publish(ReplicaConfiguration.Of(_replica));
        });
        Receive<ResetReplica>(request => Replace(_replica.Reset(request, node.NewUuid())));
        Receive<Replaced>(replaced =>
        {
            _isReplacing = false;
            if (replaced.HasSucceeded)
                Context.Stop(Self);
        });
    }

    private void Replace(ReplicaStep reset)
    {
        if (reset.Persist.IsEmpty || _isReplacing)
            return;
        _isReplacing = true;
        _files.ReplaceAsync(new(reset.Next.Condense()), sequenceNr: 1).PipeTo(Self, Self, done => new Replaced(done));
    }
}
