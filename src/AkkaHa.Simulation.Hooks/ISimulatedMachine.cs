namespace AkkaHa.Simulation.Hooks;

/// <summary>Provides time, randomness and blocking waits to Akka.NET during a simulation.</summary>
public interface ISimulatedMachine
{
    /// <summary>The clock of the simulated process whose step is running.</summary>
    TimeProvider Clock { get; }

    /// <summary>The random number generator of that process.</summary>
    Random Chance { get; }

    /// <summary>Runs other steps instead of blocking, until the task completes or the time is up.</summary>
    /// <returns>Whether the task has completed.</returns>
    bool Await(Task task, TimeSpan atMost);
}
