using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation.Devices;
using AkkaHa.Simulation.Persistence;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// Three nodes with watchdogs and one guest each. n1 has the only vote, and its state log is restored from an outdated
/// backup.
/// </summary>
public sealed class RestoredOnlyVoterTests(ITestOutputHelper output)
{
    private static readonly NodeName _n1 = new("n1");
    private static readonly NodeName _n2 = new("n2");
    private static readonly NodeName _n3 = new("n3");

    [SimulatedFact]
    public void Time_does_not_prove_a_node_off_that_was_disarmed_after_the_backup()
    {
        var (world, client, backup) = Start();
        client.Submit(_n1, new SetArmed(false, "somebody works on the network"));
        Await(world, () => world.Machines.Values.All(machine => machine.LeaseFreeSince is not null));
        foreach (var (from, to) in new[] { (_n1, _n3), (_n3, _n1), (_n2, _n3), (_n3, _n2) })
            world.Links.Cut(from, to);

        Restore(world, backup);

        world.RunFor(TimeSpan.FromSeconds(150));
        Assert.Null(world.Oracles.Violation);
        Assert.Single(world.Machine(_n3).Guests);
    }

    [SimulatedFact]
    public void Time_does_not_prove_a_node_off_that_got_the_lease_of_a_restart_after_the_backup()
    {
        var (world, client, backup) = Start();
        world.Machine(_n3).Daemon!.Stop(TimeSpan.FromSeconds(55));
        Await(world, () => world.Machine(_n3).Daemon is null);

        Restore(world, backup);

        world.RunFor(TimeSpan.FromSeconds(150));
        AssertAllIsWell(world, client);
    }

    [SimulatedFact]
    public void Time_proves_a_node_off_again_once_it_has_answered_the_restored_voter()
    {
        var (world, client, backup) = Start();
        var before = Guests(world);
        Restore(world, backup);
        world.RunFor(TimeSpan.FromSeconds(30));
        AssertAllIsWell(world, client);
        Assert.Equal(before, Guests(world));

        world.Machine(_n3).CutMains();

        Await(world, () => Guests(world).Count == 3);
    }

    [SimulatedFact]
    public void A_guest_is_not_started_on_a_disk_that_went_to_another_after_the_backup()
    {
        var (world, client, backup) = Start();
        var (giver, taker) = (ResourceId.Vm(102), ResourceId.Vm(103));
        client.Submit(_n1, new SetRequested(giver, RequestedState.Stopped));
        client.Submit(_n1, new SetRequested(taker, RequestedState.Stopped));
        Await(world, () => Guests(world).Count == 1);
        world.RunFor(TimeSpan.FromSeconds(5));
        client.Submit(_n1, new SetResource(OperatorClient.Definition(giver, 512) with { Disks = OperatorClient.Definition(ResourceId.Vm(104), 512).Disks }));
        world.RunFor(TimeSpan.FromSeconds(5));
        client.Submit(_n1, new SetResource(OperatorClient.Definition(taker, 512) with { Disks = OperatorClient.Definition(giver, 512).Disks }));
        world.RunFor(TimeSpan.FromSeconds(5));
        client.Submit(_n1, new SetRequested(taker, RequestedState.Started));
        Await(world, () => Guests(world).Count == 2);
        world.RunFor(TimeSpan.FromSeconds(5));

        Restore(world, backup);

        world.RunFor(TimeSpan.FromSeconds(90));
        Assert.Null(world.Oracles.Violation);
        Assert.Equal([101, 103], Guests(world).Select(guest => guest.Id.Number).Order());

        // According to the restored log, it would arrive with its former disk.
        var home = world.RunningOn(taker).Single();
        client.Submit(_n1, new MoveResource(taker, world.Machines.Values.First(machine => !machine.Guests.ContainsKey(taker)).Name, MoveKind.Migrate, "an operator wants it"));
        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Equal(home, world.RunningOn(taker).Single());
    }

    [SimulatedTheory]
    [InlineData(RequestedState.Started)]
    [InlineData(RequestedState.Ignored)]
    internal void A_guest_that_was_adopted_after_the_backup_keeps_its_disk_and_is_named(RequestedState requested)
    {
        var (world, client, backup) = Start();
        var old = Guests(world).Single(guest => guest.Id.Number == 103).Definition;
        var adopted = OperatorClient.Definition(ResourceId.Vm(200), 512) with { Disks = OperatorClient.Definition(old.Id, 512).Disks };
        client.Submit(_n1, new SetRequested(old.Id, RequestedState.Stopped));
        Await(world, () => Guests(world).Count == 2);
        world.RunFor(TimeSpan.FromSeconds(5));
        client.Submit(_n1, new RemoveResource(old.Id));
        world.RunFor(TimeSpan.FromSeconds(5));
        world.Machine(_n2).Continue(world.Machine(_n2).Spawn(new VmDefinition(adopted.Id, adopted.Uuid, old.Disks), Token.None));
        client.Submit(_n1, new AddResource(adopted, requested));
        world.RunFor(TimeSpan.FromSeconds(15));

        Restore(world, backup);

        world.RunFor(TimeSpan.FromSeconds(90));
        Assert.Equal([101, 102, 200], Guests(world).Select(guest => guest.Id.Number).Order());
        Await(world, () => client.Status(_n1)!.Problems.Any(problem => problem.Contains("n2 runs vm:200, unknown to the state log", StringComparison.Ordinal)));
    }

    [SimulatedFact]
    public void A_node_that_was_being_fenced_in_the_backup_and_has_come_back_is_not_switched_off()
    {
        var (world, client, _) = Start(hasBmcs: true);
        var node = world.Machine(_n3);
        node.Bmc.Health = ControlHealth.Dead;
        node.CutMains();
        Await(world, () => world.Oracles.State.Nodes[_n3].Fence is { Open: true });
        var backup = world.Machine(_n1).Disk.Copy(ReplicaActor.Id);
        node.RestoreMains();
        Await(world, () => world.Oracles.State.Nodes[_n3].IsOnline && Guests(world).Count == 3);
        node.Bmc.Health = ControlHealth.Healthy;
        world.RunFor(TimeSpan.FromSeconds(30));
        var boot = node.Boot;

        Restore(world, backup);

        world.RunFor(TimeSpan.FromSeconds(90));
        AssertAllIsWell(world, client);
        Assert.Equal((true, boot), (node.IsOn, node.Boot));
    }

    [SimulatedFact]
    public void A_drill_that_was_open_in_the_backup_injects_no_fault()
    {
        var (world, client, _) = Start(hasBmcs: true);
        client.Submit(_n1, new BeginDrill(DrillKind.PowerOff, _n3) { IsForced = true });
        Await(world, () => world.Oracles.State.OpenDrill is not null);
        var backup = world.Machine(_n1).Disk.Copy(ReplicaActor.Id);
        client.Submit(_n1, new StopDrill("it is a bad time"));
        Await(world, () => world.Oracles.State.OpenDrill is null);
        world.RunFor(TimeSpan.FromSeconds(30));
        var boot = world.Machine(_n3).Boot;

        Restore(world, backup);

        world.RunFor(TimeSpan.FromSeconds(200));
        AssertAllIsWell(world, client);
        Assert.Equal(boot, world.Machine(_n3).Boot);
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_migration_missing_from_the_backup_is_aborted_and_its_guest_keeps_running(bool isOnItsWayBack)
    {
        var (world, client, backup) = Start();
        var id = world.Machine(_n2).Guests.Keys.Single();
        if (isOnItsWayBack)
        {
            client.Submit(_n1, new MoveResource(id, _n3, MoveKind.Migrate, "an operator wants it"));
            Await(world, () => world.Oracles.State.Resources[id] is { Actual: ActualState.Started, Owner: { } owner } && owner.Node == _n3);
        }

        var (source, target) = (world.Machine(isOnItsWayBack ? _n3 : _n2), world.Machine(isOnItsWayBack ? _n2 : _n3));
        var guest = source.Guests[id];
        client.Submit(_n1, new MoveResource(id, target.Name, MoveKind.Migrate, "an operator wants it"));
        Await(world, () => guest.Stage == MigrationStage.Copying);

        world.Machine(_n1).CrashDaemon(TimeSpan.FromSeconds(1));
        new DiskRestore(world, world.Chance).RollBack(backup, world.Machine(_n1));

        world.RunFor(TimeSpan.FromSeconds(60));
        AssertAllIsWell(world, client);
        Assert.Same(guest, source.Guests[id]);
        Assert.Equal(RunState.Running, guest.State);
    }

    private (SimulatedWorld World, OperatorClient Client, DiskCopy Backup) Start(bool hasBmcs = false)
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 11, Nodes = [_n1, _n2, _n3], HasBmcs = hasBmcs, NodeConfiguration = "watchdog.device = simulated" }, output.WriteLine);
        var client = new OperatorClient(world);
        world.PowerOn();
        Await(world, () => client.Status(_n1) is { IsStale: false } status && status.Nodes.Count(node => node.Condition == "online") == 3);
        foreach (var node in new[] { _n3, _n2 })
        {
            client.Change(_n1, new ChangeVoter(VoterChange.Remove, node));
            Await(world, () => !world.Oracles.Log.Voters.ContainsKey(node));
            world.RunFor(TimeSpan.FromSeconds(20));
        }

        for (var number = 101; number <= 103; number++)
            client.Submit(_n1, new AddResource(OperatorClient.Definition(ResourceId.Vm(number), 512), RequestedState.Started));
        Await(world, () => world.Machines.Values.All(machine => machine.Guests.Count == 1));
        world.RunFor(TimeSpan.FromSeconds(5));
        return (world, client, world.Machine(_n1).Disk.Copy(ReplicaActor.Id));
    }

    private static void Restore(SimulatedWorld world, DiskCopy backup)
    {
        var voter = world.Machine(_n1);
        voter.Daemon!.Stop(TimeSpan.FromSeconds(1));
        Await(world, () => voter.Daemon is null);
        new DiskRestore(world, world.Chance).RollBack(backup, voter);
    }

    private static List<Guest> Guests(SimulatedWorld world) => [.. world.Machines.Values.SelectMany(machine => machine.Guests.Values)];

    private static void AssertAllIsWell(SimulatedWorld world, OperatorClient client)
    {
        Assert.Null(world.Oracles.Violation);
        Assert.Equal(3, Guests(world).Count);
        Assert.All(client.Status(_n1)!.Nodes, node => Assert.Equal("online", node.Condition));
    }

    private static void Await(SimulatedWorld world, Func<bool> condition) =>
        Assert.True(world.RunUntil(condition, TimeSpan.FromSeconds(120)), world.Oracles.Violation?.ToString());
}
