using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.MayRun;

namespace AkkaHa.Core.State.Maintenance;

/// <summary>Applies the maintenance commands. All are idempotent.</summary>
internal static class MaintenanceTransitions
{
    public static Applied Apply(ClusterState state, SetMaintenance command)
    {
        if (Find(state, command.Node, out var node) is { } refusal)
            return new Applied(state, refusal);
        if (command.Enable && !node.IsOnline)
            return new Applied(state, $"{command.Node}: it is not online; only an online node can enter maintenance.");
        return state.With(node with { Maintenance = command.Enable });
    }

    public static Applied Apply(ClusterState state, BeginLeave command)
    {
        if (Find(state, command.Node, out var node) is { } refusal)
            return new Applied(state, refusal);
        return node.IsOnline
            ? state.With(node with { Leaving = Leaving.Of(command.Kind, state.ShutdownPolicy) })
            : new Applied(state, $"{command.Node}: it is not online; there is no shutdown or reboot to prepare.");
    }

    public static Applied Apply(ClusterState state, CancelLeave command) =>
        Find(state, command.Node, out var node) is { } refusal
            ? new Applied(state, refusal)
            : state.With(node with { Leaving = null });

    public static Applied Apply(ClusterState state, ReleaseNode command) =>
        Find(state, command.Node, out var node) is { } refusal
            ? new Applied(state, refusal)
            : state.With(node with { IsQuarantined = false, Losses = [] });

    // A new boot proves the old one dead only on the same host, so the old host must be proven off first.
    public static Applied Apply(ClusterState state, ReplaceMachine command) =>
        Find(state, command.Node, out var node) is { } refusal ? new Applied(state, refusal)
        : node.HostMayBeOn
            ? new Applied(
                state,
                $"{command.Node}: its host may be on and running manually started guests. Make sure that it is "
                + $"powered off, then run: akkaha fence confirm {command.Node} --i-know-it-is-off")
        : node.Condition != NodeCondition.Offline
            ? new Applied(
                state,
                $"{command.Node}: it is not proven off, so it may still run guests. Power it off first: "
                + $"akkaha fence off {command.Node}")
        : state.With(node with { Identity = "" }).WithoutAdviceFor(node.Name);

    public static Applied Apply(ClusterState state, SetShutdownPolicy command) => state with { ShutdownPolicy = command.Policy };

    public static Applied Apply(ClusterState state, LogEntry entry, SetArmed command)
    {
        if (command.Armed == state.IsArmed)
            return state;
        if (command.Armed)
            return MayRunTransitions.AfterDisarming(state with { DisarmedSince = null }, command, entry.Index);
        // Marked before any node is notified: from here on, time cannot prove these boots dead.
        var nodes = state.Nodes.Values.Where(n => n.IsOnline)
            .ToImmutableSortedDictionary(n => n.Name, n => n with { LeaseFreeSince = entry.Index });
        return state with { DisarmedSince = entry.Index, Nodes = state.Nodes.SetItems(nodes) };
    }

    public static Applied Apply(ClusterState state, Thaw command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource) || resource.Actual != ActualState.Frozen)
            return new Applied(state, $"{command.Id}: it is not frozen.");
        // An operator who thaws a guest while its node is still away may have tried a manual start first.
        var thawed = (WaitsForItsNode(state, resource) ? resource.LongUnseen() : resource).Evidence.Unparked()
            with
        { Reason = null, ReturnTo = null };
        return MayRunTransitions.Store(state, thawed with { Actual = MayRunTransitions.UnorderedState(state, thawed) });
    }

    /// <summary>Whether a <c>Frozen</c> guest is held until its node is back or an operator thaws it.</summary>
    public static bool WaitsForItsNode(ClusterState state, ResourceRecord resource) =>
        resource is { IsWanted: true, ReturnTo: { } home } && state.Nodes.TryGetValue(home, out var node)
        && (!node.IsOnline || node.Leaving is not null);

    public static Applied Apply(ClusterState state, ForgetReturn command) =>
        state.Resources.TryGetValue(command.Id, out var resource) && resource.ReturnTo is not null
            ? state.With(resource with { ReturnTo = null })
            : new Applied(state, $"{command.Id}: it has no node to return to.");

    /// <summary>
    /// After an ordered stop: holds the resource if its node leaves under the <c>Freeze</c> policy, or with its saved
    /// memory.
    /// </summary>
    public static ResourceRecord Stopped(ClusterState state, ResourceRecord resource, NodeName node)
    {
        if (resource.Actual != ActualState.Recovery)
            return resource;
        var isSaved = resource.HasSavedMemory;
        var stopped = isSaved ? resource with { PreferredNode = resource.PreferredNode ?? node } : resource;
        var isHeld = state.Nodes[node].Leaving is { } leaving && (isSaved || leaving.Policy == ShutdownPolicy.Freeze);
        return !isHeld || state.Shutdown is not null ? stopped : stopped with
        {
            Actual = ActualState.Frozen,
            LastNode = node,
            ReturnTo = node,
            Reason = isSaved
                ? $"frozen until {node} can restore its saved memory"
                : $"frozen while {node} is down; it restarts there",
        };
    }

    private static string? Find(ClusterState state, NodeName name, out NodeRecord node) =>
        state.Nodes.TryGetValue(name, out node!)
            ? null
            : state.NoSuchHost(name);
}
