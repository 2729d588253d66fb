using System.Xml.Linq;
using AkkaHa.Devices.Drivers.Libvirt.Domains;

namespace AkkaHa.Devices.Drivers.Libvirt.Checks;

/// <summary>Reduces a domain to what <c>domxml-to-native</c> judges correctly and without side effects.</summary>
internal static class DryRunDomain
{
    private const string Name = "akkaha-check";
    private const string AnyPath = "/dev/null";

    // For a NIC, libvirt would create a tap device and run its script, and it would open a host device. A kind that is
    // unknown here may do the like.
    private static readonly HashSet<string> _harmlessDevices =
    [
        "emulator", "controller", "filesystem", "serial", "console", "parallel", "channel", "redirdev", "redirfilter",
        "smartcard", "input", "hub", "graphics", "video", "sound", "audio", "watchdog", "memballoon", "rng", "panic",
        "memory", "iommu", "vsock",
    ];

    // Labels and NUMA placement need steps that only a real start takes. The others would only make domains differ.
    private static readonly HashSet<string> _omitted =
        ["seclabel", "numatune", "uuid", "genid", "title", "description", "metadata", "sysinfo"];

    /// <summary>The reduced XML. It is the same for domains that differ only in their names and files.</summary>
    public static string Of(XElement original)
    {
        var domain = new XElement(original);
        domain.SetElementValue("name", Name);
        domain.Elements().Where(each => _omitted.Contains(each.Name.LocalName)).Remove();
        domain.Descendants("seclabel").Concat(domain.Elements("os").Elements("smbios")).Remove();
        domain.Elements("vcpu").Attributes("placement").Remove();
        domain.Devices().Where(device => !IsHarmless(device)).Remove();
        var withFiles = domain.Devices().Where(device => device.Name.LocalName is "disk" or "serial" or "console");
        foreach (var path in withFiles.Descendants("source").Concat(domain.Devices().Elements("log")).Attributes())
        {
            if (path.Name.LocalName is "file" or "dev" or "path")
                path.Value = AnyPath;
        }

        foreach (var nvram in domain.Elements("os").Elements("nvram").Where(each => each.Value.StartsWith('/')))
            nvram.Value = AnyPath;
        return domain.Text();
    }

    /// <summary>The same machine without any device or setting.</summary>
    public static string Empty(XElement domain) => new XElement(
        "domain",
        domain.Attribute("type"),
        new XElement("name", Name),
        new XElement("memory", new XAttribute("unit", "MiB"), 256),
        new XElement("os", domain.Elements("os").Elements("type")),
        new XElement("devices", domain.Devices("emulator"))).Text();

    private static bool IsHarmless(XElement device) => device.Name.LocalName switch
    {
        "disk" => !HostDevices.IsOptional(device) && DomainImages.Layers(device).All(
            image => image.Get("type") is "file" or "block" or "network" && image.Get("source", "fdgroup") is null),
        "tpm" => device.Get("backend", "type") == "emulator",
        var kind => _harmlessDevices.Contains(kind),
    };
}
