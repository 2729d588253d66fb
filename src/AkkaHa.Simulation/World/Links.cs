using AkkaHa.Core.Model;
using AkkaHa.Simulation.Network;

namespace AkkaHa.Simulation.World;

/// <summary>The links between machines. Cuts are counted, so that faults can overlap and end in any order.</summary>
internal sealed class Links(SimulatedWorld world)
{
    private readonly Dictionary<(NodeName From, NodeName To), int> _cuts = [];

    public bool IsCut(NodeName from, NodeName to) => _cuts.GetValueOrDefault((from, to)) > 0;

    public void Cut(NodeName from, NodeName to)
    {
        var count = _cuts[(from, to)] = _cuts.GetValueOrDefault((from, to)) + 1;
        if (count == 1)
            world.Network.Link(from.Value, to.Value).IsCut = true;
        world.Oracles.TopologyChanged();
    }

    /// <summary>Removes one cut from this direction.</summary>
    public void Restore(NodeName from, NodeName to)
    {
        if (_cuts.GetValueOrDefault((from, to)) is not (> 0 and var count))
            return;
        _cuts[(from, to)] = count - 1;
        if (count == 1)
            world.Network.Link(from.Value, to.Value).IsCut = false;
        world.Oracles.TopologyChanged();
    }

    public void Degrade(NodeName from, NodeName to, LinkQuality quality) => world.Network.Link(from.Value, to.Value).Quality = quality;

    public void RestoreAll()
    {
        _cuts.Clear();
        world.Network.HealAll();
        foreach (var from in world.Machines.Keys)
        {
            foreach (var to in world.Machines.Keys)
                world.Network.Link(from.Value, to.Value).Quality = LinkQuality.Lan;
        }

        world.Oracles.TopologyChanged();
    }
}
