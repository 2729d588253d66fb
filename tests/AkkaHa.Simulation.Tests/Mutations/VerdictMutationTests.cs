using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.Mutations;

[ChangesCode]
[Trait("Tier", "Long")]
public sealed class VerdictMutationTests
{
    [SimulatedTheory]
    [InlineData(nameof(VerdictMistakes.EveryHostCanBeFenced), FaultKind.BmcDead, "n1")]
    [InlineData(nameof(VerdictMistakes.QuorumAlwaysSurvives), FaultKind.DaemonStop, "n2")]
    public void The_oracle_finds_a_protected_guest_that_stays_down(string mistake, FaultKind damage, string damaged)
    {
        var plan = new RunPlan
        {
            Seed = 1,
            Nodes = 3,
            Vms = 3,
            SafetySeconds = 30,
            HasBmcs = true,
            BmcsHaveOwnPower = true,
            // Only the question with the mistake may speak against the guest.
            HasWatchdogs = damage != FaultKind.BmcDead,
            HasManualTools = false,
            LastFaults = [new(damage, 0, 3600, [damaged]), new(FaultKind.PowerCut, 395, 3600, ["n1"])],
        };
        Assert.Null(Run.Of(plan).Violation);

        using var made = Mistake.Make(mistake);

        Assert.Equal("L4", Run.Of(plan).Violation?.Rule);
    }

    [SimulatedTheory]
    [InlineData(FaultKind.HypervisorSilent)]
    [InlineData(FaultKind.HypervisorBroken)]
    [InlineData(FaultKind.StorageFails)]
    [InlineData(FaultKind.DiskBroken)]
    public void Only_its_own_checks_keep_a_damaged_standby_from_counting(FaultKind damage)
    {
        var plan = new RunPlan
        {
            Seed = 1,
            Nodes = 2,
            HasArbiter = true,
            Vms = 2,
            SafetySeconds = 30,
            HasManualTools = false,
            LastFaults = [new(damage, 0, 3600, ["n2"]), new(FaultKind.PowerCut, 125, 3600, ["n1"])],
        };

        Assert.Null(Run.Of(plan with { ChecksStandbys = true }).Violation);
        using (ViolationWatch.Expect())
            Assert.Equal("L4", Run.Of(plan).Violation?.Rule);
    }
}

internal static class VerdictMistakes
{
    [Patch(typeof(FenceCover), nameof(FenceCover.Of))]
    public static class EveryHostCanBeFenced
    {
        public static void Postfix(ref Answer __result) => __result = new(Reasons.DeviceAndWatchdog, TimeSpan.Zero);
    }

    [Patch(typeof(Verdicts), "OfQuorum")]
    public static class QuorumAlwaysSurvives
    {
        public static void Postfix(ref Answer __result) => __result = new(Reasons.SpareVote, TimeSpan.Zero);
    }
}
