using System.Text.Json;
using AkkaHa.Operator;
using AkkaHa.Simulation.Hooks;
using AkkaHa.Simulation.Scenarios;

namespace AkkaHa.Simulation.Commands;

/// <summary><c>akkaha simulate FILE…</c>: runs scenario files on the real actors in virtual time.</summary>
internal static class SimulateScenarios
{
    private static readonly JsonSerializerOptions _format = new() { WriteIndented = true };

    public static int Run(FileInfo[] files, long seed, bool isTraced, bool isLogged, bool isJson, CancellationToken stop)
    {
        // Reads all files first, so that an invalid one is reported at once.
        var scenarios = new List<(string Name, string Text)>();
        foreach (var file in files)
        {
            if (!file.Exists)
                throw new FormatException($"{file}: there is no such file; expected scenario files.");
            var text = File.ReadAllText(file.FullName);
            ScenarioRun.Check(text, file.Name);
            scenarios.Add((file.Name, text));
        }

        TakenThreadPool.Take();
        var results = new List<ScenarioResult>();
        foreach (var (name, text) in scenarios)
        {
            stop.ThrowIfCancellationRequested();
            var logLevel = isTraced && isLogged ? "INFO" : null;
            var result = ScenarioRun.Of(text, name, seed, isTraced ? Console.Out.WriteLine : null, logLevel);
            results.Add(result);
            if (!isJson)
                Console.Out.WriteLine(Text(result));
        }

        var failed = results.Count(r => !r.IsAsExpected);
        var rows = results.Select(r => new { name = r.Name, asExpected = r.IsAsExpected, differences = r.Differences });
        Console.Out.WriteLine(isJson
            ? JsonSerializer.Serialize(rows, _format)
            : $"{results.Count - failed} as expected, {failed} not");
        return failed == 0 ? ExitCodes.Ok : ExitCodes.Failed;
    }

    private static string Text(ScenarioResult result) => result.IsAsExpected
        ? $"{result.Name}: as expected"
        : string.Join(Environment.NewLine, result.Differences.Select(d => $"  {d}").Prepend($"{result.Name}:"));
}
