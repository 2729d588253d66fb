using System.Xml.Linq;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>
/// The disks, NICs and host devices that a running guest has and its persistent XML lacks. libvirt forgets them when
/// the guest stops, but a guest that is restarted after a failure still needs them.
/// </summary>
internal static class LiveChanges
{
    public static IReadOnlyList<string> Between(XElement persistent, XElement live)
    {
        var defined = persistent.Devices().ToLookup(KeyOf);
        return
        [
            .. from device in live.Devices()
               let key = KeyOf(device)
               where key is not null && !defined[key].Any(same => IsUnchanged(same, device))
               select WithoutRuntimeState(device).Text(),
        ];
    }

    /// <summary>Puts the devices into a domain, and returns it.</summary>
    public static XElement Apply(XElement domain, IEnumerable<string> devices)
    {
        foreach (var device in devices.Select(DomainElements.Parse))
        {
            var replaced = domain.Devices().Where(other => KeyOf(other) == KeyOf(device)).ToList();

            // A device that is pending for the next start may have the same slot. The live one wins: the guest uses it.
            foreach (var unique in device.Elements().Where(part => part.Name == "address" || part.Name == "boot"))
            {
                domain.Devices().Where(other => BusOf(other, unique) == BusOf(device, unique))
                    .Elements(unique.Name).Where(other => XNode.DeepEquals(other, unique)).Remove();
            }

            // In place, because a network boot uses the first NIC.
            if (replaced is [var first, ..])
                first.AddBeforeSelf(device);
            else
                domain.Element("devices")?.Add(device);
            replaced.Remove();
        }

        return domain;
    }

    public static bool HaveSameDisks(XElement one, XElement other) =>
        one.Devices("disk").Select(DomainElements.SourceKey)
            .SequenceEqual(other.Devices("disk").Select(DomainElements.SourceKey));

    // Each kind of bus has its own drive addresses.
    private static string? BusOf(XElement device, XElement address) =>
        address.Get("type") == "drive" ? device.Get("target", "bus") : null;

    private static bool IsUnchanged(XElement defined, XElement live) =>
        live.Name != "disk" || defined.SourceKey() == live.SourceKey();

    public static string? KeyOf(XElement device) => device.Name.LocalName switch
    {
        "disk" => $"disk {device.Get("target", "dev")}",
        "interface" => $"interface {device.Get("mac", "address")}",
        "controller" when device.Get("type") == "scsi" => $"scsi {device.Get("index")}",
        "hostdev" => $"hostdev {HostDevices.UsbModel(device) ?? device.Element("source")?.Element("address")?.Text()}",
        _ => null,
    };

    public static XElement WithoutRuntimeState(XElement live)
    {
        var device = new XElement(live);
        device.Elements("mirror").Remove();
        device.Descendants().Attributes("index").Remove();
        return device;
    }
}
