using AkkaHa.Simulation.Faults;

namespace AkkaHa.Simulation.Runs;

/// <summary>Reboots the only switch, or unplugs single hosts from it, in a share of the plans with watchdogs.</summary>
internal static class SwitchOutages
{
    private const double Share = 0.4;
    private const double ShareWithUnholdableGuests = 0.25;
    private const double LongestSeconds = 90;
    private const double LatestPortSeconds = 45;

    // Only the network can show what these do.
    private static readonly string[] StepsThatNeedTheNetwork =
        ["start-without-daemon", "start-after-shutdown", "move-without-daemon"];

    public static RunPlan AddTo(RunPlan plan)
    {
        var chance = new Chance(plan.Seed, "switch outages");
        if (!plan.HasWatchdogs || !chance.Is(Share))
            return plan;
        var nodes = Enumerable.Range(1, plan.Nodes + (plan.HasArbiter ? 1 : 0)).Select(Swarm.Node).ToList();
        var outages = Enumerable.Range(0, chance.Between(1, 3)).SelectMany(
            _ => Outage(chance, plan, chance.Is(0.6) ? nodes : [chance.Of(nodes)]));
        return WithOutages(plan, outages) with { HasUnholdableGuests = chance.Is(ShareWithUnholdableGuests) };
    }

    /// <summary>Adds faults that cut the network, and removes what cannot be survived without it.</summary>
    public static RunPlan WithOutages(RunPlan plan, IEnumerable<Fault> outages) => plan with
    {
        Faults = [.. plan.Faults.Where(fault => fault.Kind != FaultKind.BmcOfStranger), .. outages],
        Operator = [.. plan.Operator.Where(step => !StepsThatNeedTheNetwork.Contains(step.Verb))],
    };

    private static List<Fault> Outage(Chance chance, RunPlan plan, List<string> nodes)
    {
        var at = Math.Round(15 + (plan.SafetySeconds * 0.6 * chance.NextDouble()), 3);
        var (lasts, spread) = (LongestSeconds * chance.NextDouble(), chance.Of([1, LatestPortSeconds]));
        return nodes.ConvertAll(
            node => new Fault(FaultKind.CableOut, at, Math.Round(lasts + (spread * chance.NextDouble()), 3), [node]));
    }
}
