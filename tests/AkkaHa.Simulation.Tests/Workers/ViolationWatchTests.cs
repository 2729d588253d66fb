using AkkaHa.Core.Model;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Workers;

public sealed class ViolationWatchTests
{
    [SimulatedFact]
    public void A_violation_fails_a_test_that_asserts_nothing_about_it() =>
        Assert.Contains("S1", Outcome(nameof(Samples.IgnoresViolation)).Failure, StringComparison.Ordinal);

    [SimulatedFact]
    public void A_test_may_declare_that_it_expects_one() =>
        Assert.Null(Outcome(nameof(Samples.ExpectsViolation)).Failure);

    private static SimulatedOutcome Outcome(string method) =>
        SimulatedTests.Run(new SimulatedTest(typeof(Samples).FullName!, method, []));

    internal sealed class Samples
    {
        public static void IgnoresViolation()
        {
            var cluster = new OneGuestCluster(hasBmcs: true);
            var other = cluster.World.Machine(cluster.Other);
            other.Continue(other.Spawn(cluster.Guest.Definition, Token.None));
            cluster.World.RunFor(TimeSpan.FromSeconds(1));
        }

        public static void ExpectsViolation()
        {
            using (ViolationWatch.Expect())
                IgnoresViolation();
        }
    }
}
