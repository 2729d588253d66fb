using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>
/// Recognizes guests' ports by the names that Proxmox gives them. Only Proxmox can plug one in again, with its VLANs,
/// firewall and rate limit.
/// </summary>
internal static partial class ProxmoxPorts
{
    public static IEnumerable<GuestPort> Among(IEnumerable<string> names, IEnumerable<ResourceDefinition> guests) =>
        from name in names
        join guest in guests on Port().Match(name).Groups[1].Value equals $"{guest.Id.Number}"
        select new GuestPort(guest.Id, name, Bridge: null);

    [GeneratedRegex(@"^(?:tap|veth|fwln|fwpr)(\d+)[ip]\d+$")]
    private static partial Regex Port();
}
