using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Failovers with slow BMCs, and behind a firewall that rejects connections to a dead host.</summary>
public sealed class AwkwardFencingTests
{
    [SimulatedFact]
    public void A_hung_host_fails_over_with_a_BMC_that_takes_six_seconds_a_call()
    {
        var cluster = Cluster(hasUuids: true);
        cluster.Home.Bmc.CallTime = TimeSpan.FromSeconds(6);

        cluster.Home.Pause();

        Assert.True(FailsOver(cluster, seconds: 60));
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_BMC_that_names_its_node_outranks_a_reset(bool hasUuids)
    {
        var cluster = Cluster(hasUuids);
        cluster.Home.IsBehindRejectingFirewall = true;

        cluster.Home.PowerOff("power cut");

        Assert.Equal(hasUuids, FailsOver(cluster, seconds: 25));
        cluster.World.RunFor(TimeSpan.FromSeconds(130));
        Assert.Equal(hasUuids, cluster.World.Oracles.State.Nodes[cluster.Home.Name].DoubtedDevices.IsEmpty);
    }

    [SimulatedFact]
    public void The_firewall_does_not_hold_up_later_restarts()
    {
        var cluster = Cluster(hasUuids: true);
        cluster.Home.IsBehindRejectingFirewall = true;
        cluster.Home.PowerOff("power cut");
        Assert.True(FailsOver(cluster, seconds: 25));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        var host = cluster.World.Machine(cluster.Resource.Owner!.Value.Node);

        host.ExitGuest(host.Guests[OneGuestCluster.Vm], GuestExitReason.Crashed, "it crashed");

        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(20)));
    }

    [SimulatedFact]
    public void A_BMC_that_reads_off_for_a_few_seconds_does_not_outrank_the_reset_of_a_live_host()
    {
        var cluster = Cluster(hasUuids: true);
        cluster.Home.CrashDaemon(restartAfter: TimeSpan.FromHours(1));
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Fence, TimeSpan.FromMinutes(2)));

        cluster.Home.ForeignBmcPower = PowerState.Off;
        Assert.False(FailsOver(cluster, seconds: 7));
        Assert.True(cluster.Home.IsOn);
        cluster.Home.ForeignBmcPower = null;

        Assert.True(FailsOver(cluster, seconds: 30));
    }

    private static OneGuestCluster Cluster(bool hasUuids) =>
        new(hasBmcs: true, shape: world => world with { HasSystemUuids = hasUuids, SourcesEndEarly = true });

    private static bool FailsOver(OneGuestCluster cluster, int seconds)
    {
        var hasMoved = cluster.World.RunUntil(
            () => cluster.World.Machines.Values.Any(m => m != cluster.Home && m.Guests.ContainsKey(OneGuestCluster.Vm)),
            TimeSpan.FromSeconds(seconds));
        Assert.Null(cluster.World.Oracles.Violation);
        return hasMoved;
    }
}
