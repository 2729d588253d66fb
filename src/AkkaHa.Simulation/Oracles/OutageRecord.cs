using AkkaHa.Core.Model;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>Measures the downtime of guests whose machine went down.</summary>
internal sealed class OutageRecord(SimulatedWorld world)
{
    private readonly Dictionary<ResourceId, TimeSpan> _since = [];

    public List<double> Seconds { get; } = [];

    public void Exits(ResourceId id, bool isMachineOn)
    {
        if (!isMachineOn)
            _since[id] = world.Elapsed;
    }

    public void Runs(ResourceId id)
    {
        if (_since.Remove(id, out var since))
            Seconds.Add((world.Elapsed - since).TotalSeconds);
    }
}
