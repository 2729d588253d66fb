namespace AkkaHa.Simulation.Oracles;

/// <summary>A rule that was broken.</summary>
/// <param name="Rule">S1 to S6, L1 or L2, as docs/safety.md explains them; <c>invariant</c> where the product found itself in a state that cannot be.</param>
/// <param name="AtSeconds">When, in simulated seconds from the start.</param>
/// <param name="Text">What happened, as a sentence.</param>
public sealed record Violation(string Rule, double AtSeconds, string Text);
