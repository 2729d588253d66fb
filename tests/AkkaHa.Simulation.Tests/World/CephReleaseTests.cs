using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class CephReleaseTests
{
    [SimulatedFact]
    public void A_powered_off_host_is_declared_dead_as_soon_as_an_early_election_has_ended()
    {
        var cluster = Start();
        var (ceph, client) = (cluster.World.Ceph!, cluster.Home.Boot.Id.Value);

        cluster.Home.CutMains();

        Assert.True(cluster.World.RunUntil(() => ceph.Dead.Count > 0, TimeSpan.FromSeconds(11)));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(
            [(CephRole.Osd, cluster.Home.Name.Value), (CephRole.Client, client)],
            ceph.Dead.Select(dead => (dead.Role, dead.Name)));
    }

    [SimulatedFact]
    public void A_watchdog_proof_declares_nothing_dead()
    {
        var cluster = new OneGuestCluster(
            hasBmcs: false, hasWatchdogs: true, shape: world => world with { HasCeph = true });

        cluster.Home.CutMains();

        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(60)));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Empty(cluster.World.Ceph!.Dead);
    }

    [SimulatedFact]
    public void A_host_that_boots_while_ceph_is_stalled_is_not_declared_dead()
    {
        var cluster = WithRebootDuringStall();

        Assert.Empty(cluster.World.Ceph!.Dead);
    }

    [SimulatedFact]
    public void A_new_boot_replaces_the_clients_of_the_last_one()
    {
        var cluster = Start();

        cluster.Home.Reset("a test");

        cluster.World.RunFor(TimeSpan.FromSeconds(60));
        var identities = cluster.World.Oracles.State.Nodes[cluster.Home.Name].CephIdentities;
        Assert.Equal(cluster.Home.Boot.Id.Value, Assert.Single(identities, each => each.Role == CephRole.Client).Name);
    }

    /// <summary>The monitors answer only after the host has booted again.</summary>
    internal static OneGuestCluster WithRebootDuringStall()
    {
        var cluster = Start();
        PowerOffDuringStall(cluster);
        cluster.Home.PowerOn();
        Assert.True(cluster.World.RunUntil(() => !cluster.Home.IsBooting, TimeSpan.FromSeconds(30)));
        cluster.World.Ceph!.IsStalled = false;
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        return cluster;
    }

    /// <summary>A new CRM finds the proof of a host that has booted since, without its daemon.</summary>
    internal static OneGuestCluster WithOldProof()
    {
        var cluster = Start();
        NodeName[] survivors = [cluster.Other, cluster.Third];
        // The guest keeps waiting for a node, so that each new CRM considers the release.
        foreach (var node in survivors)
            cluster.Client.Submit(node, new SetMaintenance(node, true));
        cluster.World.RunFor(TimeSpan.FromSeconds(2));
        PowerOffDuringStall(cluster);
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        cluster.Home.DaemonHeld = true;
        cluster.Home.PowerOn();
        cluster.World.RunFor(TimeSpan.FromSeconds(12));
        cluster.World.Ceph!.IsStalled = false;
        foreach (var node in survivors)
            cluster.World.Machine(node).CrashDaemon(TimeSpan.FromSeconds(1));
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        return cluster;
    }

    private static OneGuestCluster Start() => new(hasBmcs: true, shape: world => world with { HasCeph = true });

    private static void PowerOffDuringStall(OneGuestCluster cluster)
    {
        cluster.World.Ceph!.IsStalled = true;
        cluster.Home.PowerOff("a test");
        Assert.True(cluster.World.RunUntil(
            () => cluster.World.Oracles.State.Nodes[cluster.Home.Name].Proof is not null, TimeSpan.FromSeconds(20)));
    }
}
