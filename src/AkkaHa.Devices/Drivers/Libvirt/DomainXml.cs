using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Drivers.Libvirt;

/// <summary>Generates libvirt's domain XML from a definition.</summary>
internal static class DomainXml
{
    private static readonly XNamespace Qemu = "http://libvirt.org/schemas/domain/qemu/1.0";

    /// <summary>Why the definition cannot be expressed as a domain; null if it can.</summary>
    public static string? Refusal(VmDefinition definition) =>
        definition.Disks.Count == 0 ? "it has no disk."
        : definition.ExtraArguments.Count > 0 ? "it has extra QEMU arguments, which require the hypervisor type qemu."
        : definition.Disks.FirstOrDefault(d => d.IsRemote && Network(d.Path) is null) is { } unsupported
            ? $"libvirt can reach its disk {unsupported.Path} only as rbd:POOL/IMAGE or nbd://HOST:PORT/EXPORT."
        : definition.Disks.Select(d => d.Options).Concat(definition.Nics.Select(n => n.Options))
            .Select(DeviceDetails.FirstUnsupported).FirstOrDefault(o => o is not null) is { } option
            ? $"it has a device with the option {option}, which requires the hypervisor type qemu."
        : null;

    /// <summary>The XML of a transient domain: libvirt forgets it when it stops, and never autostarts it.</summary>
    public static string Of(VmDefinition definition, Token token, LibvirtSettings settings) => new XElement(
        "domain",
        new XAttribute("type", settings.Accelerator == "kvm" ? "kvm" : "qemu"),
        new XAttribute(XNamespace.Xmlns + "qemu", Qemu),
        new XElement("name", definition.GuestName),
        new XElement("uuid", definition.Uuid),
        new XElement("memory", new XAttribute("unit", "MiB"), definition.MemoryMib),
        new XElement("vcpu", definition.Cpus),
        new XElement(
            "os",
            new XElement("type", new XAttribute("machine", definition.Machine ?? settings.Machine), "hvm"),
            Firmware(definition),
            DeviceDetails.HasBootOrder(definition) ? null : new XElement("boot", new XAttribute("dev", "hd"))),
        definition.GenerationId is { } generation ? new XElement("genid", generation) : null,
        definition.HasLocalTime ? new XElement("clock", new XAttribute("offset", "localtime")) : null,
        Topology(definition.Cpus, definition.Sockets ?? 1),
        new XElement("features", new XElement("acpi"), new XElement("apic")),
        new XElement("on_poweroff", "destroy"),
        new XElement("on_reboot", "restart"),
        new XElement("on_crash", "destroy"),
        new XElement(
            "devices",
            definition.Disks.Select((disk, i) => Disk(definition, disk, i)),
            definition.Disks.Any(d => d.Bus == DiskBus.Scsi)
                ? new XElement(
                    "controller",
                    new XAttribute("type", "scsi"),
                    new XAttribute("model", Controller(definition.ScsiController)))
                : null,
            definition.Nics.Select(nic => Nic(definition, nic)),
            new XElement(
                "serial",
                new XAttribute("type", "file"),
                new XElement(
                    "source",
                    new XAttribute("path", Path.Combine(settings.RunDirectory, definition.GuestName + ".serial")),
                    new XAttribute("append", "on"))),
            definition.HasAgent
                ? new XElement(
                    "channel",
                    new XAttribute("type", "unix"),
                    new XElement(
                        "target", new XAttribute("type", "virtio"), new XAttribute("name", "org.qemu.guest_agent.0")))
                : null,
            new XElement("video", new XElement("model", new XAttribute("type", Video(definition.Display)))),
            new XElement("memballoon", new XAttribute("model", "none"))),
        new XElement(
            Qemu + "commandline",
            Argument("-fw_cfg"),
            Argument(LibvirtProcess.NodeArgument(settings.Node)),
            definition.Cpu is { } cpu ? new[] { Argument("-cpu"), Argument(CpuModel.ForQemu(cpu)) } : null,
            new XElement(
                Qemu + "env",
                new XAttribute("name", GuestToken.Variable),
                new XAttribute("value", GuestToken.Format(token)))))
        .ToString();

    /// <summary>libvirt's name for the disk at that position in a hardware record.</summary>
    public static string TargetOf(DiskBus bus, int index) => Bus(bus).Prefix + (char)('a' + index);

    private static (string Prefix, string Name) Bus(DiskBus bus) => bus switch
    {
        DiskBus.Ide => ("hd", "ide"),
        DiskBus.Scsi => ("sd", "scsi"),
        DiskBus.Sata => ("sd", "sata"),
        _ => ("vd", "virtio"),
    };

    // libvirt would give each CPU its own socket, and desktop editions of Windows use at most two sockets.
    private static XElement Topology(int cpus, int sockets) => new(
        "cpu",
        new XElement(
            "topology",
            new XAttribute("sockets", sockets),
            new XAttribute("cores", cpus / sockets),
            new XAttribute("threads", 1)));

    private static XElement Argument(string value) => new(Qemu + "arg", new XAttribute("value", value));

    private static IEnumerable<XElement> Firmware(VmDefinition definition)
    {
        if (definition.Firmware is not { } firmware)
            yield break;
        yield return new XElement("loader", new XAttribute("readonly", "yes"), new XAttribute("type", "pflash"), firmware.Code);
        if (firmware.Variables is { } variables)
            yield return new XElement("nvram", variables);
    }

    // Maps the names of Proxmox and QEMU to libvirt's.
    private static string Controller(string? name) => name switch
    {
        null or "virtio-scsi-pci" => "virtio-scsi",
        "megasas" => "lsisas1078",
        "pvscsi" => "vmpvscsi",
        _ => "lsilogic",
    };

    private static string Video(string? display) => display switch
    {
        null => "none",
        "cirrus-vga" => "cirrus",
        "vmware-svga" => "vmvga",
        "virtio-vga" => "virtio",
        "qxl-vga" => "qxl",
        _ => "vga",
    };

    private static XElement Disk(VmDefinition definition, VmDisk disk, int index)
    {
        var (type, source) = disk.IsRemote ? ("network", Network(disk.Path)!)
            : disk.Path.StartsWith("/dev/", StringComparison.Ordinal)
                ? ("block", new XElement("source", new XAttribute("dev", disk.Path)))
            : ("file", new XElement("source", new XAttribute("file", disk.Path)));
        return new XElement(
            "disk",
            new XAttribute("type", type),
            new XAttribute("device", "disk"),
            new XElement(
                "driver",
                new XAttribute("name", "qemu"),
                new XAttribute("type", disk.Format.ToString().ToLowerInvariant()),
                new XAttribute("cache", disk.Cache == DiskCache.DirectSync ? "directsync" : "none"),
                DeviceDetails.Driver(disk.Options)),
            source,
            new XElement(
                "target", new XAttribute("dev", TargetOf(disk.Bus, index)), new XAttribute("bus", Bus(disk.Bus).Name)),
            DeviceDetails.Boot(definition, disk.Options),
            DeviceDetails.Disk(disk.Options));
    }

    /// <summary>The <c>source</c> of a network disk; null if libvirt has no equivalent of the path.</summary>
    private static XElement? Network(string path)
    {
        if (path.StartsWith("rbd:", StringComparison.Ordinal))
        {
            // Monitors and key come from the host's ceph.conf and keyring.
            return path.Contains('@', StringComparison.Ordinal) || path.IndexOf(':', 4) >= 0
                ? null
                : new XElement("source", new XAttribute("protocol", "rbd"), new XAttribute("name", path[4..]));
        }

        if (!Uri.TryCreate(path, UriKind.Absolute, out var uri) || !IsNbdServer(uri))
            return null;
        const int DefaultPort = 10809;
        var port = uri.Port > 0 ? uri.Port : DefaultPort;
        return new XElement(
            "source",
            new XAttribute("protocol", "nbd"),
            new XAttribute("name", uri.AbsolutePath.TrimStart('/')),
            new XElement(
                "host",
                new XAttribute("name", HostText.Bare(uri.Host)),
                new XAttribute("port", port.ToString(CultureInfo.InvariantCulture))));
    }

    private static bool IsNbdServer(Uri uri) => uri.Scheme is "nbd" or "nbd+tcp" && uri.Host.Length > 0;

    private static XElement Nic(VmDefinition definition, NicDefinition nic) => new(
        "interface",
        new XAttribute("type", nic.Bridge == NicDefinition.UserNetwork ? "user" : "bridge"),
        nic.Bridge == NicDefinition.UserNetwork ? null : new XElement("source", new XAttribute("bridge", nic.Bridge)),
        new XElement("mac", new XAttribute("address", nic.Mac)),
        new XElement("model", new XAttribute("type", nic.Model)),
        DeviceDetails.Boot(definition, nic.Options),
        DeviceDetails.Nic(nic));
}
