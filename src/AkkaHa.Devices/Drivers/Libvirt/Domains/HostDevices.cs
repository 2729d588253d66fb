using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Devices.Linux.Host;

namespace AkkaHa.Devices.Drivers.Libvirt.Domains;

/// <summary>Finds passed-through devices in sysfs.</summary>
internal static class HostDevices
{
    private static readonly BusDevices _buses = new();

    /// <summary>Reports the passed-through devices of a domain that this host lacks.</summary>
    public static IEnumerable<string> Missing(XElement domain, IReadOnlyDictionary<string, string> pciModels)
    {
        // The same address may hold another device here, such as the host's own NIC.
        foreach (var (address, model) in pciModels.Where(pci => PciModel(pci.Key) != pci.Value))
            yield return $"<hostdev> needs the PCI device {model} at {address} (install one, or detach it)";
        var usb = domain.Devices("hostdev").Where(device => !IsOptional(device)).Select(UsbModel);
        foreach (var model in usb.OfType<string>().Where(model => !_buses.HasUsb(model)))
            yield return $"<hostdev> needs the USB device {model} (plug one in, or set startupPolicy='optional')";
    }

    public static bool IsOptional(XElement device) => device.Get("source", "startupPolicy") == "optional";

    /// <summary>The host addresses of a domain's PCI devices, such as <c>0000:03:00.0</c>.</summary>
    public static IEnumerable<string> PciAddresses(XElement domain) =>
        from device in domain.Devices()
        where (device.Name.LocalName, device.Get("type")) is ("hostdev", "pci") or ("interface", "hostdev")
        from address in device.Elements("source").Elements("address")
        select Hex($"{address.Get("domain")}:{address.Get("bus")}:{address.Get("slot")}.{address.Get("function")}");

    /// <summary>Vendor and device id at an address; null if nothing is there.</summary>
    public static string? PciModel(string address) => _buses.PciModel(address);

    /// <summary>Vendor and product id of a <c>hostdev</c>; null if it names none.</summary>
    public static string? UsbModel(XElement device) =>
        device.Element("source") is var source && source.Get("vendor", "id") is { } vendor
            ? Hex($"{vendor}:{source.Get("product", "id")}")
            : null;

    public static bool HasInterface(string name) =>
        File.ReadLines("/proc/self/net/dev").Any(line => line.Split(':')[0].Trim() == name);

    /// <summary>The size of the kernel's default huge page; 0 if it has none.</summary>
    public static long DefaultHugePageKib() => File.ReadLines("/proc/meminfo")
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Select(row => row is ["Hugepagesize:", var kib, _] ? long.Parse(kib, CultureInfo.InvariantCulture) : 0).Max();

    private static string Hex(string text) => text.Replace("0x", "", StringComparison.Ordinal);
}
