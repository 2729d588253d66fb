using System.Collections.Concurrent;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Tests;

/// <summary>Guests that only an explicit search finds.</summary>
internal partial class FakeVmHost : IGuestSearch
{
    private readonly ConcurrentDictionary<ResourceId, RunningGuest> _hidden = new();

    public void Hide(ResourceDefinition vm, RunState state = RunState.Running) =>
        _hidden[vm.Id] = new RunningGuest(VmDefinition.NameOf(vm.Id), vm.Uuid, 1, state) { Token = state == RunState.Running ? null : Token.None };

    public bool HidesStrangers => true;

    public Task<RunningGuest?> SearchAsync(VmDefinition definition, bool isPlaced, CancellationToken cancellationToken = default)
    {
        Calls.Enqueue($"search {definition.Id}");
        if (_hidden.TryRemove(definition.Id, out var guest))
            _guests[definition.Id] = guest;
        return Task.FromResult(guest);
    }
}
