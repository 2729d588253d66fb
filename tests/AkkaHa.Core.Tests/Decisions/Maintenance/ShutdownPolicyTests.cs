using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.Tests.Decisions.Placement;

namespace AkkaHa.Core.Tests.Decisions.Maintenance;

/// <summary>pve1 runs vm:1 and vm:2, and reboots under the policy <c>migrate</c>.</summary>
public sealed class ShutdownPolicyTests
{
    private readonly Cluster _cluster = new Cluster(2, memoryMib: 1024) { MigratesLive = true }
        .Add(1, Cluster.Definition(1, memoryMib: 512), on: 1).Add(2, on: 1).Run();

    public ShutdownPolicyTests() => _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Migrate));

    [Fact]
    public void The_initial_policy_applies_only_before_the_first_admission()
    {
        var settings = _cluster.Manager with { InitialShutdownPolicy = ShutdownPolicy.Freeze };
        var formed = _cluster.State with { Nodes = _cluster.State.Nodes.Clear(), Resources = _cluster.State.Resources.Clear() };

        Assert.Equal([new SetShutdownPolicy(ShutdownPolicy.Freeze)], Manager.Decide(formed, _cluster.Seen(), settings));
        Assert.Empty(Manager.Decide(_cluster.State, _cluster.Seen(), settings));
    }

    [Theory]
    [InlineData("no room")]
    [InlineData("bound")]
    public void A_guest_that_no_other_node_can_take_is_shut_down_at_once_and_returns_with_its_host(string obstacle)
    {
        var driver = new DriverDefinition("libvirt") { Source = Cluster.Node(1), BoundBecause = "Its disk is local." };
        if (obstacle == "bound")
            _cluster.Give(new SetResource(_cluster[1].Definition with { Driver = driver }));
        else
            _cluster.Add(3, Cluster.Definition(3, memoryMib: 768), on: 2).Run();
        _cluster.Amend = report => report with { Drivers = [driver.Name] };

        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run();

        Assert.Equal("pve2", _cluster.Where(2));
        Assert.Empty(Evacuations.Left(_cluster.State, _cluster.State.Nodes[Cluster.Node(1)]));
        _cluster.Leave(1);
        _cluster.Run().PowerOn(Cluster.Node(1));
        _cluster.Run();
        Assert.Equal(("pve1", "pve1"), (_cluster.Where(1), _cluster.Where(2)));
    }

    [Theory]
    [InlineData(false, 29, false)]
    [InlineData(false, 30, true)]
    [InlineData(true, 1, true)]
    public void A_frozen_guest_waits_briefly_until_its_host_can_run_it(bool hasStorage, int secondsBack, bool isThawed)
    {
        _cluster.Give(new SetShutdownPolicy(ShutdownPolicy.Freeze));
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        _cluster.Run().Leave(1);
        _cluster.Run().Storages(1, ("nfs", hasStorage));
        _cluster.PowerOn(Cluster.Node(1));
        foreach (var admission in Manager.Decide(_cluster.State, _cluster.Seen(), _cluster.Manager).OfType<AdmitBoot>())
            _cluster.Give(admission);
        var seen = _cluster.Seen();
        var since = seen.ReachedSince.SetItem(Cluster.Node(1), seen.Now - TimeSpan.FromSeconds(secondsBack));

        var steps = Evacuation.Decide(_cluster.State, seen with { ReachedSince = since }, _cluster.Manager.Placement);

        Assert.Equal(isThawed, steps.Contains(new Thaw(Cluster.Vm(1))));
    }

    [Fact]
    public void Hosts_that_all_shut_down_do_not_wait_for_each_other()
    {
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Shutdown));
        _cluster.Give(new BeginLeave(Cluster.Node(2), LeaveKind.Shutdown));

        _cluster.Run();

        Assert.Empty(Evacuations.Left(_cluster.State, _cluster.State.Nodes[Cluster.Node(1)]));
    }

    [Fact]
    public void No_guest_is_shut_down_while_a_possible_target_has_yet_to_report()
    {
        _cluster.Give(new BeginLeave(Cluster.Node(1), LeaveKind.Reboot));
        var seen = _cluster.Seen();

        var unheard = seen with { Reports = seen.Reports.Remove(Cluster.Node(2)) };

        Assert.Empty(Evacuation.Decide(_cluster.State, unheard, _cluster.Settings));
    }
}
