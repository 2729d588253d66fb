using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>
/// Evacuates nodes that are in maintenance or about to leave, within the rules, and later returns the guests. Each move
/// is placed under the load of the earlier ones, which spreads the guests.
/// </summary>
internal static class Evacuation
{
    /// <summary>After this many failed migrations, a guest of a leaving node is restarted elsewhere instead.</summary>
    public const int MigrationTries = 3;

    // Allows for the first probes of its storages, and for Proxmox, whose file system joins after the daemon.
    private static readonly TimeSpan HomeReadyTimeout = TimeSpan.FromSeconds(30);

    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen, PlacementSettings settings)
    {
        if (state.OpenDrill is null && !state.Nodes.Values.Any(n => n.Maintenance || n.Leaving is not null || n.Condemned is not null)
            && !state.Resources.Values.Any(r => r.ReturnTo is not null))
            yield break;
        var round = PlacementRound.ForMoves(state, seen, settings);
        var moving = new MoveLimit(state, settings);

        foreach (var (_, resource) in state.Resources)
        {
            var step = resource.Actual switch
            {
                ActualState.Frozen when !MaintenanceTransitions.WaitsForItsNode(state, resource)
                    && !AwaitsHome(state, seen, resource, round) => new Thaw(resource.Id),
                ActualState.Started when resource.Owner is { } owner
                    && state.Nodes.TryGetValue(owner.Node, out var node) && node.IsOnline =>
                    Running(state, seen, resource, node, round, moving),
                _ => null,
            };
            if (step is not null)
                yield return step;
        }
    }

    // A node that has just returned may not be ready yet, so the guest would start elsewhere. A guest with saved
    // memory would lose it there, and waits without limit.
    private static bool AwaitsHome(ClusterState state, Observations seen, ResourceRecord frozen, PlacementRound round)
    {
        if (frozen is not { IsWanted: true, ReturnTo: { } home } || !state.Nodes.ContainsKey(home))
            return false;
        var isJustBack = seen.ReachedSince.TryGetValue(home, out var since) && seen.Now - since < HomeReadyTimeout;
        var starting = MoveChecks.Placeable(frozen) with { Actual = ActualState.Recovery };
        return (isJustBack || frozen.HasSavedMemory) && round.UnitRefusal(starting, home) is not null;
    }

    private static LogCommand? Running(
        ClusterState state, Observations seen, ResourceRecord resource, NodeRecord node, PlacementRound round,
        MoveLimit moving)
    {
        if (resource.Requested != RequestedState.Started || resource.Removed)
            return null;
        // Saved memory cannot leave its node.
        if (node.Leaving is { } leaving && (leaving.Policy != ShutdownPolicy.Migrate || resource.HasSavedMemory))
            return Stop(state, resource);
        if (node.IsEvacuated || state.OpenDrill?.KeepsOff(resource, node.Name) == true)
            return Away(state, resource, node, seen, round, moving);
        return resource.ReturnTo is { } home ? Back(state, resource, node, home, seen, round, moving) : null;
    }

    private static OrderStop? Stop(ClusterState state, ResourceRecord resource) =>
        ShutdownOrder.MustWait(state, resource) ? null : new OrderStop(resource.Id);

    private static LogCommand? Away(
        ClusterState state, ResourceRecord resource, NodeRecord node, Observations seen, PlacementRound round,
        MoveLimit moving)
    {
        var isDoomed = node.Leaving is not null || node.Condemned is not null;
        if (MustWait(resource.Id, node, seen) || !moving.AllowsLeaving(node.Name))
            return null;
        // After a failed move, try another target.
        var free = MoveChecks.Placeable(resource) with
        {
            FailedNodes = resource.FailedTarget is { } last ? [last] : [],
            FailedAt = null,
        };
        var live = round.Best(free, out _);
        // A guest that can migrate nowhere is restarted elsewhere only if it would go down with its node.
        if ((live ?? (isDoomed ? round.Fork(state).Best(free, out _) : null)) is not { } target || target.Name == node.Name)
        {
            // No node can take the guest, and waiting would only delay its host's shutdown. Once stopped, it starts on
            // the first node that can run it.
            return node.Leaving is not null && !IsTargetUnheard(state, seen) ? Stop(state, resource) : null;
        }

        if (!moving.TryTake(target.Name, resource))
            return null;
        round.Reserve(resource, target.Name);
        var isRestarted = live is null || (node.Leaving is not null && resource.FailedMoves >= MigrationTries);
        var kind = isRestarted ? MoveKind.Relocate : MoveKind.Migrate;
        return new MoveResource(
            resource.Id,
            target.Name,
            kind,
            node.Maintenance ? $"{node.Name} is in maintenance"
            : node.Condemned is { } condemned
                ? $"{node.Name} is about to be fenced, since {condemned.Id} cannot be stopped there"
            : node.Leaving is not null ? $"{node.Name} is shutting down or rebooting"
            : $"a drill is running on {node.Name}")
        {
            IsEvacuation = true,
        };
    }

    /// <summary>Whether a member that stays will soon report or be declared lost, as after a change of CRM.</summary>
    private static bool IsTargetUnheard(ClusterState state, Observations seen) => state.Nodes.Values.Any(other =>
        other is { IsOnline: true, Leaving: null } && seen.Members.Contains(other.Name)
        && (seen.Unreachable.Contains(other.Name) || seen.ReportOf(other) is null));

    // A fence waits for no operation. A host that shuts down limits the wait itself.
    private static bool MustWait(ResourceId id, NodeRecord node, Observations seen) => node switch
    {
        { Condemned: not null } => seen.PausedMoves.Contains(id),
        { Leaving: not null } =>
            seen.PausedMoves.Contains(id) || seen.OperationOn(id) is { Operation.Rule.DelaysLeave: true },
        _ => seen.DelaysMoveOf(id),
    };

    private static LogCommand? Back(
        ClusterState state, ResourceRecord resource, NodeRecord node, NodeName home, Observations seen,
        PlacementRound round, MoveLimit moving)
    {
        if (node.Name == home || !state.Nodes.TryGetValue(home, out var back) || !ClusterState.ReturnsAfterMaintenance(resource))
            return new ForgetReturn(resource.Id);
        if (back is not { IsOnline: true, IsEvacuated: false, IsQuarantined: false }
            || !moving.AllowsLeaving(node.Name) || round.WouldCutOff(resource, home)
            || seen.DelaysMoveOf(resource.Id) || !ReturnChecks.Allow(resource, home, seen))
            return null;
        // A drill that is stopped early cannot remove its fault at once, and the node is online until that is detected.
        if (state.OpenDrill is { EmptiesNode: true, Phase: DrillPhase.Struck or DrillPhase.Healing } drill
            && drill.Hits(home) && !drill.IsAtStake(resource))
            return null;
        var canUnitReturn = state.Affinity.UnitOf(resource.Id).All(id => !state.Resources.TryGetValue(id, out var other)
            || other.Owner is null || other.ReturnTo == home || IsOn(other, home));
        // A unit returns together: a guest that went alone would be moved back by the affinity rule.
        if (!canUnitReturn)
            return null;
        if (round.UnitRefusal(MoveChecks.Placeable(resource), home) is not null || !moving.TryTake(home, resource))
            return null;
        round.Reserve(resource, home);
        return new MoveResource(resource.Id, home, MoveKind.Migrate, $"{home} is back");
    }

    private static bool IsOn(ResourceRecord resource, NodeName node) => resource.Owner?.Node == node || resource.PreferredNode == node;
}
