using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Storage.Heartbeats;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Ordinary bad days on which no healthy guest may stop, and the failovers that must still happen.</summary>
public sealed class FreezeTests
{
    [SimulatedTheory]
    [InlineData(Fencing.Bmcs, 120, 0)]
    [InlineData(Fencing.Watchdogs, 120, 0)]
    [InlineData(Fencing.Bmcs, 15, 30)]
    [InlineData(Fencing.Both, 9, 30)]
    public void A_switch_reboot_touches_no_guest_and_raises_one_alert_that_clears(Fencing fencing, int seconds, int lastPort)
    {
        var cluster = new FreezeCluster(fencing);

        cluster.CutOff(cluster.Home, cluster.Second, cluster.Third);
        cluster.Home.IsFencePathCut = true;
        cluster.Run(seconds);
        cluster.Reconnect(cluster.Second, cluster.Third);
        cluster.Run(lastPort);
        cluster.Home.IsFencePathCut = false;
        cluster.Reconnect(cluster.Home);
        cluster.Run(40);

        cluster.AssertWhole();
        Assert.Equal([EventKinds.QuorumLost, EventKinds.ProblemCleared], cluster.Alerts);
    }

    [SimulatedFact]
    public void A_hung_share_that_no_guest_uses_costs_no_guest_in_a_switch_reboot()
    {
        var cluster = new FreezeCluster(Fencing.Both, usesBothStorages: false);
        cluster.Home.SecondStorage = cluster.Second.SecondStorage = cluster.Third.SecondStorage = StorageState.Hanging;
        cluster.Run(5);

        cluster.CutOff(cluster.Home, cluster.Second, cluster.Third);
        cluster.Run(20);
        cluster.Reconnect(cluster.Home, cluster.Second, cluster.Third);
        cluster.Run(40);

        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(Fencing.Bmcs, false)]
    [InlineData(Fencing.Watchdogs, true)]
    public void The_last_of_three_nodes_keeps_its_guest_and_says_that_it_is_frozen(Fencing fencing, bool hasStorage)
    {
        var cluster = new FreezeCluster(fencing, hasStorage: hasStorage);

        cluster.Second.CutMains();
        cluster.Third.CutMains();
        cluster.Run(90);

        cluster.AssertUntouched(cluster.Home);
        Assert.Single(cluster.Home.Guests);
        Assert.Contains(cluster.Status(cluster.Home).Problems, p => p.Contains("rides through", StringComparison.Ordinal));
    }

    [SimulatedTheory]
    [InlineData(Fencing.Bmcs, true)]
    [InlineData(Fencing.Watchdogs, true)]
    [InlineData(Fencing.Bmcs, false)]
    [InlineData(Fencing.Both, false)]
    public void A_crashed_daemon_has_a_minute_to_return(Fencing fencing, bool isAnotherNodeOff)
    {
        var cluster = new FreezeCluster(fencing);
        if (isAnotherNodeOff)
        {
            cluster.Third.PowerOff("it fails");
            cluster.Run(30);
        }

        cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromSeconds(50));
        cluster.Run(80);

        cluster.AssertUntouched(cluster.Home, cluster.Second);
        Assert.True(cluster.Status(cluster.Home).IsQuorate);
    }

    [SimulatedTheory]
    [InlineData(Fencing.Bmcs, "")]
    [InlineData(Fencing.Both, "watchdog.timeout = 12s, lease.node-ttl = 12s")]
    public void A_host_that_stalls_for_eight_seconds_is_left_alone(Fencing fencing, string settings)
    {
        var cluster = new FreezeCluster(fencing, settings);

        cluster.Home.Pause();
        cluster.Run(8);
        cluster.Home.Resume();
        cluster.Run(30);

        cluster.AssertWhole();
    }

    [SimulatedTheory]
    [InlineData(Fencing.Bmcs, "power", 0, 5)]
    [InlineData(Fencing.Bmcs, "hang", 35, 39)]
    [InlineData(Fencing.Bmcs, "cut", 35, 42)]
    [InlineData(Fencing.Bmcs, "daemon", 59, 65)]
    [InlineData(Fencing.Watchdogs, "power", 35, 38)]
    [InlineData(Fencing.Watchdogs, "daemon", 60, 80)]
    [InlineData(Fencing.None, "cut", 35, 42)]
    public void Failover_is_fast_with_certain_evidence_and_waits_without_it(Fencing fencing, string fault, int from, int to)
    {
        var cluster = new FreezeCluster(fencing);
        Action strike = fault switch
        {
            "power" => () => cluster.Home.PowerOff("it fails"),
            "hang" => cluster.Home.Pause,
            "cut" => () => cluster.CutOff(cluster.Home),
            _ => () => cluster.Home.CrashDaemon(TimeSpan.FromHours(1)),
        };

        strike();

        Assert.InRange(cluster.Failover(), from, to);
        cluster.AssertUntouched(cluster.Second, cluster.Third);
    }

    [SimulatedFact]
    public void An_isolated_node_can_be_left_alone_until_it_loses_power()
    {
        var cluster = new FreezeCluster(Fencing.Both, "fencing.isolated-node = alert");

        cluster.CutOff(cluster.Home);
        cluster.Run(80);

        cluster.AssertUntouched(cluster.Home);
        Assert.Single(cluster.Alerts, EventKinds.Incident);
        cluster.Home.CutMains();
        cluster.Failover();
    }

    [SimulatedTheory]
    [InlineData("fence")]
    [InlineData("alert")]
    public void An_isolated_node_gets_only_the_tolerance_once_it_has_lost_a_storage(string policy)
    {
        var cluster = new FreezeCluster(Fencing.Both, $"fencing.isolated-node = {policy}");

        cluster.CutOff(cluster.Home);
        cluster.Home.SecondStorage = StorageState.Hanging;

        Assert.InRange(cluster.Failover(), 35, 38);
    }

    [SimulatedFact]
    public void The_acknowledgement_of_an_earlier_denial_proves_nothing()
    {
        var cluster = new FreezeCluster(Fencing.None);
        cluster.CutOff(cluster.Home);
        cluster.Failover();
        cluster.Home.Storage = cluster.Home.SecondStorage = StorageState.Hanging;
        cluster.Reconnect(cluster.Home);
        Assert.True(cluster.World.RunUntil(() => cluster.HomeRecord.IsOnline, TimeSpan.FromSeconds(25)));

        cluster.CutOff(cluster.Home);
        cluster.Run(80);

        Assert.Equal(NodeCondition.Lost, cluster.HomeRecord.Condition);
    }

    [SimulatedFact]
    public void A_frozen_node_kills_a_copy_that_it_does_not_own()
    {
        var cluster = new FreezeCluster(Fencing.Bmcs);
        cluster.CutOff(cluster.Home, cluster.Second);
        cluster.Run(15);

        cluster.Home.Spawn(cluster.Second.Guests.Values.Single().Definition, Token.None);
        cluster.Run(4);

        Assert.Single(cluster.Home.Guests);
        cluster.AssertUntouched(cluster.Home, cluster.Second);
        Assert.Contains(EventKinds.GuestKilled, cluster.Alerts);
    }

    [SimulatedFact]
    public void A_missing_area_extends_nothing_and_is_created_again_with_quorum()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs);
        var before = cluster.HomeRecord.Freeze!.Areas;
        cluster.CutOff(cluster.Home, cluster.Second);
        cluster.Run(15);

        cluster.World.HeartbeatAreas.Clear();
        cluster.Run(10);

        Assert.True(cluster.Home.Guests.Values.Single().IsHeld);
        cluster.Reconnect(cluster.Home, cluster.Second);
        cluster.Run(40);
        Assert.Equal(2, cluster.HomeRecord.Freeze!.Areas.Except(before).Count);
    }

    [SimulatedFact]
    public void A_heartbeat_on_a_LUN_keeps_guests_through_a_switch_reboot_and_carries_a_denial()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, usesBothStorages: false, hasLun: true);
        cluster.Home.SecondStorage = cluster.Second.SecondStorage = cluster.Third.SecondStorage = StorageState.Hanging;
        cluster.CutOff(cluster.Home, cluster.Second, cluster.Third);
        cluster.Run(60);
        cluster.Reconnect(cluster.Home, cluster.Second, cluster.Third);
        cluster.Run(90);
        cluster.AssertWhole();

        cluster.CutOff(cluster.Home);
        cluster.Failover();

        Assert.True(cluster.Home.IsOn);
        cluster.AssertUntouched(cluster.Second, cluster.Third);
    }

    [SimulatedFact]
    public void A_formatted_LUN_extends_nothing_and_is_claimed_again_with_quorum()
    {
        var cluster = new FreezeCluster(Fencing.Watchdogs, usesBothStorages: false, hasLun: true);
        var before = Assert.Single(cluster.HomeRecord.Freeze!.Areas);
        cluster.CutOff(cluster.Home, cluster.Second);
        cluster.Run(15);

        new HeartbeatDisk(cluster.World.HeartbeatLun!).Format();
        cluster.World.HeartbeatAreas.Clear();
        cluster.Run(10);

        Assert.True(cluster.Home.Guests.Values.Single().IsHeld);
        cluster.Reconnect(cluster.Home, cluster.Second);
        cluster.Run(60);
        Assert.NotEqual(before, Assert.Single(cluster.HomeRecord.Freeze!.Areas));
    }

    [SimulatedFact]
    public void A_heartbeat_contradicts_an_operator_who_takes_frozen_nodes_for_dead()
    {
        var cluster = new FreezeCluster(Fencing.None);
        cluster.CutOff(cluster.Home, cluster.Second);
        cluster.Run(20);

        var reply = cluster.Ask(cluster.Home, new ForceExpected(1, [cluster.Second.Name, cluster.Third.Name], true));

        Assert.Contains("storage heartbeat", Assert.IsType<CommandRefused>(reply).Reason, StringComparison.Ordinal);
    }

    [SimulatedFact]
    public void A_heartbeat_contradicts_a_device_that_switches_another_machine()
    {
        var cluster = new FreezeCluster(Fencing.Bmcs);
        (cluster.Home.ForeignBmcPower, cluster.Home.KillsHang) = (AkkaHa.Devices.Fencing.PowerState.On, true);

        cluster.CutOff(cluster.Home);
        cluster.Run(45);

        Assert.Null(cluster.World.Oracles.Violation);
        Assert.Equal(NodeCondition.Lost, cluster.HomeRecord.Condition);
    }
}
