using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Node.Hocon;
using AkkaHa.Node.Hocon.Syntax;

namespace AkkaHa.Node.Settings;

/// <summary>
/// Reads what a guest is from a HOCON file: <c>name</c>, <c>uuid</c>, <c>memory</c>, <c>cpus</c>, <c>disks</c>, <c>nics</c>, <c>firmware</c>,
/// <c>machine</c>, <c>cpu</c>, <c>sockets</c>, <c>scsi-controller</c>, <c>display</c>, <c>local-time</c>, <c>extra-arguments</c>. Disks and cards come in the order of their names.
/// </summary>
public static partial class GuestReader
{
    private const long BytesPerMib = 1024 * 1024;
    private const int MaxCpus = 4096;

    /// <summary>Reads a file once, since it may be a pipe.</summary>
    /// <returns>What puts the file's settings into a definition; what it does not name stays as it is.</returns>
    /// <exception cref="SettingsException">The file cannot be read, or says something that cannot be.</exception>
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
            Name = guest.Has("name") ? guest.Text("name") : into.Name,
            Uuid = guest.Has("uuid") ? Uuid(guest) : into.Uuid,
            MemoryMib = guest.Has("memory") ? Memory(guest) : into.MemoryMib,
            Cpus = guest.Has("cpus") ? guest.Number("cpus", 1, MaxCpus) : into.Cpus,
            Disks = guest.Has("disks") ? [.. Ordered(guest, "disks").Select(Disk)] : into.Disks,
            Hardware = into.Hardware with
            {
                Nics = guest.Has("nics") ? [.. Ordered(guest, "nics").Select((nic, i) => Nic(nic, into.Id, i))] : into.Hardware.Nics,
                Firmware = guest.Has("firmware") ? Firmware(guest.Child("firmware")) : into.Hardware.Firmware,
                ExtraArguments = guest.Has("extra-arguments") ? guest.Texts("extra-arguments") : into.Hardware.ExtraArguments,
                Machine = guest.Has("machine") ? guest.Text("machine") : into.Hardware.Machine,
                Cpu = guest.Has("cpu") ? guest.Text("cpu") : into.Hardware.Cpu,
                Sockets = guest.Has("sockets") ? guest.Number("sockets", 1, MaxCpus) : into.Hardware.Sockets,
                ScsiController = guest.Has("scsi-controller") ? guest.Text("scsi-controller") : into.Hardware.ScsiController,
                Display = guest.Has("display") ? guest.Text("display") : into.Hardware.Display,
                HasLocalTime = guest.Has("local-time") ? guest.Flag("local-time") : into.Hardware.HasLocalTime,
            },
        };
        guest.RefuseUnknown();
        return read;
    }

    private static int Memory(Section guest) => guest.Bytes("memory") is >= BytesPerMib and var bytes
        ? (int)Math.Min(bytes / BytesPerMib, int.MaxValue)
        : throw guest.Wrong("memory", "is less than 1 MiB, which no guest runs in; expected a size with its unit, such as 512MiB or 4GiB");

    private static IEnumerable<Section> Ordered(Section guest, string key) =>
        guest.Children(key).OrderBy(child => child.Key, StringComparer.Ordinal).Select(child => child.Value);

    private static Guid Uuid(Section guest) =>
        Guid.TryParse(guest.Text("uuid"), out var uuid) ? uuid : throw guest.Wrong("uuid", "is no UUID; expected one such as 6a3ff6a5-6f0a-4e4c-b9c1-0d1c3d6e0101");

    private static DiskDefinition Disk(Section disk) => new(disk.Text("storage"), disk.Text("path"))
    {
        Format = disk.Has("format") ? disk.Choice("format", "raw", "qcow2", "vmdk") switch { "qcow2" => DiskFormat.Qcow2, "vmdk" => DiskFormat.Vmdk, _ => DiskFormat.Raw } : DiskDefinition.FormatOfName(disk.Text("path")),
        Bus = disk.Has("bus") ? disk.Choice("bus", "virtio", "scsi", "ide", "sata") switch { "ide" => DiskBus.Ide, "scsi" => DiskBus.Scsi, "sata" => DiskBus.Sata, _ => DiskBus.Virtio } : DiskBus.Virtio,
        // There is no mode that caches in the host: it would lose acknowledged writes with the node.
        Cache = disk.Has("cache") && disk.Choice("cache", "none", "directsync") == "directsync" ? DiskCache.DirectSync : DiskCache.None,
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
        var definition = new NicDefinition(nic.Text("bridge"), mac) { IsUnplugged = nic.Has("unplugged") && nic.Flag("unplugged"), Options = Options(nic, DeviceOptions.CardProblem) };
        return nic.Has("model") ? definition with { Model = nic.Text("model") } : definition;
    }

    private static FirmwareDefinition Firmware(Section firmware) =>
        new(firmware.Text("code"), firmware.Has("variables") ? Disk(firmware.Child("variables")) : null);

    /// <summary>A locally administered address that follows from the resource: the same wherever it runs.</summary>
    public static string MacOf(ResourceId id, int number) =>
        string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"52:54:{number & 0xff:x2}:{(id.Number >> 16) & 0xff:x2}:{(id.Number >> 8) & 0xff:x2}:{id.Number & 0xff:x2}");

    /// <summary>Whether a text is the address of a network card.</summary>
    public static bool IsMac(string text) => MacPattern().IsMatch(text);

    [GeneratedRegex(@"\A([0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}\z", RegexOptions.CultureInvariant)]
    private static partial Regex MacPattern();
}
