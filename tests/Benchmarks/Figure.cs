namespace AkkaHa.Benchmarks;

/// <summary>A measurement that can be selected by name.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Unit">The unit of every sample.</param>
/// <param name="MoreIsBetter">Whether the greatest sample is the best one.</param>
/// <param name="Measure">Warms up, measures, and gives all samples.</param>
internal sealed record Figure(string Name, string Unit, bool MoreIsBetter, Func<Task<IReadOnlyList<double>>> Measure);
