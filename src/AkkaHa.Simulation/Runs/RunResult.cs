using System.Collections.Immutable;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Oracles;

namespace AkkaHa.Simulation.Runs;

/// <summary>The result of a run.</summary>
public sealed record RunResult
{
    /// <summary>The plan that was run.</summary>
    public required RunPlan Plan { get; init; }

    /// <summary>The rule that was broken; null if none was.</summary>
    public required Violation? Violation { get; init; }

    /// <summary>Whether the run was cancelled.</summary>
    public bool IsCutShort { get; init; }

    /// <summary>How much simulated time passed.</summary>
    public required double SimulatedSeconds { get; init; }

    /// <summary>The CPU time that it took.</summary>
    public double ProcessorSeconds { get; init; }

    /// <summary>Steps of the loop.</summary>
    public required long Steps { get; init; }

    /// <summary>How many rule checks were made.</summary>
    public required long Checks { get; init; }

    /// <summary>Entries that were committed.</summary>
    public required int Commits { get; init; }

    /// <summary>Proofs that were committed.</summary>
    public required int Proofs { get; init; }

    /// <summary>How many epochs have committed an entry.</summary>
    public required int Epochs { get; init; }

    /// <summary>Operator commands that were acknowledged.</summary>
    public required int Acknowledged { get; init; }

    /// <summary>The faults that were injected, by kind.</summary>
    public required ImmutableSortedDictionary<FaultKind, int> Faults { get; init; }

    /// <summary>The downtimes of guests whose machine went down, in seconds.</summary>
    public required ImmutableArray<double> OutageSeconds { get; init; }

    /// <summary>The time from healing until everything ran; null if that never happened.</summary>
    public required double? SettledAfterSeconds { get; init; }

    /// <summary>The newest lines of the trace.</summary>
    public required ImmutableArray<string> Tail { get; init; }

    /// <summary>A hash of the whole trace, which is equal for two runs of one plan.</summary>
    public required string Hash { get; init; }

    /// <summary>A hash of the committed entries and their times.</summary>
    public string Decisions { get; init; } = "";
}
