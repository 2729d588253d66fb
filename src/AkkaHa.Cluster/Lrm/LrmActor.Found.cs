using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Lrm;

/// <content>Guests that run here and that HA does not care for: found when somebody asks, and handed over when HA gets them.</content>
public sealed partial class LrmActor
{
    private ImmutableList<ResourceId> _killedUnjoined = [];

    private void OnFindGuests(IActorRef asker) => Then(
        Context.ActorSelection(_node.PathOn(_node.Self, ActorNames.Replica)).Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, _manager.ListPatience),
        replica => FindGuests(asker, replica.Committed),
        why => _log.Warning("{0}: which guests HA cares for could not be found out: {1}", _node.Self, why));

    private void FindGuests(IActorRef asker, ClusterState committed)
    {
        var resources = committed.Resources.Values;
        // The log knows all of those that were taken out of HA's care and run on.
        var removed = _manager.LetGo(committed).Select(guest => new FoundGuest(VmDefinition.NameOf(guest.Id), guest) { HasId = true });
        Then(
            _node.VmHost is IGuestFinder finder ? finder.FindAsync(resources.Select(r => r.Definition.Uuid).ToHashSet(), _stopped.Token) : Task.FromResult<IReadOnlyList<FoundGuest>>([]),
            found => asker.Tell(new OwnGuests(_node.Self, [.. removed, .. found.Select(guest => FoundGuests.Judge(guest, [.. _node.Storages.Select(p => p.Storage)]))])),
            why => _log.Warning("{0}: guests that HA does not care for could not be looked for: {1}", _node.Self, why));
    }

    private void TellOfKilledCopies()
    {
        foreach (var name in _node.LeaseGuard.TakeKilledBeforeFirstLease())
        {
            var id = name.Replace('-', ':');
            if (ResourceId.TryParse(id, out var killed) && !_killedUnjoined.Contains(killed))
                _killedUnjoined = _killedUnjoined.Add(killed);
            Context.ActorSelection($"/user/{ActorNames.Events}").Tell(new RecordEvent(EventKinds.GuestKilled, id,
                $"{_node.Self} had to kill {id}: it ran there without a lease, before the node had joined. If it ran elsewhere too, both copies have written its disks: check them. If something starts it at boot, such as libvirt's autostart, switch that off."));
        }
    }

    private void OnHandOver(HandOverRequest request, IActorRef asker)
    {
        Then(
            _node.VmHost is IGuestFinder finder ? finder.HandOverAsync(request.Guest, request.Step, _stopped.Token) : Task.FromResult(new HandOverOutcome(null)), Answer, why => Answer(new HandOverOutcome(why)));

        void Answer(HandOverOutcome outcome)
        {
            if (outcome.Problem is { } problem)
                _log.Warning("{0}: the guest {1} could not be handed over ({2}): {3}", _node.Self, request.Guest, request.Step, problem);
            asker.Tell(new HandOverReply(request.Guest, request.Step, outcome));
        }
    }
}
