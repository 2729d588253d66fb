using System.Globalization;
using AkkaHa.Simulation.Hooks;
using AkkaHa.Simulation.Runs;

namespace AkkaHa.Simulation.Commands;

/// <summary>Saves the smallest plan that reproduces a violation, for <c>akkaha simulate --replay</c>.</summary>
internal static class SimulationReplay
{
    /// <summary>Shrinks a failing run, saves and reports its plan, and returns the file's path.</summary>
    public static string Save(RunResult failed, string directory, int maxRuns)
    {
        TakenThreadPool.Take();
        var smallest = Shrinker.Shrink(failed, maxRuns);
        Directory.CreateDirectory(directory);
        var file = Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"simulation-{smallest.Plan.Seed}.json"));
        File.WriteAllText(file, smallest.Plan.ToJson());
        Console.Error.WriteLine(SimulationText.Of(smallest, file));
        return file;
    }
}
