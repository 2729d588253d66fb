namespace AkkaHa.Core.Model;

/// <summary>The target node of a drill could not inject the fault.</summary>
/// <param name="Drill">The drill, by its log entry.</param>
/// <param name="Problem">Why not, as a sentence.</param>
internal sealed record DrillProblem(long Drill, string Problem);
