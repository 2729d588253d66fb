using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Every state that the cluster enters by itself, it leaves by itself. No operator acts here.</summary>
public sealed class SelfRecoveryTests
{
    private static readonly ResourceId Id = ResourceId.Vm(1);

    private ResourceRecord Guest => Cluster.State.Resources[Id];

    private ScriptedCluster Cluster => field ??= new(shape: world => world with
    {
        Arbiters = [new("n3")],
        ChecksStandbys = true,
        RepairAfter = null,
        NodeConfiguration = "timing.silent-grace = 0s, flap-limit = 3",
    });

    [SimulatedFact]
    public void A_fenced_host_is_powered_on_again_and_later_each_time()
    {
        var host = Cluster.Hosts[1];

        List<double> waits = [.. Enumerable.Range(0, 4).Select(_ => Math.Round(Hang(host).TotalMinutes))];

        Assert.Equal([0, 0, 1, 2], waits);
    }

    [SimulatedFact]
    public void A_host_whose_device_died_with_it_is_powered_on_once_that_reads_off()
    {
        var cluster = new ScriptedCluster(
            shape: world => world with { RepairAfter = null, NodeConfiguration = "watchdog.device = simulated" });
        var host = cluster.Hosts[2];
        host.Bmc.HasOwnPower = false;
        host.PowerOff("its firmware leaves it off after a power cut");
        host.CutMains();
        cluster.Await(() => cluster.State.Nodes[host.Name].Proof is { Kind: ProofKind.Bound }, 90);
        Assert.Empty(cluster.Log.OfType<SwitchPower>());

        host.RestoreMains();

        cluster.Await(() => cluster.State.Nodes[host.Name].IsOnline, 90);
    }

    [SimulatedFact]
    public void A_quarantined_host_is_the_last_resort_until_it_has_stayed_up_for_an_hour()
    {
        var (steady, flapper) = (Cluster.Hosts[0], Cluster.Hosts[1]);
        for (var count = 0; count < 3; count++)
            Hang(flapper);
        Assert.True(Cluster.State.Nodes[flapper.Name].IsQuarantined);
        Cluster.Commit(new AddResource(ScriptedCluster.Vm(1), RequestedState.Started));
        Cluster.Commit(new AddResource(ScriptedCluster.Vm(2), RequestedState.Started));
        Cluster.Await(() => Cluster.Running is [1, 2], 30);
        Assert.Empty(flapper.Guests);

        steady.CutMains();

        Cluster.Await(() => flapper.Guests.Count == 2, 30);
        Assert.True(Cluster.State.Nodes[flapper.Name].IsQuarantined);
        Cluster.Hosts.ForEach(host => host.SetClockSkew(TimeSpan.FromHours(1)));
        Cluster.Await(() => !Cluster.State.Nodes[flapper.Name].IsQuarantined, 90);
    }

    [SimulatedFact]
    public void A_guest_whose_hosts_have_failed_in_a_row_is_tried_again_after_a_pause()
    {
        Cluster.Add(0, ScriptedCluster.Vm(1));
        for (var count = 0; count < 3; count++)
        {
            Cluster.Await(() => Guest.Actual == ActualState.Started, 30);
            Hang(Cluster.World.Machine(Guest.Owner!.Value.Node));
        }

        Assert.Equal(ActualState.Error, Guest.Actual);
        Cluster.Run(60);
        Assert.Empty(Cluster.Running);
        Cluster.Await(() => Guest.Actual == ActualState.Started, 600);

        // One more host is enough to hold it back again, for longer.
        Hang(Cluster.World.Machine(Guest.Owner!.Value.Node));
        Assert.InRange((Guest.RetryAt - Guest.StartedAt)!.Value.TotalMinutes, 40, 41);
    }

    [SimulatedFact]
    public void A_guest_that_crashes_while_no_host_can_start_it_runs_soon_after_their_repair()
    {
        Cluster.Add(0, ScriptedCluster.Vm(1));
        Cluster.Hosts.ForEach(host => host.StartsFail = true);
        Cluster.Hosts[0].ExitGuest(Cluster.Hosts[0].Guests[Id], GuestExitReason.Crashed, "it crashed");
        Cluster.Await(() => Guest.Actual == ActualState.Error, 30);
        Cluster.Run(20);

        Cluster.Hosts.ForEach(host => host.StartsFail = false);

        Cluster.Await(() => Cluster.Running is [1], 60);
    }

    [SimulatedFact]
    public void A_guest_leaves_a_host_that_keeps_resetting()
    {
        var cluster = new ScriptedCluster(
            shape: world => world with { NodeConfiguration = RunPlan.DefaultTolerance });
        var home = cluster.Hosts[2];
        cluster.Add(2, ScriptedCluster.Vm(1));
        List<NodeName> hosts = [];

        for (var count = 0; count < 2; count++)
        {
            home.Reset("it keeps resetting");
            cluster.Await(() => cluster.Running is [1] && cluster.State.Nodes[home.Name].Admitted == home.Boot, 60);
            cluster.Run(5);
            hosts.Add(cluster.State.Resources[Id].Owner!.Value.Node);
        }

        Assert.Equal([true, false], hosts.Select(host => host == home.Name));
    }

    [SimulatedTheory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void An_unattended_site_runs_all_its_guests_again(int seed) =>
        Assert.Null(Run.Of(UnattendedDays.Draw(seed)).Violation);

    /// <summary>Lets a host hang, and returns for how long it was off before it came back.</summary>
    private TimeSpan Hang(Machine host)
    {
        host.Pause();
        Cluster.Await(() => !host.IsOn, 60);
        var offSince = Cluster.World.Elapsed;
        Cluster.Await(() => host.IsOn, 300);
        var off = Cluster.World.Elapsed - offSince;
        Cluster.Await(
            () => Cluster.State.Nodes[host.Name] is { IsOnline: true } node && node.Admitted == host.Boot, 60);
        Cluster.Run(16);
        return off;
    }
}
