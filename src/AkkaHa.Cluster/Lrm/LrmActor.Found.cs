using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Lrm;

/// <content>Lists the local guests that run outside HA, and hands them over when HA adopts them.</content>
internal sealed partial class LrmActor
{
    private ImmutableList<ResourceId> _killedUnjoined = [];

    private List<StorageDefinition> Storages => [.. _node.Storages.Select(probe => probe.Storage)];

    private void OnFindGuests(IActorRef asker) => Then(
        Context.ActorSelection(_node.PathOn(_node.Self, ActorNames.Replica))
            .Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, _manager.ListTimeout),
        replica => FindGuests(asker, replica.Committed),
        why => _log.Warning("{0}: managed guests could not be listed: {1}", _node.Self, why));

    private void FindGuests(IActorRef asker, ClusterState committed)
    {
        var managed = LocalManager.GuestsOf(committed).Select(r => r.Definition.Uuid).ToHashSet();
        var removed = _manager.RemovedButAlive(committed).ToList();
        Then(
            (_node.VmHost as IGuestFinder)?.FindAsync(managed, _stopped.Token)
                ?? Task.FromResult<IReadOnlyList<FoundGuest>>([]),
            found => asker.Tell(new OwnGuests(_node.Self, [.. FoundGuests.Merge(found, removed, Storages)])
            {
                KnowsDrivers = true,
            }),
            why => _log.Warning("{0}: unmanaged guests could not be listed: {1}", _node.Self, why));
    }

    private void OnReadiness(ReadinessRequest request, IActorRef asker) => Then(
        _node.VmHost.CheckAsync([.. request.Guests.Select(ResourceActor.Definition)], _stopped.Token),
        problems => asker.Tell(new NodeReadiness(_node.Self, problems)),
        why => _log.Warning("{0}: guests could not be checked: {1}", _node.Self, why));

    private void ReportKilledCopies()
    {
        foreach (var name in _node.LeaseGuard.TakeKilledBeforeFirstLease())
        {
            var id = name.Replace('-', ':');
            if (ResourceId.TryParse(id, out var killed) && !_killedUnjoined.Contains(killed))
                _killedUnjoined = _killedUnjoined.Add(killed);
            Context.ActorSelection($"/user/{ActorNames.Events}").Tell(new RecordEvent(EventKinds.GuestKilled, id,
                $"{_node.Self} had to kill {id}: it was running without a lease before the node joined. "
                + "If it also ran elsewhere, both copies wrote to its disks: check them. "
                + "Disable anything that starts it at boot, such as libvirt's autostart."));
        }
    }

    private void OnHandOver(HandOverRequest request, IActorRef asker)
    {
        Then(
            _node.VmHost is IGuestFinder finder
                ? finder.HandOverAsync(request.Guest, request.Step, _stopped.Token)
                : Task.FromResult(new HandOverOutcome(null)),
            Answer,
            why => Answer(new HandOverOutcome(why)));

        void Answer(HandOverOutcome outcome)
        {
            if (outcome.Problem is { } problem)
                _log.Warning(
                    "{0}: the guest {1} could not be handed over ({2}): {3}",
                    _node.Self, request.Guest, request.Step, problem);
            if (outcome.Guest is { } guest)
                outcome = outcome with { Guest = FoundGuests.OnSharedStorages(guest, Storages) };
            asker.Tell(new HandOverReply(request.Guest, request.Step, outcome));
        }
    }
}
