using System.Collections.Immutable;
using System.Globalization;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>
/// Reads the disks of a Proxmox guest, and adds a note for each setting that is not imported as it is.
/// </summary>
internal sealed partial class ProxmoxDisks(
    ResourceId id, ImmutableSortedDictionary<string, ProxmoxStorage> storages, ImmutableList<string>.Builder notes)
{
    private const double BytesPerMib = 1024 * 1024;

    // The order in which Proxmox searches for the boot disk of a guest without a boot order.
    private static readonly string[] _buses = ["ide", "scsi", "virtio", "sata"];

    // Proxmox's disk options, with their names in QEMU.
    private static readonly ImmutableDictionary<string, string> _options = new Dictionary<string, string>
    {
        ["ro"] = "readonly",
        ["snapshot"] = "snapshot",
        ["discard"] = "discard",
        ["werror"] = "werror",
        ["rerror"] = "rerror",
        ["serial"] = "serial",
        ["model"] = "model",
        ["wwn"] = "wwn",
        ["vendor"] = "vendor",
        ["product"] = "product",
        ["ssd"] = "rotation_rate",
    }.ToImmutableDictionary();

    public static bool IsDrive(string key) => DriveKey().IsMatch(key);

    /// <summary>Whether a drive is a CD-ROM drive. This includes the cloud-init drive.</summary>
    public static bool IsCd(string value) => ProxmoxValue.Parse(value) is var drive
        && (drive.Option("media") == "cdrom" || drive.Main is "none" or "cdrom");

    /// <summary>The keys of the disks, boot disk first.</summary>
    public static IEnumerable<string> Ordered(ImmutableSortedDictionary<string, string> keys, ImmutableList<string> bootOrder) =>
        keys.Keys.Where(key => IsDrive(key) && !IsCd(keys[key]))
            .OrderBy(key => bootOrder.IndexOf(key) is >= 0 and var place ? place : int.MaxValue)
            .ThenBy(key => Array.IndexOf(_buses, Bus(key))).ThenBy(Number);

    /// <summary>
    /// Parses the value of a key such as <c>scsi0</c>. <paramref name="place"/> holds the QEMU options for the disk's
    /// boot index and bus address.
    /// </summary>
    public DiskDefinition Read(string key, string text, IEnumerable<string> place)
    {
        var value = ProxmoxValue.Parse(text);
        if (value.Option("cache") is { } cache and not ("none" or "directsync"))
            notes.Add($"{key}: cache={cache} would lose writes if the node fails; changed to none.");
        return Volume(key, value) with
        {
            Bus = Bus(key) switch
            {
                "virtio" => DiskBus.Virtio,
                "scsi" => DiskBus.Scsi,
                "sata" => DiskBus.Sata,
                _ => DiskBus.Ide,
            },
            Cache = value.Option("cache") == "directsync" ? DiskCache.DirectSync : DiskCache.None,
            Options = string.Join(',', Options(value).Concat(place)),
        };
    }

    /// <summary>A disk's image and its storage.</summary>
    public DiskDefinition Volume(string key, ProxmoxValue value)
    {
        var text = value.Main.Length > 0 ? value.Main : value.Option("file") ?? value.Option("volume") ?? "";
        if (text.StartsWith('/') || text.Split(':', 2) is not [{ Length: > 0 } name, { Length: > 0 } volume])
        {
            throw new FormatException(
                $"{id} cannot be highly available: its disk {key} ('{text}') is not on shared storage.");
        }
        if (!storages.TryGetValue(name, out var storage))
        {
            throw new FormatException(
                $"{id}: the storage '{name}' of its disk {key} is not in the storage configuration "
                + $"({string.Join(", ", storages.Keys)}).");
        }
        if (!storage.IsShared)
        {
            throw new FormatException(
                $"{id} cannot be highly available: its disk {key} is on '{name}' of type {storage.Type}, "
                + "which no other node can reach. Move the disk to shared storage first ('qm move-disk').");
        }
        if (storage.Keyring is { } keyring)
            notes.Add($"{key}: every node needs the Ceph keyring {keyring}.");
        return new DiskDefinition(name, storage.PathOf(volume)) { Format = storage.FormatOf(volume) };
    }

    public static string Bus(string key) => key.TrimEnd("0123456789".ToCharArray());

    public static int Number(string key) => int.Parse(key.AsSpan(Bus(key).Length), CultureInfo.InvariantCulture);

    private static IEnumerable<string> Options(ProxmoxValue value)
    {
        foreach (var (name, setting) in value.Options)
        {
            if (_options.TryGetValue(name, out var option))
            {
                var text = name switch
                {
                    "ro" or "snapshot" => ProxmoxFile.IsOn(setting) ? "on" : null,
                    "ssd" => ProxmoxFile.IsOn(setting) ? "1" : null,
                    "serial" or "model" => Uri.UnescapeDataString(setting),
                    _ => setting,
                };
                if (text is not null)
                    yield return DeviceOptions.Write(option, text);
            }
            else if (Limit().Match(name) is { Success: true } limit)
            {
                yield return Throttling(limit, setting);
            }
        }

        // With discard on, Proxmox also unmaps the blocks that a guest fills with zeroes.
        if (value.Option("discard") == "on" && (value.Option("detect_zeroes") is null || value.Has("detect_zeroes")))
            yield return "detect-zeroes=unmap";
    }

    // "mbps_rd_max" in MB is "throttling.bps-read-max" in bytes.
    private static string Throttling(Match limit, string setting)
    {
        var what = limit.Groups["what"].Value;
        var direction = limit.Groups["way"].Value switch { "_rd" => "read", "_wr" => "write", _ => "total" };
        var rest = limit.Groups["rest"].Value.Replace('_', '-');
        var value = what == "mbps" && double.TryParse(setting, NumberStyles.Float, CultureInfo.InvariantCulture, out var mib)
            ? ((long)(mib * BytesPerMib)).ToString(CultureInfo.InvariantCulture)
            : setting;
        return DeviceOptions.Write(
            $"throttling.{(what == "iops" ? "iops" : "bps")}-{direction}{(rest == "-length" ? "-max-length" : rest)}", value);
    }

    [GeneratedRegex(@"\A(scsi|virtio|ide|sata)\d+\z", RegexOptions.CultureInvariant)]
    private static partial Regex DriveKey();

    [GeneratedRegex(@"\A(?<what>mbps|bps|iops)(?<way>_rd|_wr)?(?<rest>_max|_max_length|_length)?\z", RegexOptions.CultureInvariant)]
    private static partial Regex Limit();
}
