using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Decides who may change a driver's definition. These rules are checked before a proposal and not by the state
/// machine, so that replicas of earlier versions apply the same entries.
/// </summary>
internal static class DriverRefusals
{
    public static string? Of(ClusterState state, LogCommand command, Observations seen) => command switch
    {
        AddResource { Definition: { Driver.BoundBecause: { } reason } added } => $"{added.Id} was not added. {reason}",
        AddResource { Definition: { Driver: { } driver } added } => OfSize(added) ?? OfNodes(added.Id, driver, seen),
        SetResource { Definition: var next } when state.Resources.GetValueOrDefault(next.Id) is { Removed: false } known
            => OfSize(next) ?? OfChange(known, next),
        RemoveResource remove when state.Resources.GetValueOrDefault(remove.Id) is { Removed: false } resource
            => OfRemoval(state, resource),
        _ => null,
    };

    /// <summary>Keeps the driver when a client that does not know about drivers changes a guest.</summary>
    public static SetResource KeepDriver(ClusterState state, SetResource command) =>
        command.Definition.Driver is null
        && state.Resources.GetValueOrDefault(command.Definition.Id)?.Definition.Driver is { } driver
            ? command with { Definition = command.Definition with { Driver = driver } }
            : command;

    /// <summary>Whether the command only records what a node has read from its platform.</summary>
    public static bool IsUpdate(ClusterState state, SetResource command) =>
        command is { Requested: null, Definition.Driver: { IsFollowed: true } read }
        && state.Resources.GetValueOrDefault(command.Definition.Id)?.Definition.Driver?.Revision + 1 == read.Revision;

    // Only the home node has the guest defined. If it never returns, the cluster's copy is the last one.
    private static string? OfRemoval(ClusterState state, ResourceRecord resource)
    {
        if (resource.Definition.Driver is not { IsFollowed: true, IsShared: false }
            || resource.Requested == RequestedState.Ignored)
            return null;
        if (resource.LastNode is not { } home || state.Nodes.GetValueOrDefault(home) is { IsOnline: true })
            return null;
        var id = resource.Id;
        return $"{id} was not removed: {home} is not online, so the cluster may have the only copy of its definition "
            + $"and firmware state. Wait for {home} or a failover, or move the stopped guest with "
            + $"'akkaha relocate {id} NODE'. To discard that copy, run 'akkaha set {id} --state ignored' first.";
    }

    private static string? OfSize(ResourceDefinition definition) =>
        definition.Driver?.Content.Length > DriverDefinition.MaxContentLength
            ? $"{definition.Id}: its definition exceeds the limit of {DriverDefinition.MaxContentLength / 1024} KiB."
            : null;

    private static string? OfNodes(ResourceId id, DriverDefinition driver, Observations seen)
    {
        var drivers = seen.Reports.Values.SelectMany(report => report.Drivers).Distinct().ToList();
        return drivers.Count == 0 || drivers.Contains(driver.Name)
            ? null
            : $"{id}: no node has the driver '{driver.Name}'; expected one of {string.Join(", ", drivers)}.";
    }

    private static string? OfChange(ResourceRecord known, ResourceDefinition next)
    {
        var before = known.Definition.Driver;
        if (before?.Name != next.Driver?.Name)
            return $"{known.Id}: its driver cannot be changed. Remove the guest and add it again.";
        if (before is not { IsFollowed: true })
            return null;
        if (next.Driver is { Source: { } source } update && update.Revision == before.Revision + 1)
            return MayUpdate(known, source) ? null : $"{known.Id}: {source} no longer owns it.";
        return next.Driver == before && next.HasHardwareOf(known.Definition)
            ? null
            : $"{known.Id}: {before.Name} owns its hardware. Change it with the tools of {before.Name} "
                + $"on {known.LastNode}; the cluster follows.";
    }

    /// <summary>
    /// The home node may update a definition. So may the previous home of a guest that was moved while it was off,
    /// until the new home has taken over.
    /// </summary>
    public static bool MayUpdate(ResourceRecord resource, NodeName node) =>
        resource.LastNode == node
        || (resource is { Owner: null, Actual: ActualState.Stopped } && resource.Definition.Driver?.Source == node);
}
