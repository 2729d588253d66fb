namespace AkkaHa.Core.Model;

/// <summary>The struck node could not do what a drill wants.</summary>
/// <param name="Drill">The drill, by its log entry.</param>
/// <param name="Problem">Why not, as a sentence.</param>
public sealed record DrillProblem(long Drill, string Problem);
