using HarmonyLib;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>A mistake that is made in this process until it is disposed.</summary>
internal sealed class Mistake : IDisposable
{
    private static readonly Harmony _harmony = new(nameof(Mistakes));

    // A method that was made part of its callers could not be changed any more. Once it was changed, it stays a method of its own in all that is
    // compiled later: so this comes before the first simulation, in a process without other tests (ChangesCodeAttribute).
    static Mistake()
    {
        foreach (var name in Names)
            Make(name).Dispose();
    }

    private Mistake()
    {
    }

    /// <summary>All that are known.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. Types.Select(t => t.Name)];

    private static IEnumerable<Type> Types =>
        new[]
        {
            typeof(Mistakes), typeof(FreezeMistakes), typeof(ReleaseMistakes), typeof(CapacityMistakes),
            typeof(QuietDayMistakes),
        }.SelectMany(type => type.GetNestedTypes());

    /// <summary>Makes a mistake from now on.</summary>
    /// <exception cref="HarmonyException">The rule that it breaks has another name now.</exception>
    public static IDisposable Make(string name)
    {
        _harmony.CreateClassProcessor(Types.Single(t => t.Name == name)).Patch();
        return new Mistake();
    }

    public void Dispose()
    {
        // Harmony's own way to undo all looks for them on the thread pool, which the simulation has taken.
        foreach (var method in _harmony.GetPatchedMethods().ToList())
            _harmony.Unpatch(method, HarmonyPatchType.All, _harmony.Id);
    }
}
