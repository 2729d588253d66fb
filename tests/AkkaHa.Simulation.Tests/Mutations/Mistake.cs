using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>A mistake that is in effect in this process. Until it is disposed, violations are expected.</summary>
internal sealed class Mistake : IDisposable
{
    private static string? _made;

    private readonly ViolationWatch _expected = ViolationWatch.Expect();

    private Mistake()
    {
    }

    /// <summary>All known mistakes.</summary>
    public static IEnumerable<Type> Types =>
        new[]
        {
            typeof(Mistakes), typeof(FreezeMistakes), typeof(ReleaseMistakes), typeof(CapacityMistakes),
            typeof(QuietDayMistakes), typeof(WriterMistakes), typeof(DataMistakes), typeof(HoldMistakes),
            typeof(HostMistakes), typeof(RegretMistakes),
            typeof(VerdictMistakes),
        }.SelectMany(type => type.GetNestedTypes());

    /// <summary>Puts a mistake into effect. The test's class needs <see cref="ChangesCodeAttribute"/>.</summary>
    public static IDisposable Make(string name)
    {
        _made = Types.Single(type => type.Name == name).Name;
        return new Mistake();
    }

    /// <summary>The code of <see cref="PatchedProgram"/> asks this before it calls a patch.</summary>
    public static bool IsMade(string name) => _made == name;

    public void Dispose()
    {
        _expected.Dispose();
        _made = null;
    }
}
