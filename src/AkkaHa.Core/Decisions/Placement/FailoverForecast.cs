using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Where a guest would restart if its node failed.</summary>
/// <param name="Id">The guest.</param>
/// <param name="Target">The node; null if it cannot fail over.</param>
/// <param name="Problem">Why it cannot; otherwise empty.</param>
internal sealed record FailoverTarget(ResourceId Id, NodeName? Target, string Problem = "")
{
    /// <summary>The expendable guests that would be shut down for it.</summary>
    internal ImmutableList<ResourceId> Displaced { get; init; } = [];

    /// <summary>Whether another node would take it with more free memory.</summary>
    internal bool LacksMemory { get; init; }
}

/// <summary>
/// Places the guests of each node as if that node had failed (N+1). Unlike <see cref="WhatIf"/> it does not replay the
/// failover's log entries, so all nodes together cost one pass over the guests.
/// </summary>
internal static class FailoverForecast
{
    // A reason names every node, so thousands of them would not fit into a message.
    public const int MostExplained = 50;

    /// <summary>The forecast for operators, which also considers quorum and fencing.</summary>
    public static ImmutableList<FailoverTarget> Explained(
        ClusterState state, Observations seen, PlacementSettings settings, ImmutableSortedSet<NodeName> silent,
        IReadOnlyDictionary<NodeName, IEnumerable<IEnumerable<string>>> fenceLevels,
        Func<ResourceRecord, bool>? isFencedByStorage = null)
    {
        var obstacles = state.Nodes.Values.ToDictionary(node => node.Name, Obstacle);
        var fenceGaps = state.Nodes.Values.ToDictionary(
            node => node.Name,
            node => node.Terms.IsArmed ? null : FencingObstacle(node.Name, fenceLevels[node.Name], seen));
        return
        [
            .. from target in Of(state, new PlacementRound(state, seen, settings), MostExplained)
               let guest = state.Resources[target.Id]
               let node = guest.Owner!.Value.Node
               let obstacle = obstacles[node] ?? (isFencedByStorage?.Invoke(guest) == true ? null : fenceGaps[node])
                   ?? FaultOf(target, state, seen)
               select obstacle is null ? target : new FailoverTarget(target.Id, null, obstacle),
        ];

        string? Obstacle(NodeRecord node)
        {
            if (!state.IsArmed)
                return "the cluster is disarmed";
            if (state.Shutdown is not null)
                return BeginShutdown.InProgress;
            if (node.MayBeStopped)
                return node.IsStopped ? $"the daemon on {node.Name} is stopped" : $"{node.Name} is not armed again yet";
            return state.Configuration?.IsMajority(seen.Reached.Except(silent).Remove(node.Name)) == true
                ? null
                : $"the cluster would lose quorum without {node.Name}";
        }
    }

    public static IEnumerable<FailoverTarget> Of(ClusterState state, PlacementRound current, int explained = 0)
    {
        var expendable = RoomFinder.ExpendableIn(state);
        var running = state.Resources.Values.Where(r => r is { IsWanted: true, Owner: not null, Actual: not ActualState.Error });
        foreach (var node in running.GroupBy(guest => guest.Owner!.Value.Node))
        {
            var down = node.Select(guest => guest.Evidence.Assuming([]) with { Owner = null });
            var guests = PlacementPriority.ByImportance(state, down).ToList();
            var tied = guests.Where(guest => !state.Affinity.UnitOf(guest.Id).IsEmpty);
            var round = current.Fork(tied.Aggregate(state, (next, guest) => next.With(guest)), failed: node.Key);
            var finder = new RoomFinder(round, expendable);
            foreach (var guest in guests)
            {
                if ((finder.Free(guest) ?? finder.Displace(guest)) is not { } room)
                {
                    yield return WithoutTarget(round, guest, node.Key, explained-- > 0);
                    continue;
                }

                round.Reserve(guest, room.Slot.Name);
                yield return new(guest.Id, room.Slot.Name) { Displaced = [.. room.Yielding.Select(other => other.Id)] };
            }
        }
    }

    private static string? FaultOf(FailoverTarget guest, ClusterState state, Observations seen)
    {
        if (guest.Target is not { } node)
            return null;
        if (state.Rehearsals.DoesNotBoot(guest.Id))
            return "it did not boot in its last rehearsal";
        if (state.Rehearsals.HasFailed(guest.Id, node))
            return $"it would restart on {node}, where its rehearsal failed";
        var report = seen.Reports[node];
        if (report.DeadUplinks.TryGetValue(guest.Id, out var link))
            return $"it would restart on {node}, where {link} has no uplink";
        return report.IsHypervisorDown ? $"it would restart on {node}, whose hypervisor does not work" : null;
    }

    private static string? FencingObstacle(NodeName node, IEnumerable<IEnumerable<string>> levels, Observations seen)
    {
        // Only the other nodes would use the devices, and a host often cannot reach its own BMC.
        var failed = seen.Reports.Remove(node).Values.SelectMany(report => report.Problems)
            .Where(problem => problem.Kind == ProblemKinds.FenceDeviceFailed && problem.Node == node)
            .Select(problem => problem.Subject).Distinct().ToList();
        return !levels.Any() ? $"{node} has no trusted fence device or watchdog"
            : levels.Any(level => !level.Any(failed.Contains)) ? null
            : $"{node} cannot be fenced: {string.Join(", ", failed)} failed its test";
    }

    private static FailoverTarget WithoutTarget(
        PlacementRound round, ResourceRecord guest, NodeName failed, bool explains)
    {
        var others = explains ? round.Choose(guest).Candidates.FindAll(c => c.Node != failed) : [];
        var reasons = others.Select(c => $"{c.Node}: {c.Refusal}").Prepend("no other node can run it");
        return new(guest.Id, null, string.Join("; ", reasons))
        {
            LacksMemory = others.Exists(c => c.Obstacle == Obstacle.Memory),
        };
    }
}
