using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>Stops one daemon, several or all, in turn or at once, in a share of the plans.</summary>
internal static class OrderlyStops
{
    private const double Share = 0.3;
    private const double LongestSeconds = 150;
    private const double ShareWithPowerCut = 0.3;

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "orderly stops");
        if (!chance.Is(Share))
            return plan;
        var nodes = Enumerable.Range(1, plan.Nodes + (plan.HasArbiter ? 1 : 0)).Select(Swarm.Node).ToList();
        var stops = Enumerable.Range(0, chance.Between(1, 3)).SelectMany(_ => Stops(chance, plan, nodes));
        return plan with { Faults = [.. plan.Faults, .. stops] };
    }

    private static IEnumerable<Fault> Stops(Chance chance, RunPlan plan, List<string> nodes)
    {
        var count = chance.Of([1, nodes.Count, chance.Between(1, nodes.Count)]);
        var (first, spread) = (15 + (plan.SafetySeconds * 0.6 * chance.NextDouble()), chance.Of([0, 1, 20]));
        foreach (var node in nodes.OrderBy(_ => chance.NextBits()).Take(count).ToList())
        {
            var (at, lasts) = (first + (spread * chance.NextDouble()), LongestSeconds * chance.NextDouble());
            yield return new(FaultKind.DaemonStop, Math.Round(at, 3), Math.Round(lasts, 3), [node]);
            if (count == 1 && chance.Is(ShareWithPowerCut))
                yield return new(FaultKind.PowerCut, Math.Round(at + (lasts * chance.NextDouble()), 3), 60, [node]);
        }
    }
}
