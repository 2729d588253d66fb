using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>The host's side of a running guest's NIC.</summary>
/// <param name="Guest">The guest.</param>
/// <param name="Name">The interface, such as a tap.</param>
/// <param name="Bridge">Its bridge; null if joining that takes settings that only its platform knows.</param>
internal sealed record GuestPort(ResourceId Guest, string Name, string? Bridge);

/// <summary>A driver that knows the ports of its guests.</summary>
internal interface IGuestPorts
{
    /// <summary>Those of the interfaces that belong to one of the guests, and on a bridge.</summary>
    IEnumerable<GuestPort> PortsAmong(IReadOnlySet<string> names, IReadOnlyList<ResourceDefinition> guests);
}

/// <summary>
/// Puts guests' ports back on their bridges. A restart of the host's network creates the bridges anew without them,
/// while the guests still see a link.
/// </summary>
internal sealed class PortRepair(IReadOnlyList<IGuestPorts> drivers, BridgePorts host)
{
    private HashSet<string> _loose = [];

    // Other programs' ports stay loose for good, and must not cost a search at every poll.
    private string? _searchedInVain;

    /// <summary>The ports that were loose twice in a row, each with why it still is; null if it is back.</summary>
    /// <param name="guests">The guests that run here.</param>
    /// <param name="mayRepair">Whether HA may change that guest.</param>
    public List<(GuestPort Port, string? Obstacle)> Poll(
        IReadOnlyList<ResourceDefinition> guests, Predicate<ResourceId> mayRepair)
    {
        // A platform leaves a port loose for a moment when it creates or moves it.
        (var lasting, _loose) = (_loose, guests.Count == 0 ? [] : host.Loose());
        lasting.IntersectWith(_loose);
        var search = string.Join(' ', lasting.Concat(guests.Select(guest => $"{guest.Id}")));
        if (lasting.Count == 0 || search == _searchedInVain)
            return [];
        var ports = drivers.SelectMany(driver => driver.PortsAmong(lasting, guests)).ToList();
        _searchedInVain = ports.Count == 0 ? search : null;
        return ports.ConvertAll(port => (port, port switch
        {
            { Bridge: null } => "only its platform knows the port's settings",
            _ when !mayRepair(port.Guest) => "HA leaves the guest alone",
            { Bridge: var bridge } => host.Add(port.Name, bridge),
        }));
    }
}
