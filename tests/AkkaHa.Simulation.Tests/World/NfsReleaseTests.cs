using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Tests.Workers;

namespace AkkaHa.Simulation.Tests.World;

public sealed class NfsReleaseTests
{
    [SimulatedFact]
    public void A_powered_off_host_is_released_once_and_its_guest_does_not_wait()
    {
        var cluster = Start();

        cluster.Home.CutMains();

        AwaitFailover(cluster, seconds: 10);
        cluster.World.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(1, cluster.World.Nfs!.Releases);
        Assert.Empty(NfsClients.Problems(cluster.World.Oracles.State));
    }

    [SimulatedFact]
    public void A_server_that_ignores_the_release_is_reported_and_the_guest_starts_after_the_lease()
    {
        var cluster = Start();
        cluster.World.Nfs!.IgnoresReleases = true;

        cluster.Home.CutMains();

        AwaitFailover(cluster, seconds: 100);
        cluster.World.RunUntil(() => cluster.Client.Status(cluster.Other) is not null, TimeSpan.FromSeconds(5));
        var problems = ProblemList.Of(cluster.Client.Status(cluster.Other)!);
        var problem = Assert.Single(problems, each => each.Kind == ProblemKinds.NfsLockDelay);
        Assert.Matches("kept the locks.*90 to 105 s", problem.Text);
    }

    [SimulatedFact]
    public void A_new_crm_reads_the_power_again_and_releases_the_host()
    {
        var cluster = Start();
        LoseFirstRelease(cluster);

        RestartSurvivors(cluster);

        AwaitFailover(cluster, seconds: 50);
        Assert.Empty(NfsClients.Problems(cluster.World.Oracles.State));
    }

    [SimulatedFact]
    public void A_power_on_waits_for_the_release()
    {
        var cluster = Start("fencing.after-fence = on");
        cluster.World.Nfs!.Latency = TimeSpan.FromSeconds(3);

        cluster.Home.PowerOff("a test");

        Assert.True(cluster.World.RunUntil(() => cluster.Home.IsOn, TimeSpan.FromSeconds(30)));
        Assert.Equal(1, cluster.World.Nfs.Releases);
    }

    [SimulatedFact]
    public void Two_hosts_with_one_name_are_a_problem_and_neither_is_released()
    {
        var cluster = WithTwin();

        Assert.Equal(0, cluster.World.Nfs!.Releases);
        Assert.Equal(ProblemKinds.NfsClientClash, Assert.Single(NfsClients.Problems(cluster.World.Oracles.State)).Kind);
    }

    [SimulatedFact]
    public void Only_the_proof_of_a_device_that_reads_power_permits_a_release()
    {
        var cluster = Start();
        LoseFirstRelease(cluster);
        var (state, settings) = (cluster.World.Oracles.State, ManagerSettings.Default);
        var proof = state.Nodes[cluster.Home.Name].Proof!;

        Assert.Equal(
            [ProofKind.Device],
            Enum.GetValues<ProofKind>()
                .Where(k => !StorageReleases.Permitted(state, proof with { Kind = k }, settings).IsEmpty));
        Assert.Empty(StorageReleases.Permitted(state, proof, settings with { FabricDevices = [.. proof.Devices] }));
    }

    /// <summary>A host that runs has the same name as the one that loses power.</summary>
    internal static OneGuestCluster WithTwin()
    {
        var cluster = Start();
        cluster.World.Nfs!.HostNames[cluster.Home] = cluster.Other.Value;
        cluster.World.RunFor(TimeSpan.FromSeconds(5));
        cluster.Home.CutMains();
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        return cluster;
    }

    /// <summary>The release is delayed until the host has booted again.</summary>
    internal static OneGuestCluster WithLateRelease()
    {
        var cluster = Start();
        cluster.World.Nfs!.Latency = TimeSpan.FromSeconds(15);
        cluster.Home.PowerOff("a test");
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.Actual == ActualState.Starting, TimeSpan.FromSeconds(20)));
        cluster.Home.PowerOn();
        cluster.World.RunFor(TimeSpan.FromSeconds(20));
        return cluster;
    }

    /// <summary>A new CRM finds the proof of a host that has booted since, without its daemon.</summary>
    internal static OneGuestCluster WithOldProof()
    {
        var cluster = Start();
        // The guest keeps waiting for a node, so that each new CRM considers the release.
        foreach (var node in (NodeName[])[cluster.Other, cluster.Third])
            cluster.Client.Submit(node, new SetMaintenance(node, true));
        cluster.World.RunFor(TimeSpan.FromSeconds(2));
        LoseFirstRelease(cluster);
        cluster.Home.DaemonHeld = true;
        cluster.Home.PowerOn();
        cluster.World.RunFor(TimeSpan.FromSeconds(12));
        RestartSurvivors(cluster);
        cluster.World.RunFor(TimeSpan.FromSeconds(40));
        return cluster;
    }

    private static OneGuestCluster Start(string settings = "fencing.after-fence = off") =>
        new(hasBmcs: true, shape: world => world with { HasNfs = true, NodeConfiguration = settings });

    private static void LoseFirstRelease(OneGuestCluster cluster)
    {
        cluster.World.Nfs!.Latency = TimeSpan.FromMinutes(1);
        cluster.Home.PowerOff("a test");
        Assert.True(cluster.World.RunUntil(() => !cluster.World.Oracles.State.NfsFailures.IsEmpty, TimeSpan.FromSeconds(20)));
        cluster.World.Nfs.Latency = TimeSpan.Zero;
    }

    private static void RestartSurvivors(OneGuestCluster cluster)
    {
        foreach (var node in (NodeName[])[cluster.Other, cluster.Third])
            cluster.World.Machine(node).CrashDaemon(TimeSpan.FromSeconds(1));
    }

    private static void AwaitFailover(OneGuestCluster cluster, int seconds) => Assert.True(
        cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(seconds)),
        string.Join('\n', cluster.World.Trace.Tail));
}
