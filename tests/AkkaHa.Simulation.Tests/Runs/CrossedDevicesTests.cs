using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Workers;
using AkkaHa.Simulation.World;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Runs;

/// <summary>
/// The power devices of n1 and n2 are swapped and cannot identify their machines, and both nodes are in trouble. An off
/// reading belongs to the other node.
/// </summary>
[Trait("Tier", "Long")]
public sealed class CrossedDevicesTests(ITestOutputHelper output)
{
    private static readonly Fault _crossed = new(FaultKind.BmcsCrossed, 5, 130, ["n1", "n2"]);

    [SimulatedTheory]
    [InlineData("both are cut off", FaultKind.Partition, FaultKind.Partition, 0)]
    [InlineData("both hang", FaultKind.Freeze, FaultKind.Freeze, 0)]
    [InlineData("one hangs, and the other one has no power", FaultKind.Freeze, FaultKind.PowerCut, 0)]
    [InlineData("one hangs after the other one has had no power for long", FaultKind.Freeze, FaultKind.PowerCut, 45)]
    [InlineData("one is cut off long after the other one", FaultKind.Partition, FaultKind.Partition, 45)]
    public void No_node_is_taken_for_dead_by_the_power_of_another(string what, FaultKind ofN1, FaultKind ofN2, double between)
    {
        for (var seed = 1; seed <= 6; seed++)
        {
            var at = 22 + (seed * 0.37);
            var result = Run.Of(new RunPlan
            {
                Seed = seed,
                Nodes = 5,
                Vms = 6,
                SafetySeconds = 130,
                RepairSeconds = 15,
                // In half of the seeds, the device that would power n1 off does not work.
                Faults = [_crossed, new(ofN2, at, 100, ["n2"]), new(ofN1, at + between, 40, ["n1"]), .. seed % 2 == 0 ? [new Fault(FaultKind.BmcDead, at + between - 2, 60, ["n2"])] : Array.Empty<Fault>()],
            });
            output.WriteLine($"{what}, seed {seed}: {result.Violation?.ToString() ?? "clean"}, {result.Proofs} proofs, settled after {result.SettledAfterSeconds}, outages {string.Join(" ", result.OutageSeconds.Select(s => $"{s:0.0}"))}");
            Assert.True(result.Violation is null, string.Join('\n', result.Tail));
        }
    }

    [SimulatedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silent_device_does_not_show_that_a_host_whose_daemon_is_stopped_has_no_power(bool isThatHostCutOff)
    {
        for (var seed = 1; seed <= 3; seed++)
        {
            var at = 22 + (seed * 0.37);
            var result = Run.Of(new RunPlan
            {
                Seed = seed,
                Nodes = 5,
                Vms = 1,
                SafetySeconds = 170,
                Faults =
                [
                    _crossed with { LastsSeconds = 160 }, new(FaultKind.BmcDead, at - 2, 140, ["n2"]), new(FaultKind.DaemonRestart, at, 140, ["n2"]),
                    .. isThatHostCutOff ? [new Fault(FaultKind.Partition, at + 10, 125, ["n2"])] : Array.Empty<Fault>(),
                    new(FaultKind.Freeze, at + 90, 45, ["n1"]), new(FaultKind.Partition, at + 90, 45, ["n1"]),
                ],
            });
            Assert.True(result.Violation is null, $"seed {seed}: {result.Violation}");
        }
    }

    [SimulatedFact]
    public void A_new_CRM_waits_for_an_arbiter_that_the_one_before_has_switched_off_in_place_of_the_node()
    {
        NodeName[] hosts = [new("n1"), new("n2"), new("n3"), new("n4")];
        var (lost, arbiter) = (hosts[3], new NodeName("n5"));
        var world = new SimulatedWorld(new WorldSettings { Seed = 1, Nodes = [.. hosts, arbiter], Arbiters = [arbiter], Fenceable = [.. hosts] });
        var (client, faults) = (new OperatorClient(world), new FaultInjector(world));
        world.PowerOn();
        Assert.True(world.RunUntil(() => client.Status(hosts[0]) is { IsStale: false } s && s.Nodes.Count(n => n.Condition == "online") >= 4, TimeSpan.FromSeconds(60)));
        for (var number = 101; number <= 104; number++)
            client.Submit(hosts[0], new AddResource(OperatorClient.Definition(ResourceId.Vm(number), 512), RequestedState.Started));
        Assert.True(world.RunUntil(() => world.Machine(lost).Guests.Count == 1, TimeSpan.FromSeconds(30)));
        world.Machine(lost).BmcWiredTo = world.Machine(arbiter);
        faults.Schedule(new Fault(FaultKind.Freeze, 5, 200, [lost.Value]));
        faults.Schedule(new Fault(FaultKind.Partition, 5, 200, [lost.Value]));
        Assert.True(world.RunUntil(() => !world.Machine(arbiter).IsOn, TimeSpan.FromSeconds(60)));
        world.RunFor(TimeSpan.FromSeconds(10));

        world.Machine(hosts[0]).Daemon!.Stop(TimeSpan.FromSeconds(1));
        world.RunFor(TimeSpan.FromSeconds(60));

        Assert.Null(world.Oracles.Violation);
    }

    [SimulatedFact]
    public void Devices_that_are_exchanged_with_those_of_an_offline_node_after_their_last_test_prove_nothing()
    {
        for (var seed = 1; seed <= 6; seed++)
        {
            var at = 22 + (seed * 0.37);
            var result = Run.Of(new RunPlan
            {
                Seed = seed,
                Nodes = 5,
                Vms = 8,
                SafetySeconds = 150,
                Faults = [new(FaultKind.PowerCut, at, 125, ["n2"]), new(FaultKind.BmcsCrossed, at + 75, 50, ["n1", "n2"]), new(FaultKind.Freeze, at + 80, 25, ["n1"])],
            });
            output.WriteLine($"seed {seed}: {result.Violation?.ToString() ?? "clean"}, {result.Proofs} proofs");
            Assert.True(result.Violation is null, string.Join('\n', result.Tail));
        }
    }
}
