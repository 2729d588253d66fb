using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Starts;

namespace AkkaHa.Core.State;

/// <summary>What a host's start guard has acknowledged.</summary>
/// <param name="Identity">The host that holds the list. Its replacement does not inherit the record.</param>
/// <param name="Entries">The fingerprints of the list entries.</param>
internal sealed record GuardRecord(string Identity, ImmutableSortedSet<long> Entries);

/// <summary>Changes a host's <see cref="GuardRecord"/>. Earlier versions read this command as a no-op.</summary>
/// <param name="Node">The host.</param>
/// <param name="Added">The entries that its guard now enforces.</param>
/// <param name="Removed">The entries that its guard may drop.</param>
internal sealed record AcknowledgeGuard(NodeName Node, ImmutableSortedSet<long> Added, ImmutableSortedSet<long> Removed)
    : LogCommand;

/// <summary>Which hosts cannot start which guests without the CRM's permit.</summary>
internal static class GuardedHosts
{
    /// <summary>
    /// Whether the host has no copy of the guest and cannot start one, even after a reboot or with its daemon down.
    /// Replicas of earlier versions lack the records, so transitions use it only after <see cref="EnableExemptions"/>.
    /// </summary>
    public static bool IsGuarded(ClusterState state, NodeName node, ResourceRecord resource)
    {
        if (!NeedsPermit(state, node, resource))
            return false;
        // Without quorum, a running daemon lets the guest's last owner restart it.
        var mayRestart = resource.LastNode == node && state.Nodes[node].Condition != NodeCondition.Offline;
        return !mayRestart && !resource.Occupies(node);
    }

    /// <summary>Whether the host's guard checks every start of the guest. The host may already have a copy.</summary>
    internal static bool NeedsPermit(ClusterState state, NodeName node, ResourceRecord resource) =>
        IsListed(state, resource) && Acknowledged(state, node) is { IsEmpty: false } entries
        && entries.Contains(EntryOf(resource).Fingerprint);

    /// <summary>Whether the guest belongs on the guards' lists.</summary>
    internal static bool IsListed(ClusterState state, ResourceRecord resource) =>
        state.IsArmed && resource is { Removed: false, Requested: RequestedState.Started or RequestedState.Stopped }
        && DriverCapabilities.Of(resource.Definition.Driver).HasStartGuard;

    internal static GuardEntry EntryOf(ResourceRecord resource) => GuardEntry.Of(resource.Recognized);

    internal static ImmutableSortedSet<long> Acknowledged(ClusterState state, NodeName node) =>
        state.Guards.TryGetValue(node, out var guard) && state.Nodes.GetValueOrDefault(node)?.Identity == guard.Identity
            ? guard.Entries
            : [];

    internal static Applied Apply(ClusterState state, AcknowledgeGuard command) => state.Nodes.ContainsKey(command.Node)
        ? With(state, command.Node, Acknowledged(state, command.Node).Except(command.Removed).Union(command.Added))
        : new Applied(state, state.NoSuchHost(command.Node));

    /// <summary>Forgets all acknowledgements. The hosts repeat those that still hold.</summary>
    internal static ClusterState Reset(ClusterState state) => state with { Guards = state.Guards.Clear() };

    /// <summary>The host may have a copy from now on.</summary>
    internal static ClusterState Withdraw(ClusterState state, NodeName node, ResourceRecord resource) =>
        With(state, node, Acknowledged(state, node).Remove(EntryOf(resource).Fingerprint));

    private static ClusterState With(ClusterState state, NodeName node, ImmutableSortedSet<long> entries) => state with
    {
        Guards = entries.IsEmpty
            ? state.Guards.Remove(node)
            : state.Guards.SetItem(node, new GuardRecord(state.Nodes[node].Identity, entries)),
    };
}
