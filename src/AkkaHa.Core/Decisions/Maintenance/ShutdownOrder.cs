using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Maintenance;

/// <summary>Stops the guests of a host that shuts down in the reverse of their platform's start order.</summary>
internal static class ShutdownOrder
{
    /// <summary>Whether another guest of the same platform and node has to stop first.</summary>
    public static bool MustWait(ClusterState state, ResourceRecord guest) =>
        guest.Definition.Driver is { Startup.Order: not null } driver && state.Resources.Values.Any(other =>
            other.Owner == guest.Owner && other.Definition.Driver?.Name == driver.Name
            && other is { Actual: ActualState.Stopping } or { Actual: ActualState.Started, IsWanted: true }
            // As in Proxmox, a guest without an order stops first.
            && (PlatformStartup.OrderOf(other.Definition) ?? int.MaxValue) > PlatformStartup.OrderOf(guest.Definition));
}
