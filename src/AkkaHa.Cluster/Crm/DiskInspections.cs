using Akka.Actor;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// Has the names of a command's disks resolved before it is proposed, since one disk can have many. An inspection
/// covers all guests' disks, so a host runs one at a time, for all commands that arrived during its previous one.
/// </summary>
internal sealed class DiskInspections(
    CrmContext crm, CrmLog log, CrmObserver observer, NodeStorages storages,
    Action<Submit, DiskSights, IActorRef> propose)
{
    public sealed record Request(Submit Submit, IActorRef Asker, ResourceDefinition Definition);

    public sealed record Ended(NodeName Host, List<Request> Requests, List<DiskUse> Disks, DiskSights Found);

    private sealed record Batches(List<Request> Running, List<Request> Waiting);

    // A host is listed while it inspects.
    private readonly Dictionary<NodeName, Batches> _queues = [];

    public void Take(Submit submit, IActorRef asker)
    {
        if (!log.HasAuthority
            || storages.Disks is null
            || Submissions.ToInspect(log.Projected, submit.Command) is not { } definition)
        {
            propose(submit, DiskSights.None, asker);
            return;
        }

        var host = DiskRefusals.Inspector(log.Projected, definition, observer.Current(), crm.Node.Self);
        if (_queues.TryGetValue(host, out var queue))
            queue.Waiting.Add(new(submit, asker, definition));
        else
            Begin(host, [new(submit, asker, definition)]);
    }

    /// <summary>LVM or a slow share can take longer than a gateway waits for a silent CRM.</summary>
    public void OnTick()
    {
        if (!log.HasAuthority || log.Projected.FeatureLevel < FeatureLevel.Release06)
            return;
        foreach (var request in _queues.Values.SelectMany(queue => queue.Running.Concat(queue.Waiting)))
            request.Asker.Tell(CommandPending.Instance);
    }

    public void OnEnded(Ended inspection)
    {
        var (host, requests, disks, found) = inspection;
        // A restarted CRM has forgotten its predecessor's inspections.
        var next = _queues.Remove(host, out var queue) ? queue.Waiting : [];
        var definitions = requests.ConvertAll(request => request.Definition);
        if (log.HasAuthority && DiskRefusals.MissesDisks(log.Projected, definitions, disks))
            next.InsertRange(0, requests);
        else
            requests.ForEach(request => propose(request.Submit, found, request.Asker));
        if (next.Count > 0)
            Begin(host, next);
    }

    private void Begin(NodeName host, List<Request> requests)
    {
        _queues[host] = new(requests, []);
        var definitions = requests.ConvertAll(request => request.Definition);
        List<DiskUse> disks = [.. DiskRefusals.ToInspect(log.Projected, definitions)];
        var scan = host == crm.Node.Self
            ? storages.Disks!.LookAsync(disks, [.. definitions.SelectMany(DiskUse.Of)])
            : crm.Actor.ActorSelection(crm.Node.PathOn(host, ActorNames.Lrm)).Ask<DiskSights>(
                new DiskIdentityRequest([.. disks.Select(use => use.Disk).Distinct()]),
                storages.Probing.Deadline + TimeSpan.FromSeconds(1));
        scan.PipeTo(crm.Self, crm.Self, With, _ => With(DiskSights.None));

        Ended With(DiskSights found) => new(host, requests, disks, found);
    }
}
