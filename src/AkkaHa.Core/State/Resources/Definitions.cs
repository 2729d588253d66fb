using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State.Rules;

namespace AkkaHa.Core.State.Resources;

/// <summary>Validates a resource definition, by itself and against the cluster.</summary>
internal static class Definitions
{
    public static string? Refusal(ClusterState state, ResourceDefinition definition)
    {
        var id = definition.Id;
        if (definition.MemoryMib <= 0)
            return FormattableString.Invariant($"{id}: its memory is {definition.MemoryMib} MiB; expected more than 0.");
        if (definition.Cpus <= 0)
            return FormattableString.Invariant($"{id}: it has {definition.Cpus} CPUs; expected more than 0.");
        if (definition.MaxRestart < 0 || definition.MaxRelocate < 0)
            return $"{id}: max-restart and max-relocate must be 0 or more.";
        if (definition.StartDelay < TimeSpan.Zero || definition.ReadinessTimeout < TimeSpan.Zero
            || definition.Rto <= TimeSpan.Zero)
            return $"{id}: the start delay and readiness timeout must not be negative, and the rto must be above 0.";
        if (definition.Rpo <= TimeSpan.Zero)
            return $"{id}: the rpo must be above 0.";
        if (IsOutOfRange(definition.StartTimeout) || IsOutOfRange(definition.StopTimeout))
            return $"{id}: the start and stop timeouts must be between 1 s and 24 h.";
        if (definition.Health?.Problem is { } problem)
            return $"{id}: invalid health check: {problem}.";
        return RuleTransitions.GroupRefusal(state, definition) ?? AfterRefusal(state, definition);
    }

    /// <summary>Whether two definitions are equal apart from their UUIDs.</summary>
    public static bool AreSame(ResourceDefinition one, ResourceDefinition other) =>
        one with { Uuid = other.Uuid, Disks = other.Disks, After = other.After } == other
        && one.Disks.SequenceEqual(other.Disks) && one.After.SetEquals(other.After);

    private static bool IsOutOfRange(TimeSpan? timeout) =>
        timeout < TimeSpan.FromSeconds(1) || timeout > GuestTimeouts.Max;

    private static string? AfterRefusal(ClusterState state, ResourceDefinition definition)
    {
        foreach (var id in definition.After)
        {
            if (id == definition.Id)
                return $"{definition.Id}: it cannot be started after itself.";
            if (!state.Resources.TryGetValue(id, out var other) || other.Removed)
                return $"{definition.Id}: it cannot be started after {id}: there is no such resource.";
        }

        // Depth-first search: any new cycle must pass through this resource.
        var pending = new Stack<ResourceId>(definition.After);
        var seen = new HashSet<ResourceId>();
        while (pending.TryPop(out var id))
        {
            if (id == definition.Id)
                return $"{definition.Id}: its start dependencies would form a cycle.";
            if (!seen.Add(id) || !state.Resources.TryGetValue(id, out var other))
                continue;
            foreach (var next in other.Definition.After)
                pending.Push(next);
        }

        return null;
    }
}
