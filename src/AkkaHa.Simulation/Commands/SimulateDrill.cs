using System.Text.Json;
using AkkaHa.Core.Model;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Operator;
using AkkaHa.Simulation.Drills;
using AkkaHa.Simulation.Engine;
using AkkaHa.Simulation.Hooks;

namespace AkkaHa.Simulation.Commands;

/// <summary>
/// <c>akkaha simulate --config FILE --drill power-off NODE</c>: tries a fault on a copy of the live cluster's state.
/// </summary>
internal static class SimulateDrill
{
    private static readonly JsonSerializerOptions _format = new() { WriteIndented = true };

    /// <summary>Without a backup in <paramref name="state"/>, reads the node's journal, which may be in use.</summary>
    public static int Run(FileInfo config, FileInfo? state, string[] drill, long seed, bool isJson)
    {
        if (drill is not [var faultName, var name])
            throw new FormatException(
                $"--drill is '{string.Join(' ', drill)}'; expected a fault and a node, for example: "
                + "--drill power-off pve1");
        if (!PlannedDrill.Faults.TryGetValue(faultName, out var fault))
            throw new FormatException($"--drill has '{faultName}'; expected one of {string.Join(", ", PlannedDrill.Faults.Keys)}.");
        var settings = SettingsReader.ReadFile(config.FullName);
        // A real actor system reads the journal before the simulation starts.
        SharedCounters.Reset();
        var journal = state?.FullName ?? StateStore.JournalIn(settings.DataDirectory);
        var content = StateStore.Verify(journal, settings.Node).GetAwaiter().GetResult();
        TakenThreadPool.HasLeftoverTimers = true;
        TakenThreadPool.Take();
        var answer = PlannedDrill.Run(config.FullName, content, fault, new NodeName(name), seed);
        Console.Out.WriteLine(isJson ? Json(answer) : Text(faultName, answer));
        return answer.IsRecovered ? ExitCodes.Ok : ExitCodes.Failed;
    }

    private static string Text(string faultName, DrillAnswer answer)
    {
        var runs = answer.Resources.Count(r => r.Seconds is not null);
        var lines = answer.Resources.Select(r => r.Seconds is { } seconds
            ? FormattableString.Invariant($"  {r.Id,-10} runs on {r.Node} after {seconds:0.0} s")
            : $"  {r.Id,-10} does not run: {r.Reason}");
        var head = answer.Resources.IsEmpty
            ? $"{faultName} of {answer.Node}, on a copy: nothing runs there"
            : FormattableString.Invariant(
                $"{faultName} of {answer.Node}, on a copy: {runs} of {answer.Resources.Length} resources run again");
        return string.Join(
            Environment.NewLine,
            lines.Prepend(head).Concat(answer.Violation is { } violation ? [$"VIOLATION {violation}"] : []));
    }

    private static string Json(DrillAnswer answer) => JsonSerializer.Serialize(
        new
        {
            node = answer.Node.Value,
            recovered = answer.IsRecovered,
            violation = answer.Violation,
            resources = answer.Resources.Select(
                r => new { id = r.Id.ToString(), node = r.Node?.Value, seconds = r.Seconds, reason = r.Reason }),
        },
        _format);
}
