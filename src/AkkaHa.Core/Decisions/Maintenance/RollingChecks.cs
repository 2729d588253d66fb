using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Finds the problems that refuse or stop rolling maintenance.</summary>
internal static class RollingChecks
{
    /// <summary>Fills in the defaults. It goes zone by zone. The CRM's node comes last, so it moves once.</summary>
    public static BeginRolling Complete(ClusterState state, BeginRolling request, Observations seen)
    {
        var hosts = state.Nodes.Values.Where(node => !node.Maintenance).Select(node => node.Name);
        var crm = seen.Epoch.Node;
        var ordered = hosts.OrderBy(state.Zones.Around(crm).Contains).ThenBy(state.Zones.Of)
            .ThenBy(node => node == crm);
        return request with
        {
            At = seen.Clock,
            Nodes = request.Nodes.IsEmpty ? [.. ordered] : request.Nodes,
        };
    }

    public static string? Refusal(ClusterState state, BeginRolling request, Observations seen, PlacementSettings limits)
    {
        if (ClusterStateMachine.Refusal(state, request) is { } refusal)
            return refusal;
        var inService = request.Nodes.Aggregate(state, (s, node) => s.With(s.Nodes[node] with { Maintenance = false }));
        var problem = OfCluster(state, request.Nodes, excused: null) ?? request.Nodes
            .Select(node => OfQuorum(state, request, node, seen.Reached) ?? OfZones(state, node)
                ?? OfGuests(inService, request, node, seen, limits))
            .FirstOrDefault(found => found is not null);
        return problem is null ? null : $"Rolling maintenance cannot start: {problem}.";
    }

    public static string? OfCluster(ClusterState state, ImmutableList<NodeName> nodes, NodeName? excused)
    {
        if (!state.IsArmed)
            return "the cluster is disarmed; run 'akkaha arm'";
        if (state.OpenDrill is not null)
            return "a drill is running";
        foreach (var node in state.Nodes.Values.Where(node => node.Name != excused))
        {
            if (node.Condition == NodeCondition.Lost || (!node.IsOnline && nodes.Contains(node.Name)))
                return $"{node.Name} is {node.Condition.Word()}";
        }

        return state.Resources.Values.FirstOrDefault(r => r is { IsWanted: true, Actual: ActualState.Error }) is { } guest
            ? $"{guest.Id} is in error; see 'akkaha explain {guest.Id}'"
            : null;
    }

    /// <summary>Hosts of two zones must not be down at once: each may hold what the other one needs.</summary>
    public static string? OfZones(ClusterState state, NodeName next) => (
        from host in state.Nodes.Values
        let zone = state.Zones.Of(host.Name)
        where !host.IsOnline && zone is not null && state.Zones.Of(next) is { } own && own != zone
        select $"{host.Name} in zone {zone} is {host.Condition.Word()}, and {next} is in another zone")
        .FirstOrDefault();

    public static string? OfQuorum(
        ClusterState state, BeginRolling request, NodeName node, ImmutableSortedSet<NodeName> voting) =>
        request.Reboots && state.Configuration?.IsMajority(voting.Remove(node)) != true
            ? $"rebooting {node} would lose quorum; see 'akkaha quorum status'"
            : null;

    /// <summary>Why the node cannot be emptied as requested.</summary>
    public static string? OfGuests(
        ClusterState state, BeginRolling request, NodeName name, Observations seen, PlacementSettings limits)
    {
        var node = state.Nodes[name];
        var report = seen.ReportOf(node);
        if (request is { Reboots: true, AllowsDowntime: false } && report is { Foreign.Guests: > 0 })
            return $"{name} runs unmanaged guests, which a reboot would stop; move them, or give --allow-downtime";

        var round = new PlacementRound(state.With(node with { Maintenance = true }), seen, limits) { IsForLiveMoves = true };
        foreach (var guest in state.Resources.Values)
        {
            var isLeftAlone = guest.Removed || guest.Requested is RequestedState.Ignored or RequestedState.Disabled;
            if (isLeftAlone && report?.Of(guest.Id) is { IsReleased: false })
                return $"{guest.Id} runs on {name} outside HA's control; move or stop it";
            if (guest is not { IsWanted: true, Actual: ActualState.Started } || guest.Owner?.Node != name)
                continue;
            if (round.Best(MoveChecks.Placeable(guest), out _) is not { } target)
                return $"no other node can take {guest.Id} from {name}; see 'akkaha explain {guest.Id}'";
            round.Reserve(guest, target.Name);
        }

        // A node that is in maintenance already gets its guests back at the end of its turn.
        var restarted = DrainRestarts.Leaving(state, name, seen, limits).Concat(DrainRestarts.Returning(state, name));
        return request.AllowsDowntime ? null : DrainRestarts.Refusal(restarted);
    }
}
