using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Translates a definition's QEMU options for disks and NICs into libvirt XML.</summary>
internal static class DeviceDetails
{
    // Each is either translated or safe to ignore for the guest and its data. libvirt has no equivalent of the rest.
    private static readonly string[] _supported =
        [
            "readonly", "snapshot", "size", "discard", "detect-zeroes", "werror", "rerror", "serial", "wwn", "vendor",
            "product", "rotation_rate", "bootindex", "addr", "bus", "host_mtu",
        ];

    private static readonly (string Qemu, string Libvirt)[] _driver =
        [("discard", "discard"), ("detect-zeroes", "detect_zeroes"), ("werror", "error_policy"), ("rerror", "rerror_policy")];

    /// <summary>The first option that libvirt cannot express; null if there is none.</summary>
    public static string? FirstUnsupported(string options) =>
        DeviceOptions.Names(options).FirstOrDefault(name => !_supported.Contains(name));

    /// <summary>The options of a disk's image, as attributes of its <c>driver</c> element.</summary>
    public static IEnumerable<XAttribute> Driver(string options) =>
        from pair in _driver
        let value = DeviceOptions.Value(options, pair.Qemu)
        where value is not null
        select new XAttribute(pair.Libvirt, pair.Qemu == "discard" && value == "on" ? "unmap" : value);

    /// <summary>The remaining options of a disk.</summary>
    public static IEnumerable<XElement> Disk(string options)
    {
        if (DeviceOptions.Value(options, "readonly") == "on")
            yield return new XElement("readonly");
        if (DeviceOptions.Value(options, "snapshot") == "on")
            yield return new XElement("transient");
        foreach (var name in new[] { "serial", "wwn", "vendor", "product" })
        {
            if (DeviceOptions.Value(options, name) is { } value)
                yield return new XElement(name, name == "wwn" ? value.Replace("0x", "", StringComparison.Ordinal) : value);
        }
    }

    public static IEnumerable<XElement> Nic(NicDefinition nic)
    {
        if (nic.IsUnplugged)
            yield return new XElement("link", new XAttribute("state", "down"));
        if (DeviceOptions.Value(nic.Options, "host_mtu") is { } mtu)
            yield return new XElement("mtu", new XAttribute("size", mtu));
        if (DeviceOptions.Value(nic.Options, "addr") is { } slot)
            yield return new XElement(
                "address", new XAttribute("type", "pci"), new XAttribute("bus", "0x00"), new XAttribute("slot", slot));
    }

    /// <summary>The position in the boot order of the device with these options. libvirt counts from 1.</summary>
    public static XElement? Boot(VmDefinition definition, string options)
    {
        if (DeviceOptions.Value(options, "bootindex") is not { } own)
            return null;
        var position = BootIndexes(definition).Count(other =>
            int.Parse(other, CultureInfo.InvariantCulture) < int.Parse(own, CultureInfo.InvariantCulture)) + 1;
        return new XElement("boot", new XAttribute("order", position.ToString(CultureInfo.InvariantCulture)));
    }

    public static bool HasBootOrder(VmDefinition definition) => BootIndexes(definition).Any();

    private static IEnumerable<string> BootIndexes(VmDefinition definition) =>
        definition.Disks.Select(disk => disk.Options).Concat(definition.Nics.Select(nic => nic.Options))
            .Select(options => DeviceOptions.Value(options, "bootindex")).OfType<string>();
}
