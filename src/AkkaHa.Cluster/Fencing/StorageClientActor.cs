using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Registers the storage clients of this node's guests, one guest at a time.</summary>
internal sealed class StorageClientActor : ReceiveActor
{
    private sealed record Registered(GuestInstance Instance, string? Error);

    // One failure is normal for a guest that has just stopped.
    private const int FailuresToReport = 3;

    private readonly IStorageFence _fence;
    private readonly IActorRef _events;
    private readonly OrderedDictionary<ResourceId, GuestInstance> _queue = [];
    private readonly Dictionary<ResourceId, int> _failures = [];
    private bool _isBusy;

    public StorageClientActor(IStorageFence fence, IActorRef events)
    {
        (_fence, _events) = (fence, events);
        Receive<RegisterStorageClients>(request =>
        {
            request.Instances.ForEach(instance => _queue[instance.Id] = instance);
            RegisterNext();
        });
        Receive<Registered>(OnRegistered);
    }

    private void OnRegistered(Registered result)
    {
        var id = result.Instance.Id;
        _failures[id] = result.Error is null ? 0 : _failures.GetValueOrDefault(id) + 1;
        if (_failures[id] == FailuresToReport)
        {
            var text = $"{id} may need a fence device or watchdog to fail over, because its storage clients cannot "
                + $"be registered: {result.Error}";
            _events.Tell(new RecordEvent(EventKinds.FenceTestFailed, id.ToString(), text, Epoch.None));
        }

        _isBusy = false;
        RegisterNext();
    }

    private void RegisterNext()
    {
        if (_isBusy || _queue.Count == 0)
            return;
        var next = _queue.GetAt(0).Value;
        _queue.RemoveAt(0);
        _isBusy = true;
        _fence.RegisterAsync(next).PipeTo(
            Self, Self, () => new Registered(next, null), e => new Registered(next, e.GetBaseException().Message));
    }
}
