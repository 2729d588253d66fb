using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>The combined results of many runs.</summary>
public sealed class SwarmSummary
{
    private static readonly JsonSerializerOptions Format = new()
    {
        WriteIndented = true,
        PropertyNamingPolicy = JsonNamingPolicy.KebabCaseLower,
        Converters = { new JsonStringEnumConverter() },
    };

    private readonly List<double> _outages = [];
    private readonly List<double> _settled = [];

    /// <summary>Runs that finished.</summary>
    public int Seeds { get; private set; }

    /// <summary>Total simulated time.</summary>
    public double SimulatedHours { get; private set; }

    /// <summary>Total CPU time.</summary>
    public double ProcessorSeconds { get; private set; }

    /// <summary>Steps of the loop.</summary>
    public long Steps { get; private set; }

    /// <summary>How many rule checks were made.</summary>
    public long Checks { get; private set; }

    /// <summary>Entries that were committed.</summary>
    public long Commits { get; private set; }

    /// <summary>Nodes that were proven dead.</summary>
    public int Failovers { get; private set; }

    /// <summary>Operators' commands that were acknowledged.</summary>
    public long Acknowledged { get; private set; }

    /// <summary>Faults by kind.</summary>
    public SortedDictionary<FaultKind, int> Faults { get; } = [];

    /// <summary>The violations, with the seed of each.</summary>
    public SortedDictionary<long, string> Violations { get; } = [];

    /// <summary>
    /// The downtime of guests whose machine went down: median, 90th and 99th percentile, and maximum.
    /// </summary>
    public ImmutableArray<double> OutageSeconds => Distribution(_outages);

    /// <summary>The time from healing until everything ran, at the same percentiles.</summary>
    public ImmutableArray<double> SettledAfterSeconds => Distribution(_settled);

    /// <summary>Adds the result of a run.</summary>
    public void Add(RunResult result)
    {
        Seeds += result.IsCutShort ? 0 : 1;
        SimulatedHours += result.SimulatedSeconds / 3600;
        ProcessorSeconds += result.ProcessorSeconds;
        Steps += result.Steps;
        Checks += result.Checks;
        Commits += result.Commits;
        Failovers += result.Proofs;
        Acknowledged += result.Acknowledged;
        foreach (var (kind, count) in result.Faults)
            Faults[kind] = Faults.GetValueOrDefault(kind) + count;
        _outages.AddRange(result.OutageSeconds);
        if (result.SettledAfterSeconds is { } settled)
            _settled.Add(settled);
        if (result.Violation is { } violation)
            Violations[result.Plan.Seed] =
                FormattableString.Invariant($"{violation.Rule} at {violation.AtSeconds:0.000} s: {violation.Text}");
    }

    /// <summary>The summary as one JSON object.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, Format);

    private static ImmutableArray<double> Distribution(List<double> values)
    {
        if (values.Count == 0)
            return [];
        values.Sort();
        double[] quantiles = [0.5, 0.9, 0.99, 1];
        return [.. quantiles.Select(p => Math.Round(values[Math.Min(values.Count - 1, (int)(p * values.Count))], 2))];
    }
}
