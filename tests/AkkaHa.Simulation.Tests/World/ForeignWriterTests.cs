using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A rescue system has the disk of a guest attached, and its node falls silent. No device can switch that node off.</summary>
public sealed class ForeignWriterTests
{
    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3")];
    private static readonly ResourceId _vm = ResourceId.Vm(101);

    [SimulatedTheory]
    [InlineData("n1")]
    [InlineData("n2")]
    [InlineData("n3")]
    public void A_guest_keeps_waiting_for_the_writer_after_time_proves_that_node_dead(
        string node) => StartsOnlyAfterReturnOf(node, (world, host, add) =>
    {
        add();
        world.RunFor(TimeSpan.FromSeconds(3));
        ForEachLink(host, world.Links.Cut);
    });

    [SimulatedFact]
    public void A_guest_keeps_waiting_for_the_writer_after_that_node_leaves_cleanly() => StartsOnlyAfterReturnOf("n3", (world, host, add) =>
    {
        add();
        world.RunFor(TimeSpan.FromSeconds(3));
        host.HoldDaemon();
    });

    [SimulatedTheory]
    [InlineData(0)]
    [InlineData(9)]
    [InlineData(30)]
    public void A_guest_that_is_added_while_that_node_is_cut_off_waits_whether_the_proof_comes_before_or_after(int seconds) => StartsOnlyAfterReturnOf("n3", (world, host, add) =>
    {
        ForEachLink(host, world.Links.Cut);
        world.RunFor(TimeSpan.FromSeconds(seconds));
        add();
    });

    [SimulatedFact]
    public void A_guest_that_was_changed_while_it_ran_waits_for_no_such_node_after_a_power_cut()
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes], HasBmcs = false, NodeConfiguration = "watchdog.device = simulated" });
        var client = new OperatorClient(world);
        Machine? Runner() => world.Machines.Values.SingleOrDefault(machine => machine.Guests.GetValueOrDefault(_vm)?.State == RunState.Running);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
        foreach (var command in new LogCommand[] { new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started), new SetRequested(_vm, RequestedState.Ignored), new SetRequested(_vm, RequestedState.Started) })
        {
            client.Submit(_nodes[0], command);
            world.RunFor(TimeSpan.FromSeconds(5));
        }

        var home = Assert.IsType<Machine>(Runner());
        var dead = world.Machines.Values.First(machine => machine != home);
        foreach (var machine in world.Machines.Values)
            machine.Unplug();
        foreach (var machine in world.Machines.Values.Where(machine => machine != dead))
            machine.PlugIn();

        Assert.True(world.RunUntil(() => Runner() is not null, TimeSpan.FromSeconds(180)), string.Join('\n', world.Trace.Tail));
    }

    [SimulatedFact]
    public void A_guest_keeps_waiting_while_the_writer_moves_between_nodes()
    {
        var cluster = new OneGuestCluster(hasBmcs: true);
        var (machines, disk) = (cluster.World.Machines.Values.ToList(), cluster.Guest.Definition.Disks[0].Path);
        cluster.Client.Submit(cluster.Other, new SetRequested(_vm, RequestedState.Stopped));
        Assert.True(cluster.World.RunUntil(() => !cluster.Runs, TimeSpan.FromSeconds(60)));
        machines[0].AttachedDisks.Add(disk);
        cluster.Client.Submit(cluster.Other, new SetRequested(_vm, RequestedState.Started));

        for (var move = 1; move <= 12; move++)
        {
            Assert.False(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(9.7)), string.Join('\n', cluster.World.Trace.Tail));
            machines.ForEach(machine => machine.AttachedDisks.Clear());
            machines[move % machines.Count].AttachedDisks.Add(disk);
            // From then on, that node is queried at different times than the others.
            if (move == 1)
                machines.First(machine => machine.AttachedDisks.Count == 0 && machine != machines[0]).CrashDaemon(TimeSpan.FromSeconds(1));
        }

        machines.ForEach(machine => machine.AttachedDisks.Clear());
        Assert.True(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(20)));
    }

    [SimulatedFact]
    public void A_crashed_guest_keeps_waiting_because_the_log_knows_of_the_writer()
    {
        var cluster = new OneGuestCluster(hasBmcs: false, hasWatchdogs: true);
        var host = cluster.World.Machine(cluster.Other);
        cluster.Home.ExitGuest(cluster.Guest, GuestExitReason.Crashed, "somebody has destroyed it");
        host.AttachedDisks.Add(cluster.Guest.Definition.Disks[0].Path);
        Assert.True(cluster.World.RunUntil(() => cluster.Resource.AwaitedHosts.Contains(host.Boot), TimeSpan.FromSeconds(5)));

        cluster.CutOff(host.Name);

        Assert.False(cluster.World.RunUntil(() => cluster.Runs, TimeSpan.FromSeconds(60)));
        Assert.Equal(ProofKind.Bound, cluster.World.Oracles.State.Nodes[host.Name].Proof?.Kind);
    }

    private static void StartsOnlyAfterReturnOf(string node, Action<SimulatedWorld, Machine, Action> fault)
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes], HasBmcs = false, NodeConfiguration = "watchdog.device = simulated" });
        var (client, host, definition) = (new OperatorClient(world), world.Machine(new NodeName(node)), OperatorClient.Definition(_vm, 512));
        bool IsStarted() => world.Machines.Values.Any(machine => machine.Guests.ContainsKey(_vm));
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
        host.AttachedDisks.Add(definition.Disks[0].Path);

        fault(world, host, () => client.Submit(_nodes[0], new AddResource(definition, RequestedState.Started)));

        Assert.False(world.RunUntil(IsStarted, TimeSpan.FromSeconds(90)), string.Join('\n', world.Trace.Tail));
        Assert.True(world.Oracles.State.Nodes[host.Name].HostMayBeOn, string.Join('\n', world.Trace.Tail));
        host.AttachedDisks.Clear();
        ForEachLink(host, world.Links.Restore);
        host.DaemonHeld = false;
        host.StartDaemon();
        Assert.True(world.RunUntil(IsStarted, TimeSpan.FromSeconds(120)), string.Join('\n', world.Trace.Tail));
        Assert.Null(world.Oracles.Violation);
    }

    private static void ForEachLink(Machine host, Action<NodeName, NodeName> change)
    {
        foreach (var other in _nodes.Where(name => name != host.Name))
        {
            change(host.Name, other);
            change(other, host.Name);
        }
    }
}
