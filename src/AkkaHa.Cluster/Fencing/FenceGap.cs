using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// Finds nodes without fencing. If one fails, its guests wait for an operator to confirm that it is off.
/// </summary>
internal static class FenceGap
{
    public static ImmutableList<NodeName> Of(
        ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> levels,
        IReadOnlyCollection<NodeName> hosts) =>
        DistrustedDevices.HostsWithoutFencing(hosts, levels.SelectMany(
            node => node.Value,
            (node, level) => (node.Key, level.Select(device => (device.ProvesOff, IsManual(device))))));

    public static bool IsManual(IFenceDevice device) => device.Kind == "manual";

    public static string Text(IReadOnlyCollection<NodeName> nodes) =>
        $"Nothing can prove {string.Join(", ", nodes)} off after a failure: akkaha.fencing has no suitable device, "
        + "and no watchdog is armed. Guests would wait for an operator to run 'akkaha fence confirm'. "
        + "Configure a fence device or a watchdog (akkaha.watchdog.device), "
        + "or a device of type manual to accept this.";
}
