using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>Decides which guests each node health-checks: only those that HA runs.</summary>
internal static class HealthDuties
{
    /// <summary>The checks of each online node; empty while the cluster is disarmed or shuts down.</summary>
    public static ImmutableSortedDictionary<NodeName, ImmutableSortedDictionary<ResourceId, HealthCheck>> Of(ClusterState state)
    {
        var duties = state.Nodes.Values.Where(n => n.IsOnline)
            .ToDictionary(n => n.Name, _ => ImmutableSortedDictionary.CreateBuilder<ResourceId, HealthCheck>());
        if (state is { IsArmed: true, Shutdown: null })
        {
            foreach (var (_, resource) in state.Resources)
            {
                if (resource is { IsWanted: true, Actual: ActualState.Starting or ActualState.Started }
                    && resource is { Owner: { } owner, Definition.Health: { } check }
                    && duties.TryGetValue(owner.Node, out var own))
                    own[resource.Id] = check;
            }
        }

        return duties.ToImmutableSortedDictionary(d => d.Key, d => d.Value.ToImmutable());
    }

    /// <summary>
    /// Drops the checks of guests whose storage the node cannot reach. A reset cannot help them, and
    /// <c>on-storage-failure</c> applies instead. A guest with a replaced disk must not be killed as hung either.
    /// </summary>
    public static ImmutableSortedDictionary<ResourceId, HealthCheck> WithStorage(
        ImmutableSortedDictionary<ResourceId, HealthCheck> checks, ClusterState state, NodeReport? report)
    {
        if (report is null)
            return checks;
        var down = report.Storages.Where(s => !s.Value.IsReachable).Select(s => s.Key).ToList();
        bool HasLostStorage(ResourceId id) => down.Count > 0 && state.Resources[id].Running.Storages.Any(down.Contains);
        return checks.RemoveRange(checks.Keys.Where(id => HasLostStorage(id) || report.HasReplacedDisk(id)));
    }

    /// <summary>
    /// The guests that HA must not touch on any node. Disarming is not included: each node knows that itself.
    /// </summary>
    public static ImmutableSortedSet<ResourceId> LeftAlone(ClusterState state) =>
        [.. from resource in state.Resources.Values
            where resource is { Removed: true } or { Requested: RequestedState.Ignored or RequestedState.Disabled }
            select resource.Id];
}
