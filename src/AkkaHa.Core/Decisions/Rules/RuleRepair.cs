using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Rules;

/// <summary>
/// Moves guests that violate a strict rule or run outside their restricted group. That happens when a rule is added
/// later, or a member of a unit could not run with the others. If no move fixes it, the guest stays and the status
/// reports it.
/// </summary>
internal static class RuleRepair
{
    public static IEnumerable<MoveResource> Decide(ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (state.Affinity.Count == 0 && !state.Groups.Values.Any(g => g.Restricted))
            yield break;
        PlacementRound? round = null;
        MoveLimit? limit = null;
        foreach (var unit in state.Affinity.Units)
        {
            var running = unit.Select(id => state.Resources.GetValueOrDefault(id)).OfType<ResourceRecord>()
                .Where(r => r.Owner is not null).ToList();
            // A move or start in progress may fix it.
            if (running.Count == 0 || !running.All(r => IsSettled(r, seen)) || !IsBroken(state, running))
                continue;
            round ??= PlacementRound.ForMoves(state, seen, settings);
            limit ??= new MoveLimit(state, settings);
            // Placement checks the rules of only this member against the node that the unit is on.
            var misplaced = running.Find(member => Breaks(state, member) is not null) ?? running[0];
            if (round.BestForUnit(misplaced) is not { } target || !limit.TryTake(target, running))
                continue;
            foreach (var member in running.Where(r => r.Owner!.Value.Node != target))
            {
                round.Reserve(member, target);
                yield return Move(
                    member,
                    target,
                    Breaks(state, member) ?? "it is kept together with "
                    + string.Join(", ", running.Where(r => r.Id != member.Id).Take(3).Select(r => r.Id)));
            }
        }

        // If the guest that should give way has nowhere to go, the second pass moves the other one.
        HashSet<ResourceId> stuck = [], moved = [];
        for (var pass = 0; pass == 0 || (pass == 1 && stuck.Count > 0); pass++)
        {
            foreach (var (id, resource) in state.Resources)
            {
                if (!IsSettled(resource, seen) || !state.Affinity.UnitOf(id).IsEmpty || moved.Contains(id)
                    || Breaks(state, resource, stuck) is not { } why)
                    continue;
                round ??= PlacementRound.ForMoves(state, seen, settings);
                limit ??= new MoveLimit(state, settings);
                var slot = round.Best(MoveChecks.Placeable(resource), out _);
                if (slot is null || slot.Name == resource.Owner!.Value.Node)
                {
                    stuck.Add(id);
                }
                else if (limit.TryTake(slot.Name, resource))
                {
                    round.Reserve(resource, slot.Name);
                    moved.Add(id);
                    yield return Move(resource, slot.Name, why);
                }
            }
        }
    }

    private static MoveResource Move(ResourceRecord resource, NodeName target, string why) =>
        new(resource.Id, target, MoveKind.Migrate, why);

    private static bool IsSettled(ResourceRecord resource, Observations seen) =>
        resource is { Actual: ActualState.Started, IsWanted: true, Owner: not null, MayRun.Count: 1 }
        && !seen.DelaysMoveOf(resource.Id);

    private static bool IsBroken(ClusterState state, List<ResourceRecord> running)
    {
        var node = running[0].Owner!.Value.Node;
        return running.Any(r => r.Owner!.Value.Node != node || Breaks(state, r) is not null);
    }

    private static string? Breaks(ClusterState state, ResourceRecord resource, HashSet<ResourceId>? stuck = null)
    {
        if (IsOutside(state, resource))
            return $"it {state.GroupOf(resource.Definition)!.Restriction}";
        var node = resource.Owner!.Value.Node;
        foreach (var rule in state.Affinity.Of(resource.Id))
        {
            if (rule is not { Kind: AffinityKind.Apart, Strict: true })
                continue;
            foreach (var id in rule.Resources)
            {
                if (id != resource.Id && state.Resources.TryGetValue(id, out var other)
                    && (rule.ByZone ? state.Zones.Around(node).Any(other.Occupies) : other.Occupies(node))
                    && (!other.IsWanted || stuck?.Contains(id) == true || Stays(state, other, resource, node)))
                    return $"{rule.Name} keeps it apart from {id}";
            }
        }

        return null;
    }

    /// <summary>Of two guests that must be apart, the one that prefers the node stays, or else the lower ID.</summary>
    private static bool Stays(ClusterState state, ResourceRecord one, ResourceRecord other, NodeName node) =>
        (Prefers(state, one, Place(state, one, node)), Prefers(state, other, node)) switch
        {
            (true, false) => true,
            (false, true) => false,
            _ => one.Id.CompareTo(other.Id) < 0,
        };

    // Under a rule for zones, the two may be on different nodes.
    private static NodeName Place(ClusterState state, ResourceRecord resource, NodeName near) =>
        resource.Occupies(near) ? near : state.Zones.Around(near).First(resource.Occupies);

    private static bool Prefers(ClusterState state, ResourceRecord resource, NodeName node) =>
        state.GroupOf(resource.Definition) is { } group
        && group.Favors(node) && (group.Avoids || group.Nodes[node] == group.Nodes.Values.Min());

    private static bool IsOutside(ClusterState state, ResourceRecord resource) =>
        resource.Definition.Group is not null && state.GroupOf(resource.Definition) is { } group
        && group.Forbids(resource.Owner!.Value.Node);
}
