using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Fences the guests of lost nodes at their storages, and proposes the results.</summary>
internal sealed class StorageFenceOperations(CrmContext crm, CrmLog log, IStorageFence fence)
{
    public sealed record ClientsFound(GuestInstance Instance, IReadOnlyList<StorageClient> Clients);

    public sealed record Blocked(GuestInstance Instance);

    public sealed record Failed(GuestInstance Instance, Exception Cause);

    private readonly StorageFenceSchedule _schedule = new(crm.CurrentSettings);
    private readonly Dictionary<GuestInstance, string> _errors = [];

    /// <summary>For each lost node, why the first of its guests is not fenced.</summary>
    public IEnumerable<KeyValuePair<NodeName, string>> Progress =>
        _errors.Select(error => KeyValuePair.Create(error.Key.Boot.Node, error.Value)).DistinctBy(error => error.Key);

    public void CarryOut(Observations observed)
    {
        foreach (var ofNode in _schedule.DueRegistrations(log.Committed, observed.Now).GroupBy(each => each.Boot.Node))
            crm.Tell(ofNode.Key, ActorNames.StorageClients, new RegisterStorageClients([.. ofNode]));
        foreach (var settled in _errors.Keys.Where(instance => !IsOrdered(instance)).ToList())
            _errors.Remove(settled);
        foreach (var instance in _schedule.DueFences(log.Committed, observed))
        {
            fence.FindAsync(instance).PipeTo(
                crm.Self, crm.Self, clients => new ClientsFound(instance, clients), e => new Failed(instance, e));
        }
    }

    public void OnClientsFound(ClientsFound found)
    {
        var (instance, clients) = found;

        // If another proof came first, the list may include a client of the guest's next instance.
        if (!IsOrdered(instance))
        {
            _schedule.Finish(instance, crm.Now);
            return;
        }

        fence.BlockAsync(clients).PipeTo(crm.Self, crm.Self, () => new Blocked(instance), e => new Failed(instance, e));
    }

    public void OnBlocked(GuestInstance instance)
    {
        _schedule.Finish(instance, crm.Now);
        if (IsOrdered(instance))
            log.Offer([StorageFences.Confirmation(log.Projected, instance)]);
    }

    public void OnFailed(GuestInstance instance, Exception cause)
    {
        _schedule.Finish(instance, crm.Now);
        var text = $"Ceph has not fenced {instance.Id}: {cause.GetBaseException().Message.TrimEnd('.')}";
        if (IsOrdered(instance) && !_errors.ContainsKey(instance))
            crm.Record(EventKinds.FenceFailed, instance.Boot.Node.Value, text, log.Epoch);
        _errors[instance] = text;
    }

    private bool IsOrdered(GuestInstance instance) =>
        log.HasAuthority && StorageFences.IsOrdered(log.Projected, instance, crm.Settings);
}
