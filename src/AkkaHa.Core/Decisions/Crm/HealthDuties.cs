using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Which guests each node is to look after: those that HA runs, never one that it is to leave alone.</summary>
internal static class HealthDuties
{
    /// <summary>For every node that is online its checks; none of them while the cluster is disarmed.</summary>
    public static ImmutableSortedDictionary<NodeName, ImmutableSortedDictionary<ResourceId, HealthCheck>> Of(ClusterState state)
    {
        var duties = state.Nodes.Values.Where(n => n.IsOnline)
            .ToDictionary(n => n.Name, _ => ImmutableSortedDictionary.CreateBuilder<ResourceId, HealthCheck>());
        if (state.IsArmed)
        {
            foreach (var (_, resource) in state.Resources)
            {
                if (resource is { IsWanted: true, Actual: ActualState.Starting or ActualState.Started, Owner: { } owner, Definition.Health: { } check }
                    && duties.TryGetValue(owner.Node, out var own))
                    own[resource.Id] = check;
            }
        }

        return duties.ToImmutableSortedDictionary(d => d.Key, d => d.Value.ToImmutable());
    }

    /// <summary>A node's checks without those of guests whose storage it does not reach. A reset cannot help them: <c>on-storage-failure</c> says what follows.</summary>
    public static ImmutableSortedDictionary<ResourceId, HealthCheck> WithStorage(ImmutableSortedDictionary<ResourceId, HealthCheck> checks, ClusterState state, NodeReport? report) =>
        report?.Storages.Where(storage => !storage.Value.IsReachable).Select(storage => storage.Key).ToList() is { Count: > 0 } down
            ? checks.RemoveRange(checks.Keys.Where(id => state.Resources[id].Running.Storages.Any(down.Contains)))
            : checks;

    /// <summary>The guests that HA is to leave alone, on whichever node somebody has moved them to. That the cluster is disarmed, each node knows by itself.</summary>
    public static ImmutableSortedSet<ResourceId> LeftAlone(ClusterState state) =>
        [.. from resource in state.Resources.Values where resource is { Removed: true } or { Requested: RequestedState.Ignored or RequestedState.Disabled } select resource.Id];
}
