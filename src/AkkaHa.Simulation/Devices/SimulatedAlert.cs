using System.Collections.Immutable;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Devices;

/// <summary>Hands a node's alerts to the availability oracle. Those that must wait die with the daemon.</summary>
internal sealed class SimulatedAlert(SimulatedWorld world, IEnumerable<string> kinds) : IAlertQueue
{
    private ImmutableList<OwedAlert> _pending = [];

    /// <summary>The node polls it while it is not empty, which serves as the retry.</summary>
    public ImmutableList<OwedAlert> Undelivered
    {
        get
        {
            Deliver();
            return _pending;
        }
    }

    public IEnumerable<string> ChannelsOf(string kind) => kinds.Contains(kind) ? ["command"] : [];

    public void Add(OwedAlert alert)
    {
        _pending = _pending.Add(alert);
        Deliver();
    }

    public void Withdraw(OwedAlert alert) => _pending = _pending.Remove(alert);

    private void Deliver()
    {
        if (world.Oracles.Availability.RefusesAlerts)
            return;
        _pending.ForEach(alert => world.Oracles.Availability.Alerted(alert.Node, StoredEvent.Of(alert)));
        _pending = [];
    }
}
