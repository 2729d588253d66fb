using AkkaHa.Core.Model;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>Two nodes hear each other, and one of them does not hear the arbiter.</summary>
public sealed class ArbiterLinkTests
{
    private static readonly NodeName[] _hosts = [new("n1"), new("n2")];

    [SimulatedTheory]
    [InlineData("arbiter", "n1")]
    [InlineData("arbiter", "n2")]
    [InlineData("witness", "n2")]
    public void Both_nodes_stay_members_whatever_the_arbiter_is_called(string name, string cutOff)
    {
        var (arbiter, lines) = (new NodeName(name), new List<string>());
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. _hosts, arbiter], Arbiters = [arbiter] }, lines.Add);
        var client = new OperatorClient(world);
        bool AreBothOnline() => client.Status(_hosts[0]) is { IsStale: false } s && _hosts.All(host => s.Nodes.Any(n => n.Name == host && n.Condition == "online"));
        world.PowerOn();
        Assert.True(world.RunUntil(AreBothOnline, TimeSpan.FromSeconds(60)));
        world.RunFor(TimeSpan.FromSeconds(15));

        new FaultInjector(world).Schedule(new Fault(FaultKind.LinkCut, 1, 100, [name, cutOff]));

        world.RunFor(TimeSpan.FromSeconds(40));

        var downed = lines.FindAll(line => line.EndsWith("actor system ended", StringComparison.Ordinal));
        Assert.NotEmpty(downed);
        Assert.All(downed, line => Assert.Contains(name, line, StringComparison.Ordinal));
        Assert.True(AreBothOnline());
    }
}
