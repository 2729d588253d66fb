using Akka.Actor;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Answers questions about the local guests, and hands over those that HA adopts.</summary>
internal sealed class GuestQueries(LrmContext lrm, NodeStorages storages)
{
    public sealed record ReplicaRead(IActorRef Asker, ClusterState Committed);

    public sealed record Found(IActorRef Asker, IReadOnlyList<FoundGuest> Guests, List<ResourceDefinition> Removed);

    public sealed record Checked(IActorRef Asker, NodeReadiness Readiness);

    public sealed record HandedOver(IActorRef Asker, HandOverRequest Request, HandOverOutcome Outcome);

    public void OnOwnGuestsRequest(IActorRef asker, TimeSpan timeout) => lrm.Await(
        lrm.Replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, timeout),
        replica => new ReplicaRead(asker, replica.Committed),
        why => new LrmWarning($"managed guests could not be listed: {why}"));

    public void OnReplicaRead(ReplicaRead read, LocalManager manager)
    {
        var managed = LocalManager.GuestsOf(read.Committed).Select(r => r.Definition.Uuid).ToHashSet();
        var removed = manager.RemovedButAlive(read.Committed).ToList();
        lrm.Await(
            (lrm.VmHost as IGuestFinder)?.FindAsync(managed, lrm.Stopped)
                ?? Task.FromResult<IReadOnlyList<FoundGuest>>([]),
            guests => new Found(read.Asker, guests, removed),
            why => new LrmWarning($"unmanaged guests could not be listed: {why}"));
    }

    public void OnFound(Found found)
    {
        var guests = FoundGuests.Merge(found.Guests, found.Removed, storages.Definitions);
        found.Asker.Tell(new OwnGuests(lrm.Node.Self, [.. guests]));
    }

    public void OnReadinessRequest(ReadinessRequest request, IActorRef asker) => lrm.Await(
        lrm.VmHost.CheckAsync([.. request.Guests.Select(VmDefinitions.Of)], lrm.Stopped),
        problems => new Checked(asker, new NodeReadiness(lrm.Node.Self, problems.SetItems(OnCopies(request)))),
        why => new LrmWarning($"guests could not be checked: {why}"));

    public void OnDiskIdentityRequest(DiskIdentityRequest request, IActorRef asker) =>
        (storages.Disks?.LookAsync([.. request.Disks.SelectMany(DiskUse.Of)]) ?? Task.FromResult(DiskSights.None))
            .PipeTo(asker, failure: _ => DiskSights.None);

    public void OnHandOverRequest(HandOverRequest request, IActorRef asker) => lrm.Await(
        (lrm.VmHost as IGuestFinder)?.HandOverAsync(request.Guest, request.Step, lrm.Stopped)
            ?? Task.FromResult(new HandOverOutcome(null)),
        outcome => new HandedOver(asker, request, outcome),
        why => new HandedOver(asker, request, new HandOverOutcome(why)));

    public void OnHandedOver(HandedOver result)
    {
        var (asker, request, outcome) = result;
        if (outcome.Problem is { } problem)
            lrm.Warn($"the guest {request.Guest} could not be handed over ({request.Step}): {problem}");
        if (outcome.Guest is { } guest)
            outcome = outcome with { Guest = FoundGuests.OnSharedStorages(guest, storages.Definitions) };
        asker.Tell(new HandOverReply(request.Guest, request.Step, outcome));
    }

    private IEnumerable<KeyValuePair<ResourceId, string>> OnCopies(ReadinessRequest request)
    {
        var marks = storages.MarkViews;
        return
            from guest in request.Guests
            let mismatch = DataFit.OfFound(guest, marks)
            where mismatch is not null
            select KeyValuePair.Create(guest.Id, mismatch.Text);
    }
}
