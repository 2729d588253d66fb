using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Reads the taps of running domains, and their bridges, from libvirt's status files.</summary>
internal static class DomainPorts
{
    public static IEnumerable<GuestPort> Among(
        IReadOnlySet<string> interfaces, IReadOnlyList<ResourceDefinition> guests, LibvirtFiles files) =>
        from status in BestEffort.Read(() => Directory.GetFiles(files.Local(files.Statuses), "*.xml")) ?? []
        let domain = BestEffort.Read(() => DomainElements.Parse(File.ReadAllText(status)).Element("domain"))
        where domain is not null
        join guest in guests on domain.Element("uuid")?.Value equals $"{guest.Uuid}"
        from port in Of(guest.Id, domain)
        where interfaces.Contains(port.Name)
        select port;

    public static IEnumerable<GuestPort> Of(ResourceId guest, XElement domain) =>
        from nic in domain.Devices("interface")
        let actual = nic.Element("actual") ?? nic
        let bridge = actual.Get("source", "bridge")
        let tap = nic.Get("target", "dev")
        where actual.Get("type") is "bridge" or "network" && bridge is not null && tap is not null
        select new GuestPort(guest, tap, IsPlain(nic) ? bridge : null);

    // Without its VLAN or its isolation, the port would reach other machines than before.
    private static bool IsPlain(XElement nic) => !nic.Descendants()
        .Any(setting => setting.Name.LocalName is "vlan" or "virtualport" || setting.Get("isolated") == "yes");
}
