using System.Collections.Immutable;
using System.Text.Json;
using AkkaHa.Core.Model;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Commands;

/// <summary>
/// <c>akkaha simulate --false-alarms FILE</c>: how often the settings mistake a healthy node for dead.
/// </summary>
internal static class SimulateFalseAlarms
{
    private static readonly JsonSerializerOptions _format = new() { WriteIndented = true };

    public static int Run(FileInfo file, ImmutableArray<long> seeds, int? jobs, bool isJson, CancellationToken stop)
    {
        var settings = SettingsOf(file.FullName);
        var counts = new List<FalseAlarmCount>();
        var work = Disturbance.All.Select(d => new DisturbanceWork(settings, d, seeds));
        WorkerPool.Run<DisturbanceWork, FalseAlarmCount>(
            Worker.FalseAlarms, work, jobs ?? Environment.ProcessorCount, count =>
            {
                counts.Add(count);
                return true;
            }, stop);
        stop.ThrowIfCancellationRequested();
        counts.Sort((a, b) => Disturbance.All.IndexOf(a.Disturbance).CompareTo(Disturbance.All.IndexOf(b.Disturbance)));
        var rows = counts.Select(
            c => new { disturbance = c.Disturbance.ToString(), runs = c.Runs, lost = c.Lost, fenced = c.Fenced });
        Console.Out.WriteLine(isJson ? JsonSerializer.Serialize(rows, _format) : Text(file.Name, counts));
        return ExitCodes.Ok;
    }

    /// <summary>
    /// The settings of a file and its includes as one text. From a complete node file it takes only the timing
    /// settings, because the simulation has its own nodes and devices.
    /// </summary>
    /// <exception cref="SettingsException">A simulated node would reject the settings.</exception>
    internal static string SettingsOf(string path)
    {
        var root = SettingsReader.Parse(path).Value;
        var fields = root.Fields.AsEnumerable();
        if (root.TryGet("akkaha", out var section) && section is HoconObject own && own.TryGet("nodes", out _))
        {
            SettingsReader.ReadFile(path);
            var times = new HoconObject(own.Position, new(own.Fields.Where(field => field.Key is "timing" or "lease" or "watchdog")));
            fields = fields.Where(field => field.Key == "akka").Append(new("akkaha", times));
        }

        var settings = ToHocon(fields);
        // Reports invalid settings once, instead of in each worker.
        _ = new WorldConfiguration(new WorldSettings
        {
            Seed = 1,
            Nodes = [.. Enumerable.Range(1, 3).Select(n => new NodeName(Swarm.Node(n)))],
            BaseConfiguration = settings,
        });
        return settings;
    }

    private static string ToHocon(IEnumerable<KeyValuePair<string, HoconValue>> fields) =>
        string.Join('\n', fields.Select(field => $"{JsonSerializer.Serialize(field.Key)} = {ToHocon(field.Value)}"));

    private static string ToHocon(HoconValue value) => value switch
    {
        HoconObject section => $"{{ {ToHocon(section.Fields)} }}",
        HoconList list => $"[{string.Join(", ", list.Items.Select(ToHocon))}]",
        _ => JsonSerializer.Serialize(value.GetString()),
    };

    private static string Text(string name, IReadOnlyList<FalseAlarmCount> counts) => string.Join(Environment.NewLine, counts
        .Select(c => FormattableString.Invariant($"{c.Disturbance,-22} {c.Lost,5} of {c.Runs} taken for lost, {c.Fenced} fenced"))
        .Prepend($"{name}: one healthy node of three is disturbed at a drawn moment"));
}
