namespace AkkaHa.Core.Tests.Decisions.Crm;

[Trait("Tier", "System")]
public class ManagerPropertyTests
{
    [Theory]
    [InlineData(3, 6)]
    [InlineData(5, 8)]
    [InlineData(2, 3)]
    public void No_resource_runs_twice_no_rule_is_broken_and_all_run_once_faults_heal(int nodes, int resources)
    {
        for (var seed = 0; seed < 400; seed++)
        {
            var world = new World(seed, nodes, resources, hasRules: seed % 2 == 1);
            for (var step = 0; step < 600; step++)
                world.Step(faults: true);
            Assert.True(
                world.Settle(maxRounds: 60) >= 0,
                $"seed {seed}: not all resources run after everything was repaired\n"
                + world.Tail);
        }
    }

    [Theory]
    [InlineData(3, 6)]
    [InlineData(5, 8)]
    public void Safety_holds_with_power_requests_manual_confirmations_and_late_devices(int nodes, int resources)
    {
        var steps = new Dictionary<string, int>();
        for (var seed = 0; seed < 200; seed++)
        {
            var world = new World(seed, nodes, resources, hasRules: seed % 2 == 1) { SwitchesPower = true };
            for (var step = 0; step < 600; step++)
                world.Step(faults: true);
            Assert.True(world.Settle(maxRounds: 60) >= 0, $"seed {seed}: not all resources run after everything was repaired\n{world.Tail}");
            foreach (var (what, count) in world.PowerSteps)
                steps[what] = steps.GetValueOrDefault(what) + count;
        }

        foreach (var what in (string[])["ordered on", "ordered off while Online", "ordered off while Lost", "ordered off while Offline", "word", "late switch"])
            Assert.True(steps.GetValueOrDefault(what) > 20, $"{what} happened {steps.GetValueOrDefault(what)} times");
    }
}
