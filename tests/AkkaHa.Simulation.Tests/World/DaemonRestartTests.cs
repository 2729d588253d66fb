using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Three nodes with two guests each, whose daemons are stopped cleanly and restarted by systemd.</summary>
public sealed class DaemonRestartTests(ITestOutputHelper output)
{
    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3")];

    [SimulatedTheory]
    [InlineData(3, 0, 1)]
    [InlineData(3, 0.3, 1)]
    [InlineData(3, 1, 1)]
    [InlineData(3, 2, 1)]
    [InlineData(3, 5, 1)]
    [InlineData(2, 0, 1)]
    [InlineData(2, 0.3, 1)]
    [InlineData(2, 1, 4)]
    [InlineData(3, 0, 20)]
    [InlineData(3, 2, 20)]
    [InlineData(3, 4, 20)]
    [InlineData(3, 8, 8)]
    [Trait("Tier", "Long")]
    public void No_guest_ends_however_many_daemons_are_restarted_at_once(int daemons, double secondsBetween, double secondsAway)
    {
        for (var seed = 1; seed <= 6; seed++)
        {
            var (world, client) = Start(seed);
            var before = _nodes.SelectMany(n => world.Machine(n).Guests.Values).ToList();

            foreach (var node in _nodes.OrderBy(_ => world.Chance.NextBits()).Take(daemons).ToList())
            {
                world.Machine(node).Daemon!.Stop(TimeSpan.FromSeconds(secondsAway));
                world.RunFor(TimeSpan.FromSeconds(secondsBetween));
            }

            world.RunFor(TimeSpan.FromSeconds(90));
            output.WriteLine($"seed {seed}: {before.Count(g => !_nodes.Any(n => world.Machine(n).Guests.ContainsValue(g)))} of 6 guests ended");
            Assert.All(before, guest => Assert.Contains(_nodes, n => world.Machine(n).Guests.ContainsValue(guest)));
            Assert.All(client.Status(_nodes[0])!.Nodes, n => Assert.Equal("online", n.Condition));
            foreach (var machine in world.Machines.Values)
                machine.Daemon?.Kill();
        }
    }

    [SimulatedFact]
    public void No_guest_is_killed_when_the_arbiter_restarts_just_before_another_departure_is_committed()
    {
        for (var milliseconds = 600; milliseconds <= 900; milliseconds += 100)
        {
            var (world, _) = Start(seed: 1, arbiters: _nodes[2]);
            var before = world.Machine(_nodes[0]).Guests.Values.ToList();

            world.Machine(_nodes[1]).Daemon!.Stop(TimeSpan.FromSeconds(8));
            world.RunFor(TimeSpan.FromMilliseconds(milliseconds));
            world.Machine(_nodes[2]).Daemon!.Stop(TimeSpan.FromSeconds(8));
            world.RunFor(TimeSpan.FromSeconds(30));

            Assert.True(before.SequenceEqual(world.Machine(_nodes[0]).Guests.Values), $"{milliseconds} ms between the two: guests of the third node have ended");
            foreach (var machine in world.Machines.Values)
                machine.Daemon?.Kill();
        }
    }

    [SimulatedFact]
    public void A_node_that_loses_its_power_while_its_daemon_is_away_is_not_waited_for()
    {
        for (var seed = 1; seed <= 6; seed++)
        {
            var (world, _) = Start(seed);
            world.Machine(_nodes[2]).Daemon!.Stop(TimeSpan.FromSeconds(30));
            world.RunFor(TimeSpan.FromSeconds(5));
            world.Machine(_nodes[2]).PowerOff("its power is cut");

            Assert.True(world.RunUntil(() => _nodes.Take(2).Sum(n => world.Machine(n).Guests.Count) == 6, TimeSpan.FromSeconds(12)), $"seed {seed}: its guests do not run elsewhere after 12 s");
            foreach (var machine in world.Machines.Values)
                machine.Daemon?.Kill();
        }
    }

    private static (SimulatedWorld World, OperatorClient Client) Start(int seed, params NodeName[] arbiters)
    {
        var world = new SimulatedWorld(new WorldSettings { Seed = seed, Nodes = [.. _nodes], Arbiters = [.. arbiters] });
        var hosts = _nodes.Except(arbiters).ToList();
        var client = new OperatorClient(world);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") >= hosts.Count, TimeSpan.FromSeconds(60)));
        for (var number = 101; number <= 106; number++)
            client.Submit(_nodes[1], new AddResource(OperatorClient.Definition(ResourceId.Vm(number), 512), RequestedState.Started));
        Assert.True(world.RunUntil(() => hosts.All(n => world.Machine(n).Guests.Count == 6 / hosts.Count), TimeSpan.FromSeconds(30)));
        world.RunFor(TimeSpan.FromSeconds(5));
        return (world, client);
    }
}
