using System.Collections.Immutable;

namespace AkkaHa.Simulation.Runs;

/// <summary>
/// Reduces the faults, commands, VMs and duration of a failing plan while it still violates the same rule. What remains
/// shows the cause.
/// </summary>
public static class Shrinker
{
    /// <summary>Returns the smallest failing run found within <paramref name="maxRuns"/> attempts.</summary>
    public static RunResult Shrink(RunResult failed, int maxRuns, Action<RunResult>? onSmaller = null)
    {
        var rule = failed.Violation?.Rule ?? throw new ArgumentException("The run did not fail.", nameof(failed));
        var best = failed;
        var runs = 0;
        bool Try(RunPlan plan)
        {
            if (runs++ >= maxRuns)
                return false;
            var result = Run.Of(plan);
            if (result.Violation?.Rule != rule)
                return false;
            best = result;
            onSmaller?.Invoke(best);
            return true;
        }

        // Nothing after a safety violation can have caused it.
        if (rule != "L1")
        {
            Try(best.Plan with
            {
                SafetySeconds = Math.Min(best.Plan.SafetySeconds, best.Violation!.AtSeconds + 1),
                Faults = [.. best.Plan.Faults.Where(f => f.AtSeconds <= best.Violation.AtSeconds)],
                Operator = [.. best.Plan.Operator.Where(o => o.AtSeconds <= best.Violation.AtSeconds)],
            });
        }

        for (var isSmaller = true; isSmaller && runs < maxRuns;)
        {
            isSmaller = Without(best.Plan.Faults, rest => Try(best.Plan with { Faults = rest }));
            isSmaller |= Without(best.Plan.Operator, rest => Try(best.Plan with { Operator = rest }));
            if (best.Plan.Vms > 1)
                isSmaller |= Try(best.Plan with { Vms = best.Plan.Vms / 2 });
            if (rule == "L1" && best.Plan.Faults.IsEmpty is false)
            {
                var end = best.Plan.Faults.Max(f => f.AtSeconds + f.LastsSeconds) + 1;
                if (end < best.Plan.SafetySeconds * 0.9)
                    isSmaller |= Try(best.Plan with { SafetySeconds = end });
            }
        }

        return best;
    }

    /// <summary>Tries removing halves, then quarters, and so on down to single items.</summary>
    private static bool Without<T>(ImmutableArray<T> items, Func<ImmutableArray<T>, bool> tryWith)
    {
        var found = false;
        for (var size = Math.Max(1, items.Length / 2); items.Length > 0; size /= 2)
        {
            for (var from = 0; from < items.Length;)
            {
                var rest = items.RemoveRange(from, Math.Min(size, items.Length - from));
                if (tryWith(rest))
                {
                    items = rest;
                    found = true;
                }
                else
                {
                    from += size;
                }
            }

            if (size <= 1)
                break;
        }

        return found;
    }
}
