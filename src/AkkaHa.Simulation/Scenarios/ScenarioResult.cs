using System.Collections.Immutable;

namespace AkkaHa.Simulation.Scenarios;

/// <summary>The result of a scenario.</summary>
/// <param name="Name">The scenario's name.</param>
/// <param name="Differences">One sentence for each deviation from the expected state.</param>
/// <param name="Tail">The newest lines of the trace.</param>
public sealed record ScenarioResult(string Name, ImmutableList<string> Differences, ImmutableArray<string> Tail)
{
    /// <summary>Whether the final state is as expected.</summary>
    public bool IsAsExpected => Differences.IsEmpty;
}
