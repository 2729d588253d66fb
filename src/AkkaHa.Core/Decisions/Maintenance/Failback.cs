using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>
/// Moves resources back to a node that their group prefers, but only if the group or the resource enables failback. A
/// unit moves together or not at all.
/// </summary>
internal static class Failback
{
    public static IEnumerable<MoveResource> Decide(ClusterState state, Observations seen, PlacementSettings settings)
    {
        bool IsReady(ResourceRecord guest, NodeName target, PlacementRound placement) =>
            HasSettled(state.Nodes[target], seen, settings) && !placement.WouldCutOff(guest, target)
            && !placement.IsLastResort(guest, target) && ReturnChecks.Allow(guest, target, seen);

        PlacementRound? round = null;
        MoveLimit? limit = null;
        foreach (var (_, resource) in state.Resources)
        {
            // This runs for every resource in every pass, and nearly always skips it.
            if (!MayGoBack(state, resource, seen) || state.GroupOf(resource.Definition) is not { } group
                || !HasBetter(state, group, resource.Owner!.Value.Node) || !state.Affinity.UnitOf(resource.Id).IsEmpty)
                continue;
            round ??= PlacementRound.ForMoves(state, seen, settings);
            limit ??= new MoveLimit(state, settings);
            if (round.Best(MoveChecks.Placeable(resource), out _) is not { } better
                || Rank.PriorityOf(group, better.Name) >= Rank.PriorityOf(group, resource.Owner!.Value.Node))
                continue;
            if (!IsReady(resource, better.Name, round) || !limit.TryTake(better.Name, resource))
                continue;
            round.Reserve(resource, better.Name);
            yield return Move(state, resource, better.Name);
        }

        foreach (var unit in state.Affinity.Units)
        {
            ImmutableList<ResourceRecord> members = [.. unit.Select(id => state.Resources.GetValueOrDefault(id))
                .OfType<ResourceRecord>().Where(r => r.Owner is not null)];
            var mayMoveTogether = !members.IsEmpty
                && members.All(m => MayGoBack(state, m, seen) && m.Owner!.Value.Node == members[0].Owner!.Value.Node);
            if (!mayMoveTogether || !HasBetter(state, members))
                continue;
            round ??= PlacementRound.ForMoves(state, seen, settings);
            limit ??= new MoveLimit(state, settings);
            if (round.BestForUnit(members[0]) is not { } target
                || Sum(state, members, target) >= Sum(state, members, members[0].Owner!.Value.Node))
                continue;
            if (!members.TrueForAll(member => IsReady(member, target, round)) || !limit.TryTake(target, members))
                continue;
            foreach (var member in members)
            {
                round.Reserve(member, target);
                yield return Move(state, member, target);
            }
        }
    }

    /// <summary>Why a move is refused, because failback would undo it; null if the guest would stay.</summary>
    public static string? Refusal(ClusterState state, MoveResource move, Observations seen, PlacementSettings settings)
    {
        var guest = state.Resources[move.Id];
        ImmutableList<ResourceRecord> members = [.. state.Affinity.UnitOf(guest.Id).Union([guest.Id])
            .Select(id => state.Resources.GetValueOrDefault(id))
            .OfType<ResourceRecord>().Where(r => r.Owner is not null)];
        var isForcedLive = move.IsForced && MoveRefusals.KindOf(state, move) == MoveKind.Migrate;
        if (isForcedLive || members.IsEmpty || !members.TrueForAll(m => m.ReturnTo is null && state.FailsBack(m)))
            return null;
        var round = PlacementRound.ForMoves(state, seen, settings);
        var better =
            from node in state.Nodes.Keys
            where IsUsable(state, node) && Sum(state, members, node) < Sum(state, members, move.Target)
            where !round.IsCutOff(members[0], node) && round.UnitRefusal(MoveChecks.Placeable(members[0]), node) is null
            where !round.IsLastResort(members[0], node)
            orderby Sum(state, members, node)
            select $"{move.Id}: it was not moved, because failback would move it from {move.Target} to {node} at once. "
                + $"First run: akkaha set {members[0].Id} --failback off";
        return better.FirstOrDefault();
    }

    // A host that has failed may fail again, and would take the returned guests down a second time.
    private static bool HasSettled(NodeRecord node, Observations seen, PlacementSettings settings)
    {
        if (node.Losses.IsEmpty || !seen.ReachedSince.TryGetValue(node.Name, out var since))
            return true;
        var recent = Quarantine.RecentLosses(node, seen.Clock);
        return seen.Now - since >= settings.SettleTime * Math.Max(1, recent);
    }

    private static bool MayGoBack(ClusterState state, ResourceRecord resource, Observations seen) =>
        resource is { Actual: ActualState.Started, IsWanted: true, ReturnTo: null, Owner: not null }
        && state.FailsBack(resource) && !seen.DelaysMoveOf(resource.Id);

    /// <summary>A cheap check before placement: whether the group prefers any usable node.</summary>
    private static bool HasBetter(ClusterState state, ResourceGroup group, NodeName current)
    {
        if (group.Avoids)
            return !group.Favors(current) && state.Nodes.Keys.Any(name => group.Favors(name) && IsUsable(state, name));
        var own = Rank.PriorityOf(group, current);
        foreach (var (name, priority) in group.Nodes)
        {
            if (priority < own && IsUsable(state, name))
                return true;
        }

        return false;
    }

    private static bool HasBetter(ClusterState state, ImmutableList<ResourceRecord> members)
    {
        var own = Sum(state, members, members[0].Owner!.Value.Node);
        return members.Exists(member => member.Definition.Group is not null)
            && state.Nodes.Keys.Any(name => IsUsable(state, name) && Sum(state, members, name) < own);
    }

    private static bool IsUsable(ClusterState state, NodeName name) =>
        state.Nodes.TryGetValue(name, out var node) && node is { IsOnline: true, IsEvacuated: false };

    private static long Sum(ClusterState state, ImmutableList<ResourceRecord> members, NodeName node) =>
        members.Sum(m => PriorityOn(state, m, node));

    private static long PriorityOn(ClusterState state, ResourceRecord resource, NodeName node) =>
        Rank.PriorityOf(state.GroupOf(resource.Definition), node);

    private static MoveResource Move(ClusterState state, ResourceRecord resource, NodeName target) => new(
        resource.Id, target, MoveKind.Migrate,
        state.GroupOf(resource.Definition) is { } group
            ? $"group {group.Name} prefers {target} to {resource.Owner!.Value.Node}"
            : $"it is kept together with guests that fail back to {target}");
}
