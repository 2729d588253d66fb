using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// What S1 rests on: wherever a guest runs, the committed log says that a copy of it may be alive there. Once that is wrong, the next start may be the
/// second copy, even if chance sends it to the node where the first one is.
/// </summary>
internal sealed class MayRunOracle(OracleBoard board, SimulatedWorld world)
{
    public ClusterState State { get; private set; } = ClusterState.Empty;

    /// <summary>The world begins with a log that is there already.</summary>
    public void Begin(ClusterState state) => State = state;

    public void Committed(LogEntry entry)
    {
        var before = State.Resources;
        State = ClusterStateMachine.Apply(State, entry).State;
        if (ReferenceEquals(before, State.Resources))
            return;
        foreach (var machine in world.Machines.Values)
        {
            foreach (var guest in machine.Guests.Values)
            {
                if (guest.CanWrite && before.TryGetValue(guest.Id, out var earlier) && earlier.MayRun.Contains(guest.Boot))
                    Check(machine, guest, entry.Describe());
            }
        }
    }

    public void Runs(Machine machine, Guest guest)
    {
        // A restored log cannot know of a start that was under way. That no second copy follows is for the writers' oracle to see.
        if (!board.Log.HasLost(guest.Token))
            Check(machine, guest, "it was let run");
    }

    // What HA does not watch, or an operator started by hand, it finds out about later.
    private void Check(Machine machine, Guest guest, string since)
    {
        board.Checked();
        if (guest.Token != Token.None && State.Resources.TryGetValue(guest.Id, out var resource)
            && resource is { Requested: RequestedState.Started or RequestedState.Stopped } && !resource.MayRun.Contains(guest.Boot))
        {
            board.Violated("S1", $"{guest.Id} runs on {machine.Name}, and by the log no copy of it can be alive there ({since}); it may be on [{string.Join(", ", resource.MayRun)}].");
        }
    }
}
