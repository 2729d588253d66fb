using System.Diagnostics;
using System.Reflection;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Workers;

namespace AkkaHa.Benchmarks.Simulating;

/// <summary>
/// The speed of simulated time: whole clusters without faults, run one after another in one simulation process.
/// </summary>
internal static class SimulationSpeed
{
    private static readonly string _simulation =
        typeof(SimulationSpeed).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(m => m.Key == "Simulation").Value!;

    /// <summary>Simulated seconds in a second, of each run.</summary>
    /// <param name="nodes">How many nodes.</param>
    /// <param name="vms">How many VMs, all of them added in the first seconds.</param>
    /// <param name="seconds">How long each run lasts, in simulated seconds; what is compiled while it runs is part of the first ones.</param>
    /// <param name="warmUps">How many runs are not counted.</param>
    /// <param name="rounds">How many are.</param>
    public static Task<IReadOnlyList<double>> Measure(int nodes, int vms, double seconds, int warmUps, int rounds)
    {
        using var worker = new WorkerProcess(["dotnet", _simulation], Worker.Swarm);
        var samples = new List<double>();
        for (var round = -warmUps; round < rounds; round++)
        {
            var start = Stopwatch.GetTimestamp();
            var result = worker.Do<RunPlan, RunResult>(new RunPlan { Seed = 1 + round + warmUps, Nodes = nodes, Vms = vms, SafetySeconds = seconds });
            if (result.Violation is { } violation)
                throw new InvalidOperationException($"{violation.Rule}: {violation.Text}");
            if (round >= 0)
                samples.Add(result.SimulatedSeconds / Stopwatch.GetElapsedTime(start).TotalSeconds);
        }

        return Task.FromResult<IReadOnlyList<double>>(samples);
    }
}
