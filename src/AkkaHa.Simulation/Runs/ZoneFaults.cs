using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Simulation.Faults;
using AkkaHa.Simulation.Oracles;

namespace AkkaHa.Simulation.Runs;

/// <summary>Gives some plans zones, which fail, lose the links between them, and are drilled.</summary>
internal static class ZoneFaults
{
    public const double UsualShare = 0.2;

    private const double LongestSeconds = 100;

    public static AffinityRule Rule { get; } = new(
        new("zones"), AffinityKind.Apart, Strict: true,
        [ResourceId.Vm(Run.FirstVm + 1), ResourceId.Vm(Run.FirstVm + 2)])
    {
        ByZone = true,
    };

    public static RunPlan AddTo(RunPlan plan, double share)
    {
        var chance = new Chance(plan.Seed, "zones");
        var count = plan.Nodes + (plan.HasArbiter ? 1 : 0);
        if (count < 3 || !chance.Is(share))
            return plan;
        // Two rooms, and the last vote in a third place or in one of them.
        var last = chance.Is(0.75) ? "c" : "a";
        ImmutableArray<string> labels =
            [.. Enumerable.Range(0, count).Select(n => n == count - 1 ? last : n < count / 2 ? "a" : "b")];
        ImmutableArray<string> Nodes(string zone) =>
            [.. labels.Index().Where(node => node.Item == zone).Select(node => Swarm.Node(node.Index + 1))];
        var faults = Enumerable.Range(0, chance.Between(1, 3)).SelectMany(_ =>
        {
            var (one, other) = chance.Is(0.5) ? (Nodes("a"), Nodes("b")) : (Nodes("b"), Nodes("a"));
            return Outage(chance, At(chance, plan), one, other);
        }).ToList();
        var drill = new OperatorStep(
            At(chance, plan), Swarm.Node(1), chance.Of(["drill", "drill-all"]), chance.Of(["power-off", "partition"]),
            chance.Of(["a", "b"]));
        var zoned = SwitchOutages.WithOutages(plan, faults);
        var hasRoomInBoth = plan is { Vms: > 1, RestrictedVms: 0 } && plan.VmsPerMachine >= plan.Vms
            && !plan.Operator.Any(ConfigChanges.IsStep);
        var steady = VerdictOracle.Steady.TotalSeconds + 5;
        var loss = new Fault(
            FaultKind.ZoneLoss, plan.LastFaults is [.., var failure] ? failure.AtSeconds : steady, LastFailure.ForGood,
            Nodes(chance.Of(["a", "b"])));
        return zoned with
        {
            Zones = labels,
            KeepsZonesApart = hasRoomInBoth && chance.Is(0.5),
            Operator = chance.Is(0.3) ? zoned.Operator.Add(drill) : zoned.Operator,
            LastFaults = chance.Is(0.4) ? [.. plan.LastFaults.SkipLast(1), loss] : plan.LastFaults,
        };
    }

    private static double At(Chance chance, RunPlan plan) =>
        Math.Round(15 + (plan.SafetySeconds * 0.6 * chance.NextDouble()), 3);

    /// <summary>The loss of a zone, or of its link to the other one, which may have the storage.</summary>
    private static List<Fault> Outage(
        Chance chance, double at, ImmutableArray<string> zone, ImmutableArray<string> other)
    {
        var lasts = Math.Round(LongestSeconds * chance.NextDouble(), 3);
        Fault Of(FaultKind kind, params ImmutableArray<string> nodes) => new(kind, at, lasts, nodes);
        if (chance.Is(0.4))
            return [Of(FaultKind.ZoneLoss, zone)];
        var cutOff = chance.Of([[], zone, other]);
        return
        [
            .. chance.Is(0.5)
                ? [Of(FaultKind.Partition, zone)]
                : from near in zone from far in other select Of(FaultKind.LinkCut, near, far),
            .. cutOff.Select(node => Of(FaultKind.StorageHangs, node)),
            .. (chance.Is(0.5) ? zone.Concat(other) : []).Select(node => Of(FaultKind.FencePathCut, node)),
        ];
    }
}
