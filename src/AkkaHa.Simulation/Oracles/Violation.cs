namespace AkkaHa.Simulation.Oracles;

/// <summary>A rule that was broken.</summary>
/// <param name="Rule">A label from docs/safety.md, or <c>invariant</c> if an invariant in the product failed.</param>
/// <param name="AtSeconds">When, in simulated seconds from the start.</param>
/// <param name="Text">What happened, as a sentence.</param>
public sealed record Violation(string Rule, double AtSeconds, string Text);
