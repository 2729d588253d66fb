using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>Checks a move against the state and the placement rules.</summary>
internal static class MoveChecks
{
    // More than any node has.
    private const double NoLimit = 1e6;

    /// <summary>Why the move is refused; null if it can begin.</summary>
    public static string? Refusal(ClusterState projected, MoveResource move, Observations seen, PlacementSettings settings) =>
        PlacementRefusal(projected, move, seen, settings) ?? LiveRefusal(projected, move, seen);

    /// <summary>Why a restart is refused. A guest is not shut down if it would not come back as it is.</summary>
    public static string? Refusal(
        ClusterState projected, RestartResource restart, Observations seen, PlacementSettings settings)
    {
        if (ClusterStateMachine.Refusal(projected, restart) is { } refusal)
            return refusal;
        var guest = projected.Resources[restart.Id];
        if (seen.HasReplacedDisk(projected, guest))
            return $"{guest.Id}: its image was deleted or replaced, so a restart would lose data. See: akkaha problems";
        var stopped = Placeable(guest) with { Owner = null, Actual = ActualState.Recovery, StartedAs = null };
        var round = PlacementRound.ForMoves(projected.With(stopped), seen, settings, areLive: false);
        var home = guest.Owner!.Value.Node;
        return projected.Nodes.Keys.Any(node => round.UnitRefusal(stopped, node) is null)
            ? null
            : $"{guest.Id}: it keeps running, because no node could start it again "
                + $"({home}: {round.UnitRefusal(stopped, home)}).";
    }

    /// <summary>The same without the comparison of CPUs, for a move whose tool has no way to force it.</summary>
    public static string? PlacementRefusal(ClusterState projected, MoveResource move, Observations seen, PlacementSettings settings)
    {
        if (MoveRefusals.Of(projected, move) is { } refusal)
            return refusal;
        if (move is { IsLiveOnly: true, Id.Kind: ResourceKind.Vm } && projected.Resources[move.Id].Owner is { } owner
            && MoveRefusals.KindOf(projected, move) == MoveKind.Relocate)
        {
            var reason = new[] { owner.Node, move.Target }.Where(node => !projected.Nodes[node].MigratesLive).Select(
                node => $"the hypervisor on {node} does not support live migration")
                .FirstOrDefault(MoveRefusals.IsScripted(projected, projected.Resources[move.Id])
                    ? "its driver does not support that"
                    : $"its writes to a disk with snapshot=on exist only on {owner.Node}");
            return $"{move.Id}: it cannot migrate live because {reason}. "
                + $"Run 'akkaha relocate {move.Id} {move.Target}' to stop it and start it there.";
        }

        if (Infeasible(projected, move, seen, settings) is not { } infeasible)
            return null;
        var isLive = MoveRefusals.KindOf(projected, move) == MoveKind.Migrate;
        // An operator may override these, since no rule or disk depends on them.
        var limits = settings with { MemoryOvercommit = NoLimit, CpuOvercommit = NoLimit };
        var canForce = isLive && Infeasible(projected, move, DriverFit.WithoutDoubts(seen), limits) is null;
        if (move.IsForced && canForce)
            return null;
        return $"{move.Id}: it cannot run on {move.Target}: {infeasible}." + (move.IsForced
            ? " --force overrides only capacity and the CPU check, and only for a live migration."
            : canForce ? " Use --force to move it anyway." : "");
    }

    /// <summary>
    /// The resource as placement must see it for a move: its current node and earlier failures rule out no node.
    /// </summary>
    internal static ResourceRecord Placeable(ResourceRecord resource) =>
        resource.Evidence.Assuming([]) with { FailedNodes = [] };

    /// <summary>The resource as placement must see it when a person starts it on the node that has it.</summary>
    internal static ResourceRecord InPlaceOn(ResourceRecord resource, NodeName node) =>
        Placeable(resource).Evidence.Wanted() with { LastNode = node };

    private static string? LiveRefusal(ClusterState state, MoveResource move, Observations seen) =>
        !move.IsForced && MoveRefusals.KindOf(state, move) == MoveKind.Migrate
        && DriverFit.LiveRefusal(state.Resources[move.Id], seen.Reports.GetValueOrDefault(move.Target)) is { } reason
            ? $"{move.Id}: it cannot migrate live to {move.Target}: {reason}. Run 'akkaha relocate {move.Id} {move.Target}' "
                + "to stop it and start it there, or use --force to try anyway."
            : null;

    private static string? Infeasible(ClusterState state, MoveResource move, Observations seen, PlacementSettings settings)
    {
        var resource = Placeable(state.Resources[move.Id]);
        // The platform moves a stopped guest without asking, and then starts it in place.
        if (resource is { IsWanted: false, Definition.Driver.IsShared: true })
            resource = InPlaceOn(resource, move.Target);
        var round = resource.Owner is null
            ? new PlacementRound(state.With(resource), seen, settings)
            : PlacementRound.ForMoves(state.With(resource), seen, settings, areLive: false);
        if (round.UnitRefusal(resource, move.Target) is { } refusal)
            return refusal;
        return UnitGroups.Forbidding(state, move.Id, move.Target) is { } partner
            ? $"it must run together with {partner.Id}, which {state.GroupOf(partner.Definition)!.Restriction}"
            : null;
    }
}
