using Akka.Configuration;
using Akka.Dispatch;

namespace AkkaHa.Simulation.Engine;

/// <summary>Runs an actor system's dispatchers on the loop (their <c>executor</c> setting).</summary>
internal sealed class LoopExecutorConfigurator(Config config, IDispatcherPrerequisites prerequisites)
    : ExecutorServiceConfigurator(config, prerequisites)
{
    public override ExecutorService Produce(string id) => new LoopExecutor(id, ProcessSetup.Of(Prerequisites.Settings));
}

internal sealed class LoopExecutor(string id, SimulatedProcess process) : ExecutorService(id)
{
    public override void Execute(IRunnable run) => process.Execute(run);

    public override void Shutdown()
    {
        // The loop outlives the actor systems.
    }
}
