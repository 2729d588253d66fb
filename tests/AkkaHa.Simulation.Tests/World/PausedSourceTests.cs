using AkkaHa.Core.Decisions;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Processes;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>A migration by hand has lost its client, and libvirt keeps the source paused. The destination may be a host that is no node.</summary>
public sealed class PausedSourceTests
{
    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3")];
    private static readonly ResourceId _vm = ResourceId.Vm(101);

    [SimulatedTheory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void When_its_node_dies_the_guest_is_started_only_on_an_operators_word(bool isHypervisorSilent, bool isDisarmed)
    {
        var (world, client, home, other) = LeavePaused(isDisarmed);
        home.IsHypervisorSilent = isHypervisorSilent;
        world.RunFor(TimeSpan.FromSeconds(15));

        home.PowerOff("somebody has pressed its button");
        client.Submit(other, new SetArmed(true, ""));

        Assert.False(world.RunUntil(() => Runs(world), TimeSpan.FromSeconds(60)));
        Assert.True(MovedGuests.IsReason(world.Oracles.State.Resources[_vm].Reason!));
        client.Submit(other, new ClearError(_vm));
        Assert.True(world.RunUntil(() => Runs(world), TimeSpan.FromSeconds(20)));
    }

    [SimulatedTheory]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(12)]
    [InlineData(40)]
    public void However_long_its_daemon_is_away_the_guest_is_not_started_anew(int seconds)
    {
        var (world, _, home, _) = LeavePaused(isDisarmed: false, hasBmcs: false);

        home.CrashDaemon(TimeSpan.FromSeconds(seconds));

        Assert.False(world.RunUntil(() => world.Machines.Values.Any(machine => machine.Guests.GetValueOrDefault(_vm) is { IsLeftPaused: false }), TimeSpan.FromSeconds(90)));
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void Neither_a_migration_that_is_refused_nor_a_new_daemon_whose_hypervisor_is_silent_says_that_it_runs_again(bool isRestarted)
    {
        var (world, client, home, other) = LeavePaused(isDisarmed: false);

        home.IsHypervisorSilent = isRestarted;
        if (isRestarted)
            home.CrashDaemon(TimeSpan.FromSeconds(1));
        else
            client.Submit(other, new MoveResource(_vm, other, MoveKind.Migrate, "an operator wants it"));

        Assert.False(world.RunUntil(() => !world.Oracles.State.Resources[_vm].IsMovedByHand, TimeSpan.FromSeconds(30)));
    }

    [SimulatedFact]
    public void Once_it_is_resumed_it_fails_over_as_any_other()
    {
        var (world, _, home, _) = LeavePaused(isDisarmed: false);
        home.Continue(home.Guests[_vm]);
        world.RunFor(TimeSpan.FromSeconds(15));

        home.PowerOff("somebody has pressed its button");

        Assert.True(world.RunUntil(() => Runs(world), TimeSpan.FromSeconds(30)));
    }

    [SimulatedFact]
    public void A_node_that_has_reported_the_guest_beside_its_source_is_waited_for_however_long_ago_it_was_lost()
    {
        var (world, _, home, other) = Start(hasBmcs: false);
        var (source, target) = (home.Guests[_vm], world.Machine(other));
        source.State = RunState.Paused;
        target.Continue(target.Spawn(source.Definition, Token.None));
        world.RunFor(TimeSpan.FromSeconds(15));
        target.Daemon!.Freeze();
        foreach (var node in _nodes.Where(node => node != other))
        {
            world.Links.Cut(node, other);
            world.Links.Cut(other, node);
        }

        world.RunFor(TimeSpan.FromSeconds(60));

        home.EndGuest(source, GuestExitReason.Crashed, "somebody has quit it");

        world.RunFor(TimeSpan.FromSeconds(30));
        Assert.Null(world.Oracles.Violation);
        Assert.Equal(ActualState.Fence, world.Oracles.State.Resources[_vm].Actual);
    }

    private static (SimulatedWorld World, OperatorClient Client, Machine Home, NodeName Other) LeavePaused(bool isDisarmed, bool hasBmcs = true)
    {
        var (world, client, home, other) = Start(hasBmcs);
        if (isDisarmed)
            client.Submit(_nodes[0], new SetArmed(false, "somebody moves guests"));
        (home.Guests[_vm].State, home.Guests[_vm].IsLeftPaused) = (RunState.Paused, true);
        world.RunFor(TimeSpan.FromSeconds(15));
        return (world, client, home, other);
    }

    private static (SimulatedWorld World, OperatorClient Client, Machine Home, NodeName Other) Start(bool hasBmcs)
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _nodes], HasBmcs = hasBmcs });
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
        client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(_vm, 512), RequestedState.Started));
        world.RunFor(TimeSpan.FromSeconds(10));
        var home = world.Machines.Values.Single(machine => machine.Guests.ContainsKey(_vm));
        return (world, client, home, _nodes.First(node => node != home.Name));
    }

    private static bool Runs(SimulatedWorld world) => world.Machines.Values.Any(machine => machine.Guests.ContainsKey(_vm));
}
