using System.Collections.Immutable;

namespace AkkaHa.Core.Node;

/// <summary>The result of handling one event.</summary>
/// <typeparam name="TState">The state's type.</typeparam>
/// <typeparam name="TEffect">The effects' base type.</typeparam>
/// <param name="Next">The next state.</param>
/// <param name="Effects">The effects to execute, in order.</param>
internal sealed record Step<TState, TEffect>(TState Next, ImmutableList<TEffect> Effects)
{
    /// <summary>Continues from the next state, and appends the resulting effects.</summary>
    public Step<TState, TEffect> Then(Func<TState, Step<TState, TEffect>> follow)
    {
        var (next, effects) = follow(Next);
        return new Step<TState, TEffect>(next, Effects.AddRange(effects));
    }
}
