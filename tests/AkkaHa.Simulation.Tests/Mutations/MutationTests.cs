using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Mutations;

/// <summary>An oracle that cannot fail proves nothing: each known mistake must be found within a bounded number of seeds, and nothing without it.</summary>
[ChangesCode]
[Trait("Tier", "Long")]
public sealed class MutationTests(ITestOutputHelper output)
{
    private const int MaxSeeds = 12;

    /// <summary>Covers all mistakes, so that a new one must be found too.</summary>
    public static TheoryData<string> Names => [.. typeof(Mistakes).GetNestedTypes().Select(t => t.Name)];

    [SimulatedTheory]
    [MemberData(nameof(Names))]
    public void A_known_mistake_is_found_and_the_same_seeds_are_clean_without_it(string mistake)
    {
        for (var seed = 1; seed <= MaxSeeds; seed++)
        {
            var plan = MutationPlans.Draw(mistake, seed);
            RunResult result;
            using (Mistake.Make(mistake))
                result = Run.Of(plan);
            var control = Run.Of(plan);
            Assert.True(control.Violation is null, $"seed {seed} without the mistake: {control.Violation}\n{string.Join('\n', control.Tail)}");
            if (result.Violation is not { } violation)
                continue;
            output.WriteLine($"found by seed {seed}: {violation}");
            return;
        }

        Assert.Fail($"{MaxSeeds} seeds did not find {mistake}.");
    }
}
