using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// A3: only expendable guests yield, and only to a guest that is down and not expendable. A4: during a cluster shutdown
/// nothing starts or moves, and only the hosts that it names power off. A5: a guest that has opted out is not added.
/// </summary>
internal sealed class StopOracle(OracleBoard board, SimulatedWorld world)
{
    private readonly HashSet<Boot> _orderedOff = [];

    /// <summary>Called before the entry is applied.</summary>
    public void Committed(LogCommand command)
    {
        board.Checked();
        var state = board.State;
        switch (command)
        {
            case OrderStop stop when state.Resources.GetValueOrDefault(stop.Id) is { } guest && IsHealthy(guest):
                if (!guest.Definition.IsExpendable)
                    board.Violated("A3", $"{guest.Id} is stopped, although it should run and is not expendable.");
                else if (!state.Resources.Values.Any(
                    r => r is { IsWanted: true, Owner: null, Definition.IsExpendable: false }))
                    board.Violated("A3", $"{guest.Id} yields, although no other guest waits for room.");
                break;
            case PlaceStart or MoveResource when state.Shutdown is not null:
                board.Violated("A4", $"{command.Describe()} was committed during a cluster shutdown.");
                break;
            case BeginShutdown { PowersOff: true } shutdown:
                _orderedOff.UnionWith(shutdown.Boots);
                break;
            case AddResource add when HasOptedOut(add.Definition.Id):
                board.Violated("A5", $"{add.Definition.Id} has opted out, and was added.");
                break;
            default:
                break;
        }
    }

    public void PowersOff(Boot boot)
    {
        if (!_orderedOff.Contains(boot))
            board.Violated("A4", $"{boot} powers off without an order.");
    }

    // Nobody has asked for its stop, and the machine shows that it runs.
    private bool IsHealthy(ResourceRecord guest) =>
        guest is { IsWanted: true, Actual: ActualState.Started, Owner.Node: var node }
        && board.State.Nodes[node].Leaving is null
        && world.Machine(node).Guests.GetValueOrDefault(guest.Id) is { State: RunState.Running };

    private bool HasOptedOut(ResourceId id) =>
        world.Machines.Values.SelectMany(machine => machine.Created)
            .Any(g => g.Definition.Id == id && g.Exemption is not null);
}
