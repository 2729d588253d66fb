using Akka.Actor;
using Akka.Actor.Setup;

namespace AkkaHa.Simulation.Engine;

/// <summary>Binds an actor system to its simulated process.</summary>
internal sealed class ProcessSetup(SimulatedProcess process) : Setup
{
    public static SimulatedProcess Of(Settings settings) =>
        settings.Setup.Get<ProcessSetup>() is { HasValue: true, Value.Process: var process }
            ? process
            : throw new InvalidOperationException(
                "This actor system has no ProcessSetup: the simulation does not know where it lives.");

    private SimulatedProcess Process => process;
}
