using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// The basis of S1: wherever a guest runs, that boot is in its committed may-run set. Otherwise the next start could
/// create a second copy, even if this run happens to place it on the same node.
/// </summary>
internal sealed class MayRunOracle(OracleBoard board, SimulatedWorld world)
{
    public ClusterState State { get; private set; } = ClusterState.Empty;

    /// <summary>Starts from an existing log.</summary>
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
                var wasListedWriter = guest.CanWrite
                    && before.TryGetValue(guest.Id, out var earlier) && earlier.MayRun.Contains(guest.Boot);
                if (wasListedWriter)
                    Check(machine, guest, entry.Describe());
            }
        }
    }

    public void Runs(Machine machine, Guest guest)
    {
        // A restored log cannot know of a start that was in progress. WriterOracle checks that no second copy follows.
        if (!board.Log.HasLost(guest.Token))
            Check(machine, guest, "it was let run");
    }

    // Skips guests that HA does not manage or that were started manually, since HA learns of those later.
    private void Check(Machine machine, Guest guest, string since)
    {
        board.Checked();
        if (guest.Token != Token.None && State.Resources.TryGetValue(guest.Id, out var resource)
            && resource is { Requested: RequestedState.Started or RequestedState.Stopped }
            && !resource.MayRun.Contains(guest.Boot))
        {
            board.Violated("S1",
                $"{guest.Id} runs on {machine.Name}, and by the log no copy of it can be alive there ({since}); it may be on [{string.Join(", ", resource.MayRun)}].");
        }
    }
}
