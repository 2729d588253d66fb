using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.Tests.World;

namespace AkkaHa.Simulation.Tests.Drills;

public sealed class WatchdogDrillTests
{
    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_BMC_cuts_the_measurement_of_a_reset_short(bool isStopped)
    {
        var cluster = new ScriptedCluster(shape: world => world with
        {
            BootTime = TimeSpan.FromSeconds(40),
            NodeConfiguration = $"watchdog.device = simulated, {RunPlan.DefaultTolerance}",
        });
        var host = cluster.Hosts[2];
        cluster.Add(2, ScriptedCluster.Vm(100));
        var boot = host.Boot;

        cluster.Commit(new BeginDrill(DrillKind.PowerOff, host.Name) { RisksAll = true, UsesWatchdog = true });
        cluster.Run(5);
        if (isStopped)
            cluster.Commit(new StopDrill("enough"));

        cluster.Await(() => cluster.State.Drills is [{ IsOpen: false }], 600);
        Assert.NotEqual(boot, host.Boot);
        Assert.Equal(!isStopped, cluster.State.Drills[0].HasPassed);
        Assert.Empty(cluster.Log.OfType<StartFence>());
    }

    [SimulatedFact]
    public void A_host_without_a_watchdog_is_not_powered_off_instead()
    {
        var cluster = new ScriptedCluster();

        var refusal = cluster.Refusal(
            new BeginDrill(DrillKind.PowerOff, cluster.Hosts[2].Name) { UsesWatchdog = true });

        Assert.Contains("no proving watchdog", refusal, StringComparison.Ordinal);
    }
}
