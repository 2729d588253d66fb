using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Node.GuestProperties;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Settings;

/// <summary>Reads a guest from a HOCON file. Disks and NICs are ordered by their names.</summary>
internal static partial class GuestReader
{
    /// <summary>Reads a file once, since it may be a pipe.</summary>
    /// <returns>A function that applies the file to a definition. Omitted settings stay unchanged.</returns>
    /// <exception cref="SettingsException">The file cannot be read or is invalid.</exception>
    public static Func<ResourceDefinition, ResourceDefinition> ReadFile(string path)
    {
        try
        {
            var config = HoconConfigurationFactory.FromFile(path);
            return into => Read(config, path, into);
        }
        catch (Exception e) when (e is HoconParserException or IOException or UnauthorizedAccessException)
        {
            throw new SettingsException($"{path} cannot be read: {e.Message}", e);
        }
    }

    private static ResourceDefinition Read(Config config, string source, ResourceDefinition into)
    {
        var guest = new SettingsFile(source, config, new HoconObject(SourcePosition.None, [])).Root;
        var read = into with
        {
            Uuid = guest.Has("uuid") ? Uuid(guest) : into.Uuid,
            Disks = guest.Has("disks") ? [.. Ordered(guest, "disks").Select(Disk)] : into.Disks,
            Hardware = into.Hardware with
            {
                Nics = guest.Has("nics")
                    ? [.. Ordered(guest, "nics").Select((nic, i) => Nic(nic, into.Id, i))]
                    : into.Hardware.Nics,
                Firmware = guest.Has("firmware") ? Firmware(guest.Child("firmware")) : into.Hardware.Firmware,
            },
        };
        read = GuestPropertyTable.All.Aggregate(read, (definition, property) => property.FromFile(definition, guest));
        guest.RefuseUnknown();
        return read;
    }

    private static IEnumerable<Section> Ordered(Section guest, string key) =>
        guest.Children(key).OrderBy(child => child.Key, StringComparer.Ordinal).Select(child => child.Value);

    private static Guid Uuid(Section guest) =>
        Guid.TryParse(guest.Text("uuid"), out var uuid)
            ? uuid
            : throw guest.Wrong("uuid", "is not a UUID; expected one such as 6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101");

    private static DiskDefinition Disk(Section disk) => new(disk.Text("storage"), disk.Text("path"))
    {
        Format = disk.Has("format")
            ? disk.Choice("format", "raw", "qcow2", "vmdk") switch
            {
                "qcow2" => DiskFormat.Qcow2,
                "vmdk" => DiskFormat.Vmdk,
                _ => DiskFormat.Raw,
            }
            : DiskDefinition.FormatOfName(disk.Text("path")),
        Bus = disk.Has("bus")
            ? disk.Choice("bus", "virtio", "scsi", "ide", "sata") switch
            {
                "ide" => DiskBus.Ide,
                "scsi" => DiskBus.Scsi,
                "sata" => DiskBus.Sata,
                _ => DiskBus.Virtio,
            }
            : DiskBus.Virtio,
        // No mode uses the host's cache, which would lose acknowledged writes when the node fails.
        Cache = disk.Has("cache") && disk.Choice("cache", "none", "directsync") == "directsync"
            ? DiskCache.DirectSync
            : DiskCache.None,
        Options = Options(disk, DeviceOptions.DiskProblem),
    };

    private static string Options(Section device, Func<string, string?> problem)
    {
        var options = device.Has("options") ? device.Text("options") : "";
        return problem(options) is { } wrong ? throw device.Wrong("options", $"is '{options}': {wrong}") : options;
    }

    private static NicDefinition Nic(Section nic, ResourceId id, int number)
    {
        var mac = nic.Has("mac") ? nic.Text("mac") : MacOf(id, number);
        if (!IsMac(mac))
            throw nic.Wrong("mac", $"is '{mac}'; expected an address such as 52:54:00:12:34:56");
        var definition = new NicDefinition(nic.Text("bridge"), mac)
        {
            IsUnplugged = nic.Has("unplugged") && nic.Flag("unplugged"),
            Options = Options(nic, DeviceOptions.NicProblem),
        };
        return nic.Has("model") ? definition with { Model = nic.Text("model") } : definition;
    }

    private static FirmwareDefinition Firmware(Section firmware) =>
        new(firmware.Text("code"), firmware.Has("variables") ? Disk(firmware.Child("variables")) : null);

    /// <summary>
    /// A locally administered MAC address derived from the resource id, so it is the same on every node.
    /// </summary>
    public static string MacOf(ResourceId id, int number) =>
        string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"52:54:{number & 0xff:x2}:{(id.Number >> 16) & 0xff:x2}:{(id.Number >> 8) & 0xff:x2}:{id.Number & 0xff:x2}");

    /// <summary>Whether the text is a MAC address.</summary>
    public static bool IsMac(string text) => MacPattern().IsMatch(text);

    [GeneratedRegex(@"\A([0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}\z", RegexOptions.CultureInvariant)]
    private static partial Regex MacPattern();
}
