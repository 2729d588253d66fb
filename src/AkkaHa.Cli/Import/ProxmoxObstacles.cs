using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drivers.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>The settings that prevent importing a Proxmox guest, each with its remedy.</summary>
internal static partial class ProxmoxObstacles
{
    /// <summary>The first obstacle among the keys that the operator has not skipped; null if there is none.</summary>
    public static string? First(ResourceId id, ImmutableSortedDictionary<string, string> keys)
    {
        if (ProxmoxFile.IsOn(keys.GetValueOrDefault("template")))
        {
            return $"{id} is a template (template: 1). Linked clones depend on its disks, which must stay read-only. "
                + $"Import a clone instead: 'qm clone {id.Number} NEWID'.";
        }
        if (ProxmoxFile.IsOn(keys.GetValueOrDefault("onboot")))
        {
            return $"{id} starts when its host boots (onboot: 1), so it could run twice. "
                + $"Run 'qm set {id.Number} --onboot 0' first.";
        }
        if (keys.GetValueOrDefault("lock") is { } work)
        {
            return work == "suspended"
                ? $"{id} is suspended to disk (lock: suspended). Resume it in Proxmox and shut it down, "
                    + "or its memory is lost."
                : $"{id} is locked (lock: {work}): a Proxmox task is using its disks. Wait for it to finish. "
                    + $"If no task is running, run 'qm unlock {id.Number}'.";
        }

        foreach (var (key, value) in keys)
        {
            if (Reason(key, value) is { } reason)
            {
                return $"{id} has {key}: {value}, {reason} Remove it in Proxmox "
                    + $"('qm set {id.Number} --delete {key}'), or import the guest without it: --without {key}.";
            }
        }

        return null;
    }

    private static string? Reason(string key, string value) => NumberAtEnd().Replace(key, "") switch
    {
        "tpmstate" => "but imported guests have no TPM: Windows would ask for the BitLocker recovery key.",
        "hostpci" => "a host device that no other node has.",
        // SPICE USB redirection needs no host device.
        "usb" when !value.Split(',').Contains("spice") && !value.Split(',').Contains("host=spice") =>
            "a host device that no other node has.",
        "serial" or "parallel" when value.StartsWith("/dev/", StringComparison.Ordinal) =>
            "a host device that no other node has.",
        "virtiofs" => "a host directory that no other node has.",
        "ivshmem" => "memory shared with other processes on its host.",
        "amd-sev" or "intel-tdx" =>
            "encrypted memory, which is not imported: its disks may hold keys that depend on it.",
        "arch" when value != "x86_64" => "a CPU architecture that the nodes do not have.",
        _ => null,
    };

    [GeneratedRegex(@"\d+\z", RegexOptions.CultureInvariant)]
    private static partial Regex NumberAtEnd();
}
