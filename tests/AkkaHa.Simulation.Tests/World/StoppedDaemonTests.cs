using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>An operator stops daemons under running guests, and leaves them stopped.</summary>
public sealed class StoppedDaemonTests
{
    private static readonly ResourceId _vm = OneGuestCluster.Vm;
    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3")];
    private static readonly TimeSpan _longerThanAnyGrace = TimeSpan.FromMinutes(3);

    [SimulatedTheory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void The_guest_keeps_running_is_reported_at_once_and_is_protected_again_with_the_daemon(bool hasBmcs, bool hasWatchdogs)
    {
        var cluster = new OneGuestCluster(hasBmcs, hasWatchdogs: hasWatchdogs);
        var (world, home) = (cluster.World, cluster.Home);

        StopAndWait(world, home);

        Assert.Contains(world.Oracles.Availability.Alerts, alert => alert.Text.Contains("nothing protects vm:101"));
        Assert.False(home.Watchdog.IsArmed);
        Assert.False(world.RunUntil(() => !home.Guests.ContainsValue(cluster.Guest), _longerThanAnyGrace));
        Assert.Equal(ProblemKinds.DaemonStopped, Assert.Single(Problems(cluster), p => p.Subject == home.Name.Value).Kind);
        Assert.Null(world.Oracles.State.Nodes[home.Name].DenialIndex);

        Start(home);
        AwaitArmed(world);
        Assert.Equal(hasWatchdogs, home.Watchdog.IsArmed);
        Assert.Same(cluster.Guest, home.Guests[_vm]);
        home.CrashDaemon(restartAfter: TimeSpan.FromHours(1));
        AwaitFailover(cluster, seconds: 120);
    }

    [SimulatedFact]
    public void A_later_power_cut_fails_over_if_a_device_reads_off()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        StopAndWait(cluster.World, cluster.Home);
        cluster.World.RunFor(_longerThanAnyGrace);

        cluster.Home.Unplug();

        AwaitFailover(cluster, seconds: 20);
    }

    [SimulatedFact]
    public void Without_a_device_the_guest_waits_for_the_confirmation_that_an_alert_names()
    {
        var cluster = new OneGuestCluster(hasBmcs: false, hasWatchdogs: true);
        StopAndWait(cluster.World, cluster.Home);
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        var boot = cluster.Home.Boot;
        Assert.IsType<CommandRefused>(Ask(cluster, new ConfirmOff(boot.Node, boot.Id)));

        cluster.Home.Unplug();

        Assert.False(cluster.World.RunUntil(() => cluster.Runs, _longerThanAnyGrace));
        Assert.Contains(cluster.World.Oracles.Availability.Alerts, alert => alert.Text.Contains("does not answer at its address")
            && alert.Text.Contains($"akkaha fence confirm {boot.Node} --i-know-it-is-off"));
        Assert.IsType<CommandAccepted>(Ask(cluster, new ConfirmOff(boot.Node, boot.Id)));
        AwaitFailover(cluster, seconds: 10);
    }

    [SimulatedFact]
    public void A_host_that_is_cut_off_afterwards_is_neither_powered_off_nor_proven_dead_by_time()
    {
        var cluster = new OneGuestCluster(hasBmcs: true, hasWatchdogs: true);
        StopAndWait(cluster.World, cluster.Home);

        cluster.CutOff(cluster.Home.Name);
        cluster.World.RunFor(_longerThanAnyGrace);

        Assert.Same(cluster.Guest, Assert.Single(cluster.World.Machines.Values.SelectMany(host => host.Guests.Values)));
    }

    [SimulatedTheory]
    [InlineData(0, false)]
    [InlineData(0.3, false)]
    [InlineData(30, false)]
    [InlineData(0, true)]
    [InlineData(0.3, true)]
    [InlineData(30, true)]
    public void Stopping_every_daemon_resets_no_host_and_protection_returns_with_them(double secondsBetween, bool hasArbiter)
    {
        for (var first = 0; first < _nodes.Length; first++)
        {
            var world = WithTwoGuests(hasArbiter);
            var guests = world.Machines.Values.SelectMany(host => host.Guests.Values).ToList();
            var boots = world.Machines.Values.Select(host => host.Boot).ToList();
            var order = _nodes.Skip(first).Concat(_nodes.Take(first)).Select(world.Machine).ToList();

            foreach (var host in order)
            {
                Stop(host);
                world.RunFor(TimeSpan.FromSeconds(secondsBetween));
            }

            world.RunFor(_longerThanAnyGrace);
            Assert.All(order, host => Assert.Null(host.Daemon));
            // The last to stop had no quorum to tell, and stays away.
            order[..2].ForEach(Start);
            world.RunFor(_longerThanAnyGrace);
            Start(order[2]);
            AwaitArmed(world);

            Assert.Equal(boots, world.Machines.Values.Where(host => host.IsOn).Select(host => host.Boot));
            Assert.Equal(guests, world.Machines.Values.SelectMany(host => host.Guests.Values));
            Assert.Null(world.Oracles.Violation);
            order.ForEach(host => host.Daemon?.Kill());
        }
    }

    [SimulatedFact]
    public void Another_host_still_fails_over()
    {
        var cluster = new OneGuestCluster(hasBmcs: true, shape: s => s with
        {
            Nodes = [.. _nodes, new("n4"), new("n5")],
            HasSystemUuids = true,
        });
        var other = ResourceId.Vm(102);
        cluster.Client.Submit(cluster.Other, new AddResource(OperatorClient.Definition(other, 512), RequestedState.Started));
        cluster.World.RunFor(TimeSpan.FromSeconds(10));
        StopAndWait(cluster.World, cluster.World.Machines.Values.Single(host => host.Guests.ContainsKey(other)));
        cluster.World.RunFor(TimeSpan.FromSeconds(30));

        cluster.Home.Unplug();

        AwaitFailover(cluster, seconds: 20);
    }

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_migrating_guest_is_not_left_paused(bool stopsSource)
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var world = cluster.World;
        cluster.Client.Submit(cluster.Third, new MoveResource(_vm, cluster.Other, MoveKind.Migrate, "a test"));
        Assert.True(world.RunUntil(() => cluster.Resource.Migration is not null, TimeSpan.FromSeconds(5)));

        StopAndWait(world, stopsSource ? cluster.Home : world.Machine(cluster.Other));
        world.RunFor(TimeSpan.FromSeconds(10));

        Assert.True(Assert.Single(world.Machines.Values.SelectMany(host => host.Guests.Values)).Executes);
        Assert.Null(cluster.Resource.Migration);
    }

    // Without a storage heartbeat or a hold, these guests end with their leases.
    private static SimulatedWorld WithTwoGuests(bool hasArbiter)
    {
        var world = new SimulatedWorld(new WorldSettings
        {
            Seed = 1,
            Nodes = [.. _nodes],
            Arbiters = hasArbiter ? [_nodes[2]] : [],
            NodeConfiguration = "watchdog.device = simulated\nlease.on-quorum-loss = stop",
        });
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => world.Oracles.State.Nodes.Count == (hasArbiter ? 2 : 3), TimeSpan.FromSeconds(60)));
        world.RunFor(TimeSpan.FromSeconds(5));
        foreach (var id in new[] { _vm, ResourceId.Vm(102) })
            client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(id, 512), RequestedState.Started));
        world.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(2, world.Machines.Values.Count(host => host.Guests.Count == 1));
        return world;
    }

    private static void Stop(Machine host)
    {
        host.DaemonHeld = true;
        host.Daemon!.Stop(restartAfter: null, isAnnounced: true);
    }

    private static void StopAndWait(SimulatedWorld world, Machine host)
    {
        Stop(host);
        Assert.True(world.RunUntil(() => host.Daemon is null, TimeSpan.FromSeconds(15)), "the daemon does not end");
    }

    private static void Start(Machine host)
    {
        host.DaemonHeld = false;
        host.StartDaemon();
    }

    private static void AwaitArmed(SimulatedWorld world) => Assert.True(
        world.RunUntil(
            () => world.Oracles.State.Nodes.Values.All(node => node is { IsOnline: true, LeaseFreeSince: null }),
            TimeSpan.FromSeconds(40)),
        "not all boots are armed again");

    private static void AwaitFailover(OneGuestCluster cluster, int seconds)
    {
        bool HasMoved() => cluster.World.Machines.Values.Any(host => host != cluster.Home && host.Guests.ContainsKey(_vm));
        Assert.True(cluster.World.RunUntil(HasMoved, TimeSpan.FromSeconds(seconds)), "the guest does not fail over");
        Assert.Null(cluster.World.Oracles.Violation);
    }

    private static IEnumerable<Problem> Problems(OneGuestCluster cluster) =>
        ProblemList.Of(Assert.IsType<StatusReply>(Ask(cluster, StatusRequest.Instance)));

    private static object? Ask(OneGuestCluster cluster, object request)
    {
        object? answer = null;
        cluster.World.Machine(cluster.Other).Daemon!.Ask(request, reply => answer = reply);
        cluster.World.RunUntil(() => answer is not null, TimeSpan.FromSeconds(30));
        return answer;
    }
}
