using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Oracles;

/// <summary>
/// The rest of S3: what a boot holds when it is proven dead never acts again. The guest may have run elsewhere since,
/// even if it does not run there now.
/// </summary>
internal sealed class HoldOracle(OracleBoard board, SimulatedWorld world)
{
    private readonly HashSet<Guest> _outdated = [];

    public void Proven(Proof proof)
    {
        if (world.Machine(proof.Boot.Node) is { IsOn: true } machine && machine.Boot == proof.Boot)
            _outdated.UnionWith(machine.Watchdog.HoldHost.Pending());
    }

    /// <summary>A held guest continues, or its last writes leave the host.</summary>
    public void Acts(Machine machine, Guest guest)
    {
        board.Checked();
        if (_outdated.Contains(guest))
            board.Violated("S3", $"{machine.Name} releases {guest.Id} or its writes, although that boot was proven dead.");
    }
}
