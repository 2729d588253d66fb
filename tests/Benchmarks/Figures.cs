using AkkaHa.Benchmarks.Scale;
using AkkaHa.Benchmarks.Simulating;

namespace AkkaHa.Benchmarks;

/// <summary>All measurements, in the order in which they run.</summary>
internal static class Figures
{
    public static IReadOnlyList<Figure> All { get; } =
    [
        new("scale-recovery-32-5000", "ms", false, () => ScaleFigures.Recovery(nodes: 32, resources: 5_000, isRuled: false)),
        new("scale-recovery-32-5000-ruled", "ms", false, () => ScaleFigures.Recovery(nodes: 32, resources: 5_000, isRuled: true)),
        new("scale-recovery-32-5000-zoned", "ms", false, () => ScaleFigures.Recovery(32, 5_000, true, zones: 8)),
        new("scale-recovery-100-20000", "ms", false, () => ScaleFigures.Recovery(nodes: 100, resources: 20_000, isRuled: false)),
        new("scale-recovery-100-20000-ruled", "ms", false, () => ScaleFigures.Recovery(nodes: 100, resources: 20_000, isRuled: true)),
        new("scale-adopt-32-5000", "ms", false, () => ScaleFigures.Adoption(nodes: 32, resources: 5_000)),
        new("scale-start-32-5000", "ms", false, () => ScaleFigures.Start(nodes: 32, resources: 5_000, isThrottled: false)),
        new("scale-start-32-5000-throttled", "ms", false, () => ScaleFigures.Start(nodes: 32, resources: 5_000, isThrottled: true)),
        new("scale-state-100-20000", "MB", false, () => ScaleFigures.Memory(nodes: 100, resources: 20_000)),
        new("balance-32-5000", "ms", false, () => BalanceFigures.Plan(nodes: 32, resources: 5_000, isRuled: false)),
        new("balance-32-5000-ruled", "ms", false, () => BalanceFigures.Plan(nodes: 32, resources: 5_000, isRuled: true)),
        new("sim-3-20", "simulated s/s", true, () => SimulationSpeed.Measure(nodes: 3, vms: 20, seconds: 600, warmUps: 5, rounds: 9)),
        new("sim-31-500", "simulated s/s", true, () => SimulationSpeed.Measure(nodes: 31, vms: 500, seconds: 600, warmUps: 2, rounds: 3)),
    ];
}
