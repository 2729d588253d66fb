using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.State.Moves;

/// <summary>Why the committed state forbids a move. Placement decides whether it is feasible now.</summary>
internal static class MoveRefusals
{
    public static string? Of(ClusterState state, MoveResource command)
    {
        var id = command.Id;
        if (!state.Resources.TryGetValue(id, out var resource) || resource.Removed)
            return $"{id}: there is no such resource. See 'akkaha resource list'.";
        if (resource.Requested is RequestedState.Stopped or RequestedState.Disabled && RunsNowhere(resource))
            return TargetRefusal(state, command);
        if (resource.Requested is RequestedState.Ignored or RequestedState.Disabled)
            return $"{id}: it is {resource.Requested.Word()}; HA does not move guests in that state.";
        if (resource.Requested == RequestedState.Stopped)
            return $"{id}: its requested state is stopped, but a copy may still be running; "
                + "wait until it has stopped.";
        if (resource.Actual is ActualState.Migrating or ActualState.Relocating or ActualState.Starting or ActualState.Stopping)
            return $"{id}: it is {resource.Actual.Word()} now; wait for that to finish.";
        if (resource.Actual != ActualState.Started || resource.Owner is not { } owner)
            return $"{id}: it is not running (state {resource.Actual.Word()}), so it cannot be moved.";
        if (owner.Node == command.Target)
            return $"{id}: it is already running on {command.Target}.";
        if (!state.Nodes.TryGetValue(owner.Node, out var source) || !source.IsOnline || source.Session != owner)
            return $"{id}: its node {owner.Node} is not online.";
        if (TargetRefusal(state, command) is { } refusal)
            return refusal;
        return resource.Evidence.IsConfinedToOwner
            ? null
            : $"{id}: a copy may be running on {string.Join(", ", resource.MayRun.Where(b => b != owner.Boot))}; "
                + "wait until that is resolved.";
    }

    /// <summary>
    /// Why HA cannot release a resource now; null if it can. Releasing must not stop a guest, but one that is stopped
    /// for a start elsewhere would stay off.
    /// </summary>
    public static string? OfRelease(ClusterState state, ResourceId id) =>
        state.Resources.TryGetValue(id, out var resource) && resource.IsWanted
        && (resource.PreferredNode ?? RecoversOn(resource)) is { } target
            && resource.Actual is ActualState.Relocating or ActualState.Recovery or ActualState.Starting
            ? $"{id}: it is moving to {target} and would stay off if HA released it now. Wait until it runs there, "
                + $"or run 'akkaha set {id} --state stopped' first to leave it off."
            : null;

    // Cancelling a start kills a guest that has just recovered. Only a guest that has never run may be cancelled.
    private static NodeName? RecoversOn(ResourceRecord resource) =>
        resource is { Actual: ActualState.Starting, AwaySince: not null } ? resource.Owner?.Node : null;

    /// <summary>Whether it has no live copy and no order. A move then only sets the node of its next start.</summary>
    public static bool RunsNowhere(ResourceRecord resource) =>
        resource is { Evidence.IsNowhere: true, Actual: ActualState.Stopped };

    /// <summary>How the resource would really move: one that cannot migrate live is relocated.</summary>
    public static MoveKind KindOf(ClusterState state, MoveResource command) =>
        command.Kind == MoveKind.Migrate && state.Resources[command.Id] is { Owner: { } owner } guest
        && MigratesLive(state, guest, owner.Node, command.Target)
            ? MoveKind.Migrate
            : MoveKind.Relocate;

    /// <summary>False for containers, guests with temporary disks, and nodes or drivers without it.</summary>
    public static bool MigratesLive(ClusterState state, ResourceRecord guest, NodeName source, NodeName target) =>
        guest.Id.Kind != ResourceKind.Ct && !guest.Definition.Disks.Any(disk => disk.IsTemporary)
        && state.Nodes[source].MigratesLive && state.Nodes[target].MigratesLive && !IsScripted(state, guest);

    /// <summary>A node reports only what its first driver can do, and scripts never migrate a guest.</summary>
    public static bool IsScripted(ClusterState state, ResourceRecord guest) =>
        state.FeatureLevel >= FeatureLevel.Release07 && DriverCapabilities.Of(guest.Definition.Driver).NeverMigrates;

    private static string? TargetRefusal(ClusterState state, MoveResource command) =>
        !state.Nodes.TryGetValue(command.Target, out var target)
            ? $"{command.Id}: {command.Target} is not a cluster node; "
                + $"expected one of {string.Join(", ", state.Nodes.Keys)}."
            : target.IsOnline ? null : $"{command.Id}: {command.Target} is not online.";
}
