using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;

namespace AkkaHa.Simulation.Tests.World;

/// <summary>
/// Outlets are the first fence devices, and every machine keeps running briefly after they read off. The daemon of n5
/// hangs, and its host is partitioned.
/// </summary>
public sealed class RunDownTests
{
    private static readonly NodeName[] _nodes = [new("n1"), new("n2"), new("n3"), new("n4"), new("n5")];

    [SimulatedTheory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_guest_starts_elsewhere_only_when_its_machine_has_run_down(int exchangedCords) => AssertRecovers(exchangedCords, hasBmcs: false);

    [SimulatedFact]
    public void Outlets_prove_nothing_if_the_BMC_shows_that_the_machine_runs_on_its_other_supply() =>
        AssertRecovers(exchangedCords: 1, hasBmcs: true);

    private static void AssertRecovers(int exchangedCords, bool hasBmcs)
    {
        var world = new SimulatedWorld(OneGuestCluster.LeavingFencedOff(
            new() { Seed = 1, Nodes = [.. _nodes], HasBmcs = hasBmcs, HasPdus = true, ArePdusFirst = true }));
        var (client, faults) = (new OperatorClient(world), new FaultInjector(world));
        var (other, lost) = (world.Machine(_nodes[3]), world.Machine(_nodes[4]));
        other.RunDown = lost.RunDown = TimeSpan.FromSeconds(2.9);
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(_nodes[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") == 5, TimeSpan.FromSeconds(60)));
        for (var number = 101; number <= 105; number++)
            client.Submit(_nodes[0], new AddResource(OperatorClient.Definition(ResourceId.Vm(number), 512), RequestedState.Started));
        Assert.True(world.RunUntil(() => world.Machines.Values.All(m => m.Guests.Count == 1), TimeSpan.FromSeconds(30)));
        var guest = lost.Guests.Keys.Single();
        for (var pdu = 0; pdu < exchangedCords; pdu++)
            (other.OutletsFeed[pdu], lost.OutletsFeed[pdu]) = (lost, other);

        faults.Schedule(new Fault(FaultKind.Freeze, 5, 200, [lost.Name.Value]));
        faults.Schedule(new Fault(FaultKind.Partition, 5, 200, [lost.Name.Value]));

        var isRecovered = world.RunUntil(
            () => world.Machines.Values.Any(m => m != lost && m.Guests.ContainsKey(guest)), TimeSpan.FromSeconds(100));

        Assert.Null(world.Oracles.Violation);
        Assert.True(isRecovered, string.Join('\n', world.Trace.Tail));
        Assert.False(lost.IsOn);
    }
}
