using AkkaHa.Simulation.Tests.Workers;
using HarmonyLib;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>A mistake that is patched into this process. Until it is disposed, violations are expected.</summary>
internal sealed class Mistake : IDisposable
{
    private static readonly Harmony _harmony = new(nameof(Mistakes));

    private readonly ViolationWatch _expected = ViolationWatch.Expect();

    // An inlined method can no longer be patched, but a method that was patched once is never inlined afterwards. So
    // this runs before the first simulation, in a process without other tests (ChangesCodeAttribute).
    static Mistake()
    {
        foreach (var name in Names)
            Make(name).Dispose();
    }

    private Mistake()
    {
    }

    /// <summary>All known mistakes.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. Types.Select(t => t.Name)];

    private static IEnumerable<Type> Types =>
        new[]
        {
            typeof(Mistakes), typeof(FreezeMistakes), typeof(ReleaseMistakes), typeof(CapacityMistakes),
            typeof(QuietDayMistakes), typeof(WriterMistakes), typeof(DataMistakes), typeof(HoldMistakes),
            typeof(HostMistakes),
            typeof(VerdictMistakes),
        }.SelectMany(type => type.GetNestedTypes());

    /// <summary>Applies a mistake.</summary>
    /// <exception cref="HarmonyException">The patched method was renamed.</exception>
    public static IDisposable Make(string name)
    {
        _harmony.CreateClassProcessor(Types.Single(t => t.Name == name)).Patch();
        return new Mistake();
    }

    public void Dispose()
    {
        _expected.Dispose();
        // Harmony's UnpatchAll uses the thread pool, which the simulation has taken over.
        foreach (var method in _harmony.GetPatchedMethods().ToList())
            _harmony.Unpatch(method, HarmonyPatchType.All, _harmony.Id);
    }
}
