using AkkaHa.Cluster.Lrm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Outdated definitions, on hosts whose silence alone delays no start.</summary>
[Trait("Tier", "Quick")]
public sealed class LeftoverTests
{
    private static readonly ResourceId _lender = ResourceId.Vm(101);
    private static readonly ResourceId _borrower = ResourceId.Vm(102);

    [SimulatedTheory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void A_guest_waits_for_the_proof_of_the_host_where_another_guest_has_its_disk(int host)
    {
        var cluster = WithMovedDiskAndSilentHost(host);
        Assert.Empty(cluster.World.RunningOn(_lender));

        cluster.Hosts[host].Unplug();
        cluster.Hosts[host].Bmc.Health = ControlHealth.Healthy;

        cluster.Await(() => cluster.World.RunningOn(_lender).Count == 1, 120);
    }

    [SimulatedFact]
    public void Time_proves_that_the_borrower_of_a_disk_is_dead()
    {
        var cluster = WithMovedDisk(
            1, s => s with { HasBmcs = false, NodeConfiguration = "watchdog.device = simulated" });

        cluster.Hosts[1].Unplug();

        cluster.Await(() => cluster.World.RunningOn(_lender).Count == 1, 60);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_host_that_was_off_during_an_add_does_not_start_its_old_copy(bool isDisarmed)
    {
        var cluster = WithReturningHost(isDisarmed);

        Assert.Equal([cluster.Hosts[0].Name], cluster.World.RunningOn(_lender));
        Assert.Empty(cluster.Hosts[2].StartGuard.Autostarts);
    }

    [SimulatedFact]
    public void An_unmanaged_guest_starts_once_its_host_has_the_list()
    {
        var cluster = new ScriptedCluster();
        var host = cluster.Hosts[2];
        host.StartGuard.Autostarts.Add(VmDefinitions.Of(ScriptedCluster.Vm(900)));

        host.Reset("it is rebooted");

        cluster.Await(() => host.Guests.Count == 1, 60);
        Assert.Equal(host.Boot, cluster.State.Nodes[host.Name].Admitted);
    }

    [SimulatedFact]
    public void A_copy_that_a_returning_host_has_killed_is_a_problem_until_it_is_acknowledged()
    {
        var cluster = new ScriptedCluster(hasManualTools: true);
        var host = cluster.Hosts[2];
        cluster.Add(0, ScriptedCluster.Vm(101));
        host.DaemonHeld = true;
        host.Reset("it is rebooted");
        cluster.Run(12);
        // Paused, because a second writer would end the run.
        host.Spawn(cluster.Hosts[0].Guests[_lender].Definition, Token.None).State = RunState.Paused;
        host.DaemonHeld = false;
        host.StartDaemon();
        bool IsListed() => cluster.Problems.Exists(problem => problem.Kind == ProblemKinds.RanTwice);

        cluster.Run(120);
        Assert.Empty(host.Guests);
        Assert.True(IsListed());

        cluster.Commit(new ClearError(_lender));
        cluster.Run(30);
        Assert.False(IsListed());
    }

    /// <summary>The borrower's daemon hangs, and its BMC does not answer.</summary>
    internal static ScriptedCluster WithMovedDiskAndSilentHost(int host)
    {
        var cluster = WithMovedDisk(host);
        cluster.Hosts[host].Bmc.Health = ControlHealth.Dead;
        cluster.Hosts[host].SuspendDaemon();
        cluster.World.RunFor(TimeSpan.FromSeconds(90));
        return cluster;
    }

    internal static ScriptedCluster WithReturningHost(bool isDisarmed)
    {
        var cluster = new ScriptedCluster(hasManualTools: true);
        var (host, guest) = (cluster.Hosts[2], ScriptedCluster.Vm(101));
        host.StartGuard.Autostarts.Add(VmDefinitions.Of(guest));
        host.PowerOff("it breaks down");
        cluster.Await(() => cluster.State.Nodes[host.Name].Condition == NodeCondition.Offline, 60);
        cluster.Add(0, guest);
        if (isDisarmed)
            cluster.Commit(new SetArmed(false, "a repair"));
        host.PowerOn();
        cluster.World.RunFor(TimeSpan.FromSeconds(60));
        return cluster;
    }

    private static ScriptedCluster WithMovedDisk(int host, Func<WorldSettings, WorldSettings>? shape = null)
    {
        var cluster = new ScriptedCluster(shape: shape);
        var home = (host + 1) % cluster.Hosts.Count;
        cluster.Add(home, ScriptedCluster.Vm(101));
        cluster.Add(host, ScriptedCluster.Vm(102));
        var lender = cluster.Hosts[home].Guests[_lender];
        cluster.Hosts[home].ExitGuest(lender, GuestExitReason.Crashed, "it has lost its disk");
        cluster.Hosts[host].Guests[_borrower].Attached.AddRange(lender.Definition.Disks);
        cluster.Run(5);
        return cluster;
    }
}
