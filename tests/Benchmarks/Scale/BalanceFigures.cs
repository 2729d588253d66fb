using System.Collections.Immutable;
using System.Diagnostics;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Model;

namespace AkkaHa.Benchmarks.Scale;

/// <summary>Milliseconds for a rebalance plan, where the guests of every fourth node are twice as busy.</summary>
internal static class BalanceFigures
{
    public static Task<IReadOnlyList<double>> Plan(int nodes, int resources, bool isRuled)
    {
        var world = ScaleWorld.Running(nodes, resources, isRuled);
        var state = world.State.Nodes.Values.Aggregate(world.State, (s, node) => s.With(node with { MigratesLive = true }));
        var (random, loads) = (new Random(1), LoadHistory.Empty);
        foreach (var (index, node) in state.Resources.Values.GroupBy(guest => guest.Owner!.Value.Node).Index())
        {
            var guests = node.ToImmutableSortedDictionary(
                guest => guest.Id, _ => new Usage(random.NextDouble() * (index % 4 == 0 ? 1.2 : 0.6), random.Next(512, 2048)));
            var used = new Usage(guests.Values.Sum(g => g.Cpus), guests.Values.Sum(g => g.MemoryMib));
            loads = loads.With(new NodeLoad(node.Key, new Usage(128, 524_288), used, guests), state, world.Seen.Now);
        }

        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < TimeSpan.FromSeconds(3);)
            Measure();
        return Task.FromResult<IReadOnlyList<double>>([.. Enumerable.Range(0, 9).Select(_ => Measure())]);

        double Measure()
        {
            var start = Stopwatch.GetTimestamp();
            var plan = Balancer.Plan(state, world.Seen, PlacementSettings.Default, loads);
            return plan is { IsBalanced: true, Moves.Count: > 100 }
                ? Stopwatch.GetElapsedTime(start).TotalMilliseconds
                : throw new InvalidOperationException($"{plan.Moves.Count} moves, balanced: {plan.IsBalanced}.");
        }
    }
}
