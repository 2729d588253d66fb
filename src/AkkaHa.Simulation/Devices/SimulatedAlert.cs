using AkkaHa.Core.Model;
using AkkaHa.Devices.Events;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Hands a node's alerts to the availability oracle.</summary>
internal sealed class SimulatedAlert(SimulatedWorld world, IEnumerable<string> kinds) : IAlert
{
    public bool Tells(string kind) => kinds.Contains(kind);

    public Task<string?> RaiseAsync(NodeName node, StoredEvent happened)
    {
        world.Oracles.Availability.Alerted(node, happened);
        return Task.FromResult<string?>(null);
    }
}
