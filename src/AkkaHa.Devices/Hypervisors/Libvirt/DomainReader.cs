using System.Collections.Immutable;
using System.Globalization;
using System.Xml.Linq;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors.Libvirt;

/// <summary>Reads what a guest is from libvirt's description of a running domain: the way back from <see cref="DomainXml"/>.</summary>
internal static class DomainReader
{
    private const long BytesPerMib = 1024 * 1024;

    // What a guest cannot do without, and no other host could give it.
    private static readonly Dictionary<string, string> _bound = new(StringComparer.Ordinal)
    {
        ["hostdev"] = "a device of this host",
        ["filesystem"] = "a folder of this host",
        ["tpm"] = "a TPM, whose keys lie on this host",
        ["shmem"] = "memory that it shares with others on this host",
        ["memory"] = "a memory module",
        ["lease"] = "a lock of a lock manager",
    };

    // What the definition says, what every guest has, and what makes no difference to what runs inside.
    private static readonly HashSet<string> _kept = new(StringComparer.Ordinal)
    {
        "emulator", "disk", "interface", "controller", "serial", "console", "channel", "input", "video", "memballoon", "audio", "hub", "redirdev", "redirfilter",
    };

    public static FoundGuest Read(string xml)
    {
        var domain = XElement.Parse(xml);
        var devices = domain.Element("devices") ?? new XElement("devices");
        List<string> obstacles = [.. devices.Elements().Select(device => _bound.GetValueOrDefault(device.Name.LocalName)).OfType<string>().Distinct().Select(what => $"has {what}")];
        List<string> losses = [.. devices.Elements().Select(device => device.Name.LocalName).Where(name => !_kept.Contains(name) && !_bound.ContainsKey(name)).Distinct()];
        var name = Text(domain, "name") ?? "";
        var id = FoundGuest.IdOf(name);
        var drives = devices.Elements("disk").Where(disk => Of(disk, "device") is "disk" or "lun" or null).ToList();
        losses.AddRange(devices.Elements("disk").Except(drives).Where(drive => drive.Element("source") is not null).Select(drive => $"the medium in its {Of(drive, "device")}"));
        if (drives.Count == 0)
            obstacles.Add("has no disk");
        if (drives.Any(disk => Of(disk.Element("driver"), "cache") is not ("none" or "directsync")))
            losses.Add("the host's cache of its disks");
        if (domain.Element("cpu")?.Elements("feature").Any() == true)
            losses.Add("single features of its processor");
        return new FoundGuest(name, new ResourceDefinition(
            id ?? ResourceId.Vm(1), Guid.Parse(Text(domain, "uuid")!), Text(domain, "title") ?? name, Memory(domain.Element("memory")), Processors(domain.Element("vcpu")),
            [.. drives.Select(disk => Disk(disk, obstacles))])
        {
            Hardware = new GuestHardware
            {
                Nics = [.. devices.Elements("interface").Select(card => Card(card, obstacles)).OfType<NicDefinition>()],
                Firmware = Firmware(domain.Element("os")),
                Machine = Of(domain.Element("os")?.Element("type"), "machine"),
                Cpu = domain.Element("cpu") is not { } cpu ? null : Of(cpu, "mode") is "host-passthrough" or "maximum" ? "host" : Text(cpu, "model"),
                Sockets = int.TryParse(Of(domain.Element("cpu")?.Element("topology"), "sockets"), NumberStyles.None, CultureInfo.InvariantCulture, out var sockets) ? sockets : null,
                ScsiController = Of(devices.Elements("controller").FirstOrDefault(controller => Of(controller, "type") == "scsi"), "model") switch
                {
                    "lsisas1078" => "megasas",
                    "vmpvscsi" => "pvscsi",
                    "lsilogic" => "lsi",
                    _ => null,
                },
                Display = Of(devices.Element("video")?.Element("model"), "type") switch
                {
                    null or "none" => null,
                    "cirrus" => "cirrus-vga",
                    "vmvga" => "vmware-svga",
                    "virtio" => "virtio-vga",
                    "qxl" => "qxl-vga",
                    _ => "VGA",
                },
                HasLocalTime = Of(domain.Element("clock"), "offset") == "localtime",
                GenerationId = Guid.TryParse(Text(domain, "genid"), out var generation) ? generation : null,
            },
        })
        {
            HasId = id is not null,
            Losses = [.. losses],
            Obstacle = obstacles.Count == 0 ? null : $"It {string.Join(" and ", obstacles.Distinct())}, which HA cannot give it on another node. Take that from it first, or say what it is to be without: akkaha add … --from FILE",
        };
    }

    private static DiskDefinition Disk(XElement disk, List<string> obstacles)
    {
        var source = disk.Element("source");
        var path = Of(source, "file") ?? Of(source, "dev") ?? Network(source);
        if (path is null)
            obstacles.Add($"has a disk of the type {Of(disk, "type")}");
        // HA would take each other guest on that disk for a copy of this one.
        if (disk.Element("shareable") is not null && disk.Element("readonly") is null)
            obstacles.Add("has a disk that it shares with other guests");
        var driver = disk.Element("driver");
        var format = Of(driver, "type") ?? "raw";
        if (!Enum.TryParse<DiskFormat>(format, ignoreCase: true, out var layout))
            obstacles.Add($"has a disk of the format {format}");
        return new DiskDefinition("", path ?? "")
        {
            Format = layout,
            Bus = Of(disk.Element("target"), "bus") switch { "virtio" => DiskBus.Virtio, "scsi" => DiskBus.Scsi, "ide" => DiskBus.Ide, _ => DiskBus.Sata },
            Cache = Of(driver, "cache") == "directsync" ? DiskCache.DirectSync : DiskCache.None,
            Options = Options(
            [
                ("readonly", disk.Element("readonly") is null ? null : "on"),
                ("snapshot", disk.Element("transient") is null ? null : "on"),
                ("discard", Of(driver, "discard")),
                ("detect-zeroes", Of(driver, "detect_zeroes")),
                ("werror", Of(driver, "error_policy")),
                ("rerror", Of(driver, "rerror_policy")),
                ("serial", Text(disk, "serial")),
                ("wwn", Text(disk, "wwn") is { } wwn ? "0x" + wwn : null),
                ("vendor", Text(disk, "vendor")),
                ("product", Text(disk, "product")),
                ("bootindex", Of(disk.Element("boot"), "order")),
            ]),
        };
    }

    private static string? Network(XElement? source)
    {
        var host = source?.Element("host");
        return (Of(source, "protocol"), Of(source, "name")) switch
        {
            ("rbd", { } image) => "rbd:" + image,
            ("nbd", var export) when Of(host, "name") is { } server => $"nbd://{server}:{Of(host, "port") ?? "10809"}/{export}",
            _ => null,
        };
    }

    private static NicDefinition? Card(XElement card, List<string> obstacles)
    {
        var type = Of(card, "type");
        // A network of libvirt is a bridge, too, and tells which while the guest runs.
        var bridge = type == "user" ? NicDefinition.UserNetwork : Of(card.Element("source"), "bridge");
        if (bridge is null)
        {
            obstacles.Add($"has a network card of the type {type}");
            return null;
        }

        var address = card.Element("address");
        return new NicDefinition(bridge, Of(card.Element("mac"), "address") ?? "")
        {
            Model = Of(card.Element("model"), "type") is { } model and not "virtio" ? model : "virtio-net-pci",
            IsUnplugged = Of(card.Element("link"), "state") == "down",
            Options = Options(
            [
                ("host_mtu", Of(card.Element("mtu"), "size")),
                ("bootindex", Of(card.Element("boot"), "order")),
                // Linux names a card after its slot.
                ("addr", Of(address, "type") == "pci" && Of(address, "bus") == "0x00" ? Of(address, "slot") : null),
            ]),
        };
    }

    private static FirmwareDefinition? Firmware(XElement? os)
    {
        var variables = os?.Element("nvram");
        return Text(os, "loader") is not { Length: > 0 } code ? null
            : new FirmwareDefinition(code, (Of(variables?.Element("source"), "file") ?? variables?.Value) is { Length: > 0 } file
                ? new DiskDefinition("", file) { Format = Of(variables, "format") == "qcow2" ? DiskFormat.Qcow2 : DiskFormat.Raw }
                : null);
    }

    private static int Memory(XElement? memory) => memory is null ? 0 : (int)(long.Parse(memory.Value, CultureInfo.InvariantCulture) * Of(memory, "unit") switch
    {
        "b" or "bytes" => 1,
        "MiB" or "M" => BytesPerMib,
        "GiB" or "G" => BytesPerMib * 1024,
        _ => 1024,
    } / BytesPerMib);

    private static int Processors(XElement? processors) =>
        int.TryParse(Of(processors, "current") ?? processors?.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 1;

    private static string Options(IEnumerable<(string Name, string? Value)> options) =>
        string.Join(',', options.Where(option => !string.IsNullOrEmpty(option.Value)).Select(option => DeviceOptions.Write(option.Name, option.Value!)));

    private static string? Of(XElement? element, string attribute) => element?.Attribute(attribute)?.Value;

    private static string? Text(XElement? parent, string element) => parent?.Element(element)?.Value;
}
