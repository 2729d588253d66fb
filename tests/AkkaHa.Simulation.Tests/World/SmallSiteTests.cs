using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Hosts with only watchdogs, and the default timeouts.</summary>
public sealed class SmallSiteTests
{
    private const string Defaults = RunPlan.DefaultTolerance;

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void Any_host_may_stall_for_ten_seconds_even_with_guests_that_cannot_be_held(bool hasHeartbeat)
    {
        var cluster = Site(hasHeartbeat, "lease.hold = off");

        foreach (var host in Enumerable.Repeat(cluster.All, 3).SelectMany(all => all))
        {
            host.Pause();
            cluster.Run(9.9);
            host.Resume();
            // Not a multiple of any interval, so that the stalls begin at different phases.
            cluster.Run(70.7);
            cluster.AssertWhole();
        }
    }

    [SimulatedTheory]
    [InlineData(Fencing.Watchdogs, "")]
    [InlineData(Fencing.Both, "")]
    [InlineData(Fencing.Both, "lease.hold = off")]
    public void A_host_without_a_heartbeat_may_stall_for_ten_seconds_by_default(Fencing fencing, string more)
    {
        var cluster = new FreezeCluster(fencing, $"{RunPlan.DefaultTolerance}\n{more}", hasStorage: false);

        foreach (var host in Enumerable.Repeat(cluster.All, 3).SelectMany(all => all))
        {
            host.Pause();
            cluster.Run(9.9);
            host.Resume();
            cluster.Run(70.7);
            cluster.AssertWhole();
        }
    }

    [SimulatedFact]
    public void The_longer_lease_does_not_delay_a_failover_by_BMC()
    {
        double Failover(string settings)
        {
            var cluster = new FreezeCluster(Fencing.Bmcs, settings);
            cluster.Home.Pause();
            return cluster.Failover();
        }

        Assert.Equal(Failover("timing.freeze-tolerance = 2s"), Failover(RunPlan.DefaultTolerance), tolerance: 1);
    }

    [SimulatedTheory]
    [InlineData(true, 37.2)]
    [InlineData(false, 36.2)]
    public void A_dead_host_is_replaced_in_the_time_that_setup_promises(bool hasHeartbeat, double seconds)
    {
        var cluster = Site(hasHeartbeat);
        cluster.Run(60);

        cluster.Home.CutMains();

        // The promise is for the start, and a new CRM and the guest's boot add to it.
        Assert.InRange(cluster.Failover(), seconds - 3, seconds + 3);
        var problem = Assert.Single(ProblemList.Of(cluster.Status(cluster.Second)), p => p.Kind == ProblemKinds.NodeDown);
        Assert.Equal($"akkaha events {cluster.Home.Name}", problem.Remedy?.Command);
    }

    [SimulatedFact]
    public void A_host_with_the_feeder_of_an_earlier_version_is_timed_from_its_denial()
    {
        var cluster = new FreezeCluster(
            Fencing.Watchdogs, Defaults, shape: world => world with { HasOldFeeders = true });
        cluster.Run(60);

        cluster.Home.CutMains();

        Assert.InRange(cluster.Failover(), 70, 76);
    }

    [SimulatedFact]
    public void A_drill_with_a_storage_heartbeat_takes_no_longer_than_a_power_cut()
    {
        var cluster = Site(hasHeartbeat: true);
        cluster.Run(60);
        // Otherwise the host would be back before the bound has passed.
        cluster.Home.Watchdog.IsBroken = true;

        var drill = new BeginDrill(DrillKind.PowerOff, cluster.Home.Name) { RisksAll = true };
        Assert.IsType<CommandAccepted>(cluster.Ask(cluster.Second, new Submit(drill)));

        Assert.InRange(cluster.Failover(), 36, 42);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_area_that_cannot_be_written_leaves_the_terms_and_returns(bool hangs)
    {
        var cluster = Site(hasHeartbeat: true);
        var areas = cluster.HomeRecord.Freeze!.Areas;
        Assert.NotEmpty(areas);

        cluster.Home.HeartbeatWrites = hangs ? StorageState.Hanging : StorageState.Failing;
        cluster.Run(35);
        Assert.Empty(cluster.HomeRecord.Freeze!.Areas);
        cluster.Home.HeartbeatWrites = StorageState.Healthy;
        cluster.Run(10);

        Assert.Equal(areas, cluster.HomeRecord.Freeze!.Areas);
        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_power_off_drill_passes_only_if_the_watchdog_resets_the_host(bool isWorking)
    {
        var cluster = Cluster();
        var host = cluster.Hosts[2];
        cluster.Add(2, ScriptedCluster.Vm(100));
        var boot = host.Boot;
        host.Watchdog.IsBroken = !isWorking;

        cluster.Commit(new BeginDrill(DrillKind.PowerOff, host.Name) { RisksAll = true });

        cluster.Await(() => cluster.State.Drills is [{ IsOpen: false }], 600);
        var drill = cluster.State.Drills[0];
        Assert.Equal(isWorking, host.Boot != boot);
        Assert.Equal(isWorking ? 0 : 1, drill.Issues.Count);
        Assert.Equal(isWorking, drill.HasPassed);
        Assert.InRange((drill.RecoveredAt - drill.StruckAt)!.Value.TotalSeconds, 30, 45);
        Assert.Empty(cluster.Log.OfType<SwitchPower>());
    }

    [SimulatedFact]
    public void A_drill_with_a_replicated_canary_reports_the_writes_that_were_lost()
    {
        var id = ResourceId.Vm(900);
        var cluster = Cluster(id);
        cluster.Add(2, ScriptedCluster.Vm(id.Number) with
        {
            IsCanary = true,
            Rpo = TimeSpan.FromHours(1),
            Driver = new(DriverDefinition.Proxmox) { Source = cluster.Hosts[2].Name, Content = DriverDefinition.Replicated },
        });
        cluster.World.Replicated!.Replicate();
        cluster.Run(30);

        cluster.Commit(new BeginDrill(DrillKind.PowerOff, cluster.Hosts[2].Name));

        cluster.Await(() => cluster.State.Drills is [{ IsOpen: false }], 1200);
        var drill = cluster.State.Drills[0];
        Assert.True(drill.HasPassed, string.Join('\n', drill.Issues.Append(drill.Interrupted)));
        Assert.Null(drill.Conflicts);
        Assert.Matches("up to 6[0-9] s$", Assert.Single(drill.Timeline, moment => moment.Event == "replica-used").Text);
    }

    private static FreezeCluster Site(bool hasHeartbeat, string more = "") => new(
        Fencing.Watchdogs, $"{Defaults}\n{more}", hasStorage: hasHeartbeat);

    private static ScriptedCluster Cluster(ResourceId? replicated = null) => new(
        prepare: world => world.Replicated = replicated is { } id ? new(world, id, world.Machines.Values.Last()) : null,
        shape: world => world with
        {
            HasBmcs = false,
            BootTime = TimeSpan.FromSeconds(40),
            NodeConfiguration = $"watchdog.device = simulated, {Defaults}",
            Drivers = [replicated is null ? "qemu" : DriverDefinition.Proxmox],
        });
}
