using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Libvirt.Domains;
using AkkaHa.Devices.Inventory;

namespace AkkaHa.Devices.Drivers.Libvirt.Copies;

/// <summary>
/// Derives the XML of a rehearsal's copy. It keeps only the devices that are known to reach nothing outside the
/// copy, so one that a later libvirt adds is left out.
/// </summary>
internal sealed class CopyDomain
{
    private const string AgentPort = "org.qemu.guest_agent.0";

    private static readonly XNamespace Qemu = "http://libvirt.org/schemas/domain/qemu/1.0";

    private static readonly string[] Position = ["alias", "address", "boot"];

    private static readonly string[] DiskIdentity =
        ["target", "serial", "wwn", "vendor", "product", "geometry", "blockio", "iotune"];

    private readonly List<string> _omitted = [];

    /// <summary>Builds the copy. Its <see cref="WritableDisks"/> have no source yet.</summary>
    public CopyDomain(XElement guest, NodeName node, string directory)
    {
        Xml = new XElement(guest);
        Xml.SetElementValue("name", RehearsalCopy.NameOn(node));
        Xml.SetElementValue("uuid", RehearsalCopy.UuidOn(node));
        Xml.SetElementValue("title", $"AkkaHa's rehearsal of {guest.DomainName()}");
        Xml.SetElementValue("on_crash", "preserve");
        Xml.Elements("metadata").Remove();
        // libvirt requires this entry to be the domain's UUID.
        Xml.Elements("sysinfo").Descendants("entry").Where(entry => entry.Get("name") == "uuid").Remove();
        IsolateFirmware(Xml.Element("os"), Path.Combine(directory, "nvram.fd"));
        IsolateCommandLine();
        Xml.Element("devices")?.ReplaceNodes(guest.Devices().Select(Isolated).ToList());
    }

    public XElement Xml { get; }

    /// <summary>What the guest has and the copy lacks.</summary>
    public IReadOnlyCollection<string> Omitted => _omitted;

    public static IEnumerable<XElement> WritableDisks(XElement domain) => domain.Devices("disk").Where(IsWritten);

    public static XElement? Agent(XElement domain) =>
        domain.Devices("channel").Elements("target").FirstOrDefault(target => target.Get("name") == AgentPort);

    /// <summary>An element with attributes, given as names and values in turn.</summary>
    public static XElement Element(XName name, params string[] attributes) =>
        new(name, attributes.Chunk(2).Select(pair => new XAttribute(pair[0], pair[1])));

    /// <summary>Gives a headless PC a screen, on which at least its firmware and boot loader show.</summary>
    public void AddScreen()
    {
        var hasScreen = Xml.Devices("video").Any(video => video.Get("model", "type") != "none");
        if (hasScreen || Xml.Element("os").Get("type", "arch") is not (null or "x86_64" or "i686"))
            return;
        Xml.Devices("video").Remove();
        Xml.Element("devices")?.Add(new XElement("video", Element("model", "type", "vga")));
    }

    private static bool IsWritten(XElement disk) =>
        disk.IsWritable() && (disk.Get("device") != "floppy" || disk.Element("source") is not null);

    private static bool IsEmulated(XElement device) => device.Name.LocalName switch
    {
        "emulator" or "controller" or "video" or "sound" or "memballoon" or "panic" or "iommu" or "hub" => true,
        "disk" => !IsWritten(device),
        "input" => device.Element("source") is null,
        "rng" => device.Get("backend", "model") != "egd",
        "memory" => !device.Descendants("path").Any(),
        "redirfilter" => true,
        "redirdev" or "smartcard" => device.Get("type") == "spicevmc",
        _ => false,
    };

    private XElement? Isolated(XElement device) => (device.Name.LocalName, device.Get("type")) switch
    {
        _ when IsEmulated(device) => device,
        ("disk", _) => Disk(device),
        ("interface", not "hostdev") => Nic(device),
        ("channel", _) when device.Get("target", "name") == AgentPort => Rebuilt(device, "unix", "target"),
        ("channel", _) when device.Get("target", "type") == "virtio" => Rebuilt(device, "null", "target"),
        ("serial" or "parallel" or "console", _) => Rebuilt(device, "null", "target"),
        ("graphics", "egl-headless") => device,
        ("graphics", "vnc" or "spice") =>
            With(Rebuilt(device, device.Get("type")!, "gl"), Element("listen", "type", "none")),
        ("audio", _) => With(Rebuilt(device, "none"), device.Attribute("id")),
        // The action 'dump' would leave the copy's memory on the host.
        ("watchdog", _) => new("watchdog", device.Attribute("model"), device.Elements()),
        ("tpm", _) when device.Get("backend", "type") == "emulator" => Tpm(new(device)),
        _ => Omit($"<{device.Name.LocalName}>"),
    };

    private static XElement Disk(XElement disk) => With(
        Rebuilt(disk, "file", DiskIdentity),
        new XAttribute("device", disk.Get("device") == "floppy" ? "floppy" : "disk"),
        disk.Attribute("model"),
        Element("driver", "name", "qemu", "type", "qcow2"));

    // The guest finds its NIC where it was. Even with a link, frames would reach only the host's discard port.
    private static XElement Nic(XElement nic) => With(
        Rebuilt(nic, "udp", "mac", "model", "rom", "acpi"),
        With(
            Element("source", "address", "127.0.0.1", "port", "9"),
            Element("local", "address", "127.0.0.1", "port", "0")),
        Element("link", "state", "down"));

    // Without a source, libvirt keeps the state under the copy's own UUID.
    private static XElement Tpm(XElement tpm)
    {
        tpm.Elements("backend").Elements("source").Remove();
        return tpm;
    }

    private static XElement Rebuilt(XElement device, string type, params string[] kept) => With(
        Element(device.Name, "type", type),
        device.Elements().Where(child => kept.Concat(Position).Contains(child.Name.LocalName)));

    private static XElement With(XElement element, params object?[] content)
    {
        element.Add(content);
        return element;
    }

    private XElement? Omit(string what)
    {
        _omitted.Add(what);
        return null;
    }

    private void IsolateFirmware(XElement? os, string variables)
    {
        if (os?.Element("loader") is { Value.Length: > 0 } loader && loader.Get("type") == "pflash")
            loader.SetAttributeValue("readonly", "yes");
        os?.Element("varstore")?.SetAttributeValue("path", variables);
        if (os?.Element("nvram") is not { } nvram)
            return;
        if (nvram.Get("type") is not (null or "file"))
            Omit("UEFI variables");
        nvram.SetAttributeValue("type", null);
        nvram.Value = variables;
    }

    private void IsolateCommandLine()
    {
        var arguments = Xml.Elements(Qemu + "commandline").Elements(Qemu + "arg").Select(arg => arg.Get("value") ?? "")
            .ToList();
        var kept = RehearsalCopy.Harmless(arguments);
        if (kept.Count + (2 * arguments.Count(LibvirtProcess.IsNodeArgument)) < arguments.Count)
            Omit("extra QEMU arguments");
        Xml.Elements(Qemu + "commandline").Remove();
        if (kept.Count > 0)
            Xml.Add(new XElement(Qemu + "commandline", kept.Select(value => Element(Qemu + "arg", "value", value))));
    }
}
