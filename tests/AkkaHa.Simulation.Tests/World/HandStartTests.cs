using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A guest that HA has stopped is started manually, and then handed back to HA.</summary>
public sealed class HandStartTests
{
    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3")];
    private static readonly ResourceId _vm = ResourceId.Vm(101);

    [SimulatedFact]
    public void A_guest_that_was_started_by_hand_right_after_HA_stopped_it_is_adopted_and_not_started_twice() => ForEachSeed((world, client, other) =>
    {
        Want(client);
        world.RunFor(TimeSpan.FromSeconds(20));
        Assert.Equal(other, Runner(world));
    });

    [SimulatedFact]
    public void A_guest_whose_node_is_cut_off_right_after_the_start_request_fails_over_only_after_the_proof() => ForEachSeed((world, client, other) =>
    {
        Want(client);
        Assert.True(world.RunUntil(() => world.Oracles.Log.Requested[_vm] == RequestedState.Started, TimeSpan.FromSeconds(10)));
        foreach (var name in _nodes.Where(n => n != other.Name))
        {
            world.Links.Cut(name, other.Name);
            world.Links.Cut(other.Name, name);
        }

        Assert.True(world.RunUntil(() => RunsBeside(world, other), TimeSpan.FromSeconds(60)), world.Oracles.Violation?.ToString() + string.Join('\n', world.Trace.Tail));
        Assert.False(other.IsOn, string.Join('\n', world.Trace.Tail));
    });

    [SimulatedFact]
    public void A_guest_requested_during_a_daemon_restart_is_adopted_when_the_daemon_returns() => ForEachSeed((world, client, other) =>
    {
        other.Daemon!.Stop(restartAfter: TimeSpan.FromSeconds(2));
        Assert.True(world.RunUntil(() => other.Daemon is null, TimeSpan.FromSeconds(30)));
        Want(client);
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(other, Runner(world));
    });

    [SimulatedFact]
    public void A_guest_known_only_to_its_command_keeps_a_stopping_daemon_from_reporting_an_empty_node() => ForEachSeed((world, client, other) =>
    {
        other.HoldDaemon();
        Assert.True(world.RunUntil(() => other.Daemon is null, TimeSpan.FromSeconds(30)));
        Want(client);
        Assert.True(world.RunUntil(() => RunsBeside(world, other), TimeSpan.FromSeconds(120)), world.Oracles.Violation?.ToString() + string.Join('\n', world.Trace.Tail));
        Assert.False(other.IsOn, string.Join('\n', world.Trace.Tail));
    }, isHidden: true);

    [SimulatedFact]
    public void A_thawed_guest_waits_for_its_former_host_while_that_is_on_without_a_daemon() => ThawAfterHandStart((world, home, other) =>
    {
        home.HoldDaemon();
        Assert.True(world.RunUntil(() => home.Daemon is null, TimeSpan.FromSeconds(30)));
        return home;
    });

    [SimulatedFact]
    public void A_thawed_guest_waits_for_a_member_whose_hypervisor_is_unresponsive() => ThawAfterHandStart((world, home, other) =>
    {
        home.Shutdown(isReboot: false);
        world.RunFor(TimeSpan.FromSeconds(20));
        other.IsHypervisorSilent = true;
        return other;
    });

    [SimulatedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_new_guest_waits_for_a_host_whose_daemon_has_never_joined_until_that_joins_or_is_off(bool joins)
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes] });
        var (client, late) = (new OperatorClient(world), world.Machine(_nodes[2]));
        late.HoldDaemon();
        world.PowerOn();
        world.RunFor(TimeSpan.FromSeconds(40));
        Assert.True(world.Machine(_nodes[0]).Daemon!.Ask(InitCluster.Instance, _ => { }));
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 2, TimeSpan.FromSeconds(60)));
        var definition = OperatorClient.Definition(_vm, 512);
        late.Continue(late.Spawn(new VmDefinition(_vm, definition.Uuid, [.. definition.Disks.Select(disk => new VmDisk(disk.Path))]), Token.None));

        client.Submit(_nodes[0], new AddResource(definition, RequestedState.Started));
        world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Null(world.Oracles.Violation);
        Assert.True(world.RunUntil(
            () => client.Status(_nodes[0])?.Resources is [var waiting] && waiting.Reason.StartsWith("may run on n3, whose host is on and whose daemon has never joined", StringComparison.Ordinal),
            TimeSpan.FromSeconds(5)));
        late.DaemonHeld = false;
        if (joins)
            late.StartDaemon();
        else
            late.CutMains();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources[0].Actual == "started", TimeSpan.FromSeconds(60)), world.Oracles.Violation?.ToString());
        Assert.Single(world.RunningOn(_vm));
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_start_that_waits_for_its_hypervisor_is_cancelled_when_the_guest_is_started_manually_elsewhere(
        bool isHidden) => ForEachSeed((world, client, other) =>
    {
        world.RunFor(TimeSpan.FromSeconds(18));
        foreach (var machine in world.Machines.Values)
            machine.IsHypervisorSilent = false;
        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources is [{ Actual: "started" }], TimeSpan.FromSeconds(60)), world.Oracles.Violation?.ToString() + string.Join('\n', world.Trace.Tail));
        Assert.Equal(other, Runner(world));
    }, isHidden, before: (world, client, home) =>
    {
        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources is [{ Actual: "stopped" }], TimeSpan.FromSeconds(30)));
        world.RunFor(TimeSpan.FromSeconds(5));
        Want(client);
        // Its hypervisor answers the query before the start, but not the start itself.
        for (var left = 5000; left > 0 && world.Oracles.State.Resources[_vm].Actual != ActualState.Starting; left--)
            world.RunFor(TimeSpan.FromMilliseconds(0.5));
        home.IsHypervisorSilent = true;
        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources is [{ Actual: "starting" } start] && start.Node == home.Name, TimeSpan.FromSeconds(60)));
    });

    [SimulatedFact]
    public void A_guest_migrated_outside_the_cluster_needs_operator_confirmation_to_start()
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes] });
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
        client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
        world.RunFor(TimeSpan.FromSeconds(10));
        var home = Runner(world)!;

        home.ExitGuest(home.Guests[_vm], GuestExitReason.MigratedAway, "it was moved by hand");

        Assert.False(world.RunUntil(() => Runner(world) is not null, TimeSpan.FromSeconds(60)));
        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources is [{ Actual: "error" }], TimeSpan.FromSeconds(5)));
        Assert.Equal("migrated-away", Assert.Single(client.Status(_nodes[0])!.Resources[0].Blockers).Kind);
        Want(client);
        Assert.False(world.RunUntil(() => Runner(world) is not null, TimeSpan.FromSeconds(20)));
        client.Submit(_nodes[0], new ClearError(_vm));
        Assert.True(world.RunUntil(() => Runner(world) is not null, TimeSpan.FromSeconds(20)));
    }

    [SimulatedFact]
    public void A_migration_outside_a_disarmed_cluster_is_remembered_across_a_daemon_restart()
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes] });
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
        client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
        world.RunFor(TimeSpan.FromSeconds(10));
        client.Submit(_nodes[0], new SetArmed(false, "an upgrade"));
        world.RunFor(TimeSpan.FromSeconds(5));
        var home = Runner(world)!;

        home.ExitGuest(home.Guests[_vm], GuestExitReason.MigratedAway, "it was moved by hand");
        world.RunFor(TimeSpan.FromSeconds(5));
        home.Daemon!.Stop(restartAfter: TimeSpan.FromSeconds(2));
        world.RunFor(TimeSpan.FromSeconds(30));
        client.Submit(_nodes[0], new SetArmed(true, "it is done"));

        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources is [{ Actual: "error" }], TimeSpan.FromSeconds(60)), string.Join('\n', world.Trace.Tail));
        Assert.Null(Runner(world));
    }

    [SimulatedFact]
    public void A_guest_moved_to_a_host_without_a_daemon_is_awaited_even_after_its_old_node_shuts_down()
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes, new("n4"), new("n5")] });
        var (client, asked, dark) = (new OperatorClient(world), _nodes[2], world.Machine(new NodeName("n5")));
        bool Status(Func<StatusReply, bool> isSo) => world.RunUntil(
            () => client.Status(asked) is { IsStale: false } status && isSo(status), TimeSpan.FromSeconds(90));
        world.PowerOn();
        Assert.True(Status(s => s.Nodes.Count(n => n.Condition == "online") == 5));
        client.Submit(asked, new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
        Assert.True(Status(s => s.Resources is [{ Actual: "started" }]));
        dark.PowerOff("somebody has pressed its button");
        Assert.True(Status(s => s.Nodes[4].Condition == "offline"));
        dark.DaemonHeld = true;
        dark.PowerOn();
        world.RunFor(TimeSpan.FromSeconds(20));

        var home = Runner(world)!;
        var guest = home.Guests[_vm];
        home.ExitGuest(guest, GuestExitReason.MigratedAway, "it was moved by hand");
        dark.Continue(dark.Spawn(guest.Definition, Token.None));
        world.RunFor(TimeSpan.FromSeconds(3));
        client.Submit(asked, new BeginLeave(home.Name, LeaveKind.Shutdown));
        world.RunFor(TimeSpan.FromSeconds(1));
        home.Shutdown(isReboot: false);
        world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Null(world.Oracles.Violation);
        dark.DaemonHeld = false;
        dark.StartDaemon();
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Null(world.Oracles.Violation);
        Assert.Single(world.RunningOn(_vm));
    }

    [SimulatedFact]
    public void A_guest_that_is_moved_by_hand_while_its_node_is_fenced_is_adopted()
    {
        for (var seed = 1; seed <= 5; seed++)
        {
            var world = new SimulatedWorld(new WorldSettings { Seed = seed, Nodes = [.. _nodes] });
            var client = new OperatorClient(world);
            world.PowerOn();
            Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
            client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
            world.RunFor(TimeSpan.FromSeconds(10));
            var (home, other) = (Runner(world)!, world.Machine(_nodes[2]));
            home.Bmc!.Health = ControlHealth.Slow;
            home.DaemonHeld = true;
            home.Daemon!.Kill();
            Assert.True(world.RunUntil(() => world.Oracles.Log.CommittedEntries.Any(e => e.Command is LoseNode), TimeSpan.FromSeconds(60)));
            world.RunFor(TimeSpan.FromSeconds(1));

            var guest = home.Guests[_vm];
            home.ExitGuest(guest, GuestExitReason.MigratedAway, "it was moved by hand");
            other.Continue(other.Spawn(guest.Definition, Token.None));
            home.Bmc.Health = ControlHealth.Healthy;
            world.RunFor(TimeSpan.FromSeconds(30));

            Assert.True(world.Oracles.Violation is null, $"seed {seed}: {world.Oracles.Violation}");
            Assert.Equal(other, Runner(world));
        }
    }

    /// <summary>Begins with a guest that HA has stopped, and that was then started manually on another node.</summary>
    private static void ForEachSeed(Action<SimulatedWorld, OperatorClient, Machine> then, bool isHidden = false, Action<SimulatedWorld, OperatorClient, Machine>? before = null)
    {
        for (var seed = 1; seed <= 10; seed++)
        {
            var world = new SimulatedWorld(new WorldSettings { Seed = seed, Nodes = [.. _nodes], StartsByCommand = isHidden });
            var client = new OperatorClient(world);
            world.PowerOn();
            Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
            client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
            Assert.True(world.RunUntil(() => Runner(world) is not null, TimeSpan.FromSeconds(30)));

            var home = Runner(world)!;
            var definition = home.Guests[_vm].Definition;
            client.Submit(_nodes[0], new SetRequested(_vm, RequestedState.Stopped));
            Assert.True(world.RunUntil(() => Runner(world) is null, TimeSpan.FromSeconds(30)));
            before?.Invoke(world, client, home);
            var other = world.Machine(_nodes.Last(n => n != home.Name));
            var guest = other.Spawn(definition, Token.None);
            guest.IsForgotten = isHidden;
            other.Continue(guest);
            then(world, client, other);

            Assert.True(world.Oracles.Violation is null, $"seed {seed}: {world.Oracles.Violation}");
            foreach (var machine in world.Machines.Values)
                machine.Daemon?.Kill();
        }
    }

    /// <summary>
    /// A guest is frozen with its node. An operator starts it manually on the host that <paramref name="prepare"/>
    /// returns, and then thaws it.
    /// </summary>
    private static void ThawAfterHandStart(Func<SimulatedWorld, Machine, Machine, Machine> prepare)
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes], StartsByCommand = true });
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
        client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
        client.Submit(_nodes[0], new SetShutdownPolicy(ShutdownPolicy.Freeze));
        Assert.True(world.RunUntil(() => client.Status(_nodes[0])?.Resources is [{ Actual: "started" }], TimeSpan.FromSeconds(60)));
        var home = Runner(world)!;
        var (definition, other) = (home.Guests[_vm].Definition, _nodes.Last(n => n != home.Name));
        client.Submit(other, new BeginLeave(home.Name, LeaveKind.Reboot));
        Assert.True(world.RunUntil(() => client.Status(other)?.Resources is [{ Actual: "frozen" }], TimeSpan.FromSeconds(60)));
        var host = prepare(world, home, world.Machine(other));
        var guest = host.Spawn(definition, Token.None);
        guest.IsForgotten = true;
        host.Continue(guest);

        client.Submit(other, new Thaw(_vm));
        world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Null(world.Oracles.Violation);
        Assert.Single(world.RunningOn(_vm));
        Assert.True(world.RunUntil(() => client.Status(other)?.Resources is [{ Actual: not "frozen" }], TimeSpan.FromSeconds(5)));
    }

    private static void Want(OperatorClient client) => client.Submit(_nodes[0], new SetRequested(_vm, RequestedState.Started));

    private static bool RunsBeside(SimulatedWorld world, Machine other) => world.Oracles.Violation is null && _nodes.Any(n => n != other.Name && world.Machine(n).Guests.ContainsKey(_vm));

    private static Machine? Runner(SimulatedWorld world) => _nodes.Select(world.Machine).SingleOrDefault(m => m.Guests.ContainsKey(_vm));
}
