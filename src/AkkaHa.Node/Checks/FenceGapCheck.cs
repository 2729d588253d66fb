using System.Collections.Immutable;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Checks;

/// <summary>Finds nodes that have no fencing configured.</summary>
internal static class FenceGapCheck
{
    /// <summary>A message that names those nodes; null if there are none.</summary>
    public static string? Problem(
        NodeSettings settings, ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> levels)
    {
        // An arbiter does not know the hosts' watchdogs. The cluster's status reports their gaps.
        if (settings.Self.IsArbiter)
            return null;
        var shared = settings.Storages.Values.Select(storage => storage.Definition).Where(s => s.IsShared).ToList();
        var hasKnownClients = settings.Drivers.All(driver => driver.HasKnownCephClients);
        if (hasKnownClients && shared.Count > 0 && shared.TrueForAll(storage => storage.Fences))
            return null;
        // Assumes that the other nodes have the same watchdog settings.
        var isGuarded = settings.Watchdog.Device is not null && settings.Watchdog.Doubt() is null;
        NodeName[] hosts = [.. settings.Nodes.Values.Where(n => !n.IsArbiter).Select(n => n.Name)];
        return !isGuarded && FenceGap.Of(levels, hosts) is { IsEmpty: false } gap ? FenceGap.Text(gap) : null;
    }
}
