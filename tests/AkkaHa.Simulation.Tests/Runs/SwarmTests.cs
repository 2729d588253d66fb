using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Runs;

public sealed class SwarmTests(ITestOutputHelper output)
{
    [SimulatedFact]
    public void The_rules_hold_and_everything_runs_in_the_end_for_the_first_ten_seeds()
    {
        var summary = new SwarmSummary();
        var options = new SwarmOptions
        {
            SafetySeconds = 150,
            ChangesConfig = true,
            Degrades = true,
            Automates = true,
            HasLeftovers = true,
            HasOldShares = true,
            HasSwitchOutages = true,
            HasReplicas = true,
        };
        foreach (var seed in Enumerable.Range(1, 10))
        {
            var result = Run.Of(Swarm.Draw(seed, options));
            summary.Add(result);
            Assert.True(
                result.Violation is null,
                $"seed {seed}: {result.Violation}\n{string.Join('\n', result.Tail)}\n{result.Plan.ToJson()}");
        }

        output.WriteLine(summary.ToJson());
        Assert.True(summary.Checks > 0 && summary.Commits > 0 && summary.Faults.Count > 0);
    }

    [SimulatedTheory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(14)]
    [InlineData(53)]
    [InlineData(118)]
    public void On_a_quiet_day_no_guest_is_killed_and_no_alert_is_false(int seed)
    {
        var result = Run.Of(QuietDays.Draw(seed));

        Assert.True(result.Violation is null, $"{result.Violation}\n{string.Join('\n', result.Tail)}");
        Assert.NotNull(result.SettledAfterSeconds);
    }

    [SimulatedFact]
    public void A_node_that_joins_while_another_reads_off_causes_no_storm_of_reports()
    {
        var result = Run.Of(Swarm.Draw(8792, new SwarmOptions { SafetySeconds = 60 }));

        Assert.InRange(result.Steps, 1, 300_000);
    }

    [SimulatedFact]
    public void A_recovery_leaves_room_for_a_guest_that_is_being_migrated_manually_to_the_same_node() =>
        Assert.Null(Run.Of(Swarm.Draw(8399, new SwarmOptions { SafetySeconds = 60 })).Violation);

    [SimulatedFact]
    public void The_same_plan_gives_the_same_run_step_by_step()
    {
        var plan = Swarm.Draw(5, new SwarmOptions { SafetySeconds = 60 });
        var first = Run.Of(plan, _ => { });
        var second = Run.Of(RunPlan.FromJson(plan.ToJson()), _ => { });
        Assert.Equal(first.Hash, second.Hash);
        Assert.Equal(first.Steps, second.Steps);
    }

    [SimulatedFact]
    public void An_interrupted_run_reports_its_result_and_breaks_no_rule()
    {
        using var stop = new CancellationTokenSource();
        var plan = new RunPlan { Seed = 1, Nodes = 3, Vms = 1, SafetySeconds = 1e6, Faults = [new(FaultKind.DaemonCrash, 20, 1, ["n1"])] };
        var result = Run.Of(plan, line =>
        {
            if (line.Contains("FAULT", StringComparison.Ordinal))
                stop.Cancel();
        }, stop: stop.Token);
        Assert.True(result.IsCutShort);
        Assert.Null(result.Violation);
        Assert.Equal(20, result.SimulatedSeconds, 3);
        Assert.Equal(1, result.Faults[FaultKind.DaemonCrash]);
    }

    [Fact]
    public void A_seed_draws_its_own_mix_and_the_same_one_each_time()
    {
        var plans = Enumerable.Range(1, 40).Select(n => Swarm.Draw(n, new SwarmOptions())).ToList();
        Assert.True(plans.Select(p => p.Nodes).Distinct().Count() > 1);
        Assert.True(plans.Select(p => string.Join(',', p.Faults.Select(f => f.Kind).Distinct().Order())).Distinct().Count() > 30);
        Assert.Equal(plans[7].ToJson(), Swarm.Draw(8, new SwarmOptions()).ToJson());
        string[] rare = ["no-vote", "maintenance", "disarm", "remove", "add"];
        Assert.All(rare, verb => Assert.Contains(plans, p => p.Operator.Any(s => s.Verb == verb)));
    }
}
