using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.Resources;

/// <summary>Applies the loss of a storage.</summary>
internal static class StorageTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, LeaveStorage command)
    {
        if (!state.Resources.TryGetValue(command.Id, out var resource))
            return new Applied(state, $"{command.Id}: there is no such resource.");
        if (resource is not { Actual: ActualState.Started, IsWanted: true, Owner: { } owner })
            return new Applied(state, $"{command.Id}: it is {resource.Actual.Word()} and need not leave its node.");
        if (command.Target is { } target
            && (target == owner.Node || !state.Nodes.TryGetValue(target, out var node) || !node.IsOnline))
            return new Applied(state, $"{command.Id}: {target} is not another online node.");
        return state.With(resource with
        {
            Actual = command.Target is null ? ActualState.Stopping : ActualState.Relocating,
            Token = entry.Token,
            LostStorage = command.Storage,
            PreferredNode = command.Target ?? resource.PreferredNode,
            Reason = command.AreWritesFailing
                ? $"its writes keep failing on {owner.Node}, although the storage answers"
                : $"{owner.Node} cannot access storage {command.Storage}",
        });
    }

    /// <summary>After an ordered stop: applies the resource's policy if a lost storage was the reason.</summary>
    public static ResourceRecord Stopped(ResourceRecord resource)
    {
        if (resource.LostStorage is not { } storage)
            return resource;
        var left = resource with { LostStorage = null };
        return resource is { Actual: ActualState.Recovery, Definition.OnStorageFailure: StorageFailurePolicy.Stop }
            ? left with
            {
                Actual = ActualState.Error,
                RetryAt = null,
                Reason = $"it was stopped because {resource.LastNode} lost access to storage {storage} "
                    + "(on-storage-failure = stop); check its disks, then clear the error to start it on "
                    + "a node with access",
            }
            : left;
    }
}
