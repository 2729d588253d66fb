using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Runs;
using AkkaHa.Simulation.Tests.Processes;
using Xunit.Abstractions;

namespace AkkaHa.Simulation.Tests.Runs;

/// <summary>
/// Somebody has exchanged the power devices of n1 and n2, which do not tell whose power they switch, and both nodes are in trouble. What reads off is the other one.
/// </summary>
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
                // Of half of the seeds the device that would switch n1 off does not work.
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
