using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Faults for which a healthy node must keep its guests.</summary>
public sealed class HealthyNodeTests
{
    private static readonly long[] _seeds = [.. Enumerable.Range(1, 20)];

    [SimulatedTheory]
    [InlineData(0.5)]
    [InlineData(2)]
    [InlineData(4)]
    public void A_node_whose_daemon_crashes_and_is_started_again_is_not_fenced(double seconds)
    {
        var count = FalseAlarms.Count("", new Disturbance(FaultKind.DaemonCrash, seconds, Loss: 0), _seeds);

        Assert.Equal((0, 0), (count.Lost, count.Fenced));
    }

    [SimulatedFact]
    public void A_node_that_stalls_while_its_power_device_briefly_reads_off_is_not_fenced()
    {
        foreach (var seed in _seeds)
        {
            ImmutableSortedSet<NodeName> nodes = [new("n1"), new("n2"), new("n3")];
            var world = new SimulatedWorld(new WorldSettings { Seed = seed, Nodes = nodes });
            var client = new OperatorClient(world);
            world.PowerOn();
            Assert.True(world.RunUntil(() => client.Status(nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 3, TimeSpan.FromSeconds(60)));
            world.RunFor(TimeSpan.FromSeconds(10) + world.Chance.Span(TimeSpan.Zero, TimeSpan.FromSeconds(1)));
            var isLost = false;
            world.Oracles.OnCommitted = entry => isLost |= entry.Command is LoseNode;

            var faults = new FaultInjector(world);
            faults.Schedule(new Fault(FaultKind.Freeze, 0, 2, ["n3"]));
            faults.Schedule(new Fault(FaultKind.BmcReset, 1 + (world.Chance.NextDouble() / 2), 0.3, ["n3"]));
            world.RunFor(TimeSpan.FromSeconds(15));

            Assert.False(isLost, $"seed {seed}");
            foreach (var machine in world.Machines.Values)
                machine.Daemon?.Kill();
        }
    }

    [SimulatedFact]
    public void A_node_that_stalls_for_two_seconds_is_not_fenced()
    {
        var count = FalseAlarms.Count("", new Disturbance(FaultKind.Freeze, 2, Loss: 0), _seeds);

        Assert.Equal((0, 0), (count.Lost, count.Fenced));
    }
}
