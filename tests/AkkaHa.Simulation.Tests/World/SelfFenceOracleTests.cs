using System.Runtime.CompilerServices;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// S2: a node without a majority kills or holds its guests in time. The oracle must notice if it does not, even when no
/// majority elsewhere could find the node alive.
/// </summary>
public sealed class SelfFenceOracleTests(ITestOutputHelper output)
{
    private static readonly NodeName _n1 = new("n1");
    private static readonly NodeName _n2 = new("n2");
    private static readonly NodeName _n3 = new("n3");

    [SimulatedFact]
    public void The_oracle_finds_an_isolated_node_that_holds_its_lease_too_long()
    {
        var (world, alone) = WithLonelyNode();
        var guard = alone.Daemon!.Guard;
        _ = FeederOf(guard).AllowAsync(TimeSpan.FromHours(2));
        _ = guard.HoldAsync(alone.BootTime + TimeSpan.FromHours(1));

        using (ViolationWatch.Expect())
            world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Equal("S2", world.Oracles.Violation?.Rule);
        Assert.Contains($"{alone.Name} runs vm:101", world.Oracles.Violation!.Text, StringComparison.Ordinal);
    }

    [SimulatedTheory]
    [InlineData("off", 0)]
    [InlineData("15m", 1)]
    public void The_oracle_accepts_an_isolated_node_that_kills_or_holds_its_guests(string hold, int guests)
    {
        var (world, alone) = WithLonelyNode(hold);

        world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Null(world.Oracles.Violation);
        Assert.Equal(guests, alone.Guests.Count);
        Assert.All(alone.Guests.Values, guest => Assert.True(guest.IsHeld));
    }

    /// <summary>All nodes are then isolated, and none can power another off.</summary>
    private (SimulatedWorld World, Machine Alone) WithLonelyNode(string hold = "15m")
    {
        var settings = $"watchdog.device = simulated, lease.hold = {hold}";
        var world = new SimulatedWorld(
            new WorldSettings { Seed = 5, Nodes = [_n1, _n2, _n3], HasBmcs = false, NodeConfiguration = settings }, output.WriteLine);
        world.PowerOn();
        var client = new OperatorClient(world);
        Assert.True(world.RunUntil(() => client.Status(_n1) is { IsStale: false }, TimeSpan.FromSeconds(60)));
        client.Submit(_n1, new AddResource(OperatorClient.Definition(ResourceId.Vm(101), 512), RequestedState.Started));
        Assert.True(world.RunUntil(() => world.RunningOn(ResourceId.Vm(101)).Count == 1, TimeSpan.FromSeconds(30)));
        var alone = world.Machine(world.RunningOn(ResourceId.Vm(101))[0]);
        foreach (var from in world.Machines.Keys)
        {
            foreach (var to in world.Machines.Keys.Where(n => n != from))
                world.Links.Cut(from, to);
        }

        return (world, alone);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_feeder")]
    private static extern ref readonly IDeadlineFeeder FeederOf(LeaseGuard guard);
}
