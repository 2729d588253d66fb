using System.Collections.Immutable;
using System.Text.RegularExpressions;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Hypervisors.Proxmox;

namespace AkkaHa.Cli.Import;

/// <summary>What keeps a guest of Proxmox from being highly available here, each with the way out.</summary>
internal static partial class ProxmoxObstacles
{
    /// <summary>The first of them; null where there is none.</summary>
    /// <param name="id">The resource.</param>
    /// <param name="keys">The guest's file, without what the operator leaves out.</param>
    public static string? First(ResourceId id, ImmutableSortedDictionary<string, string> keys)
    {
        if (ProxmoxFile.IsOn(keys.GetValueOrDefault("template")))
            return $"{id} is a template (template: 1): its linked clones read its disks, so nothing may write them. Import a guest that is made of it: 'qm clone {id.Number} NEWID' there.";
        if (ProxmoxFile.IsOn(keys.GetValueOrDefault("onboot")))
            return $"{id} is started by its own host at boot (onboot: 1): two would decide where it runs. Set 'qm set {id.Number} --onboot 0' there first.";
        if (keys.GetValueOrDefault("lock") is { } work)
        {
            return work == "suspended"
                ? $"{id} is suspended to disk (lock: suspended): start it there and shut it down, or its memory is lost."
                : $"{id} is locked (lock: {work}): its host is in the middle of something with its disks. Wait for the end of that; if nothing is under way any more, type 'qm unlock {id.Number}' there.";
        }

        foreach (var (key, value) in keys)
        {
            if (Reason(key, value) is { } reason)
                return $"{id} has {key}: {value}, {reason} Take it out there ('qm set {id.Number} --delete {key}'), or import the guest without it: --without {key}.";
        }

        return null;
    }

    private static string? Reason(string key, string value) => NumberAtEnd().Replace(key, "") switch
    {
        "tpmstate" => "and there is no TPM here: Windows then asks for the recovery key of a disk that BitLocker has encrypted.",
        "hostpci" => "a device of its host, which no other node has.",
        // A channel of the console's that has nothing in the host.
        "usb" when !value.Split(',').Contains("spice") && !value.Split(',').Contains("host=spice") => "a device of its host, which no other node has.",
        "serial" or "parallel" when value.StartsWith("/dev/", StringComparison.Ordinal) => "a device of its host, which no other node has.",
        "virtiofs" => "a folder of its host, which no other node has.",
        "ivshmem" => "memory that it shares with others on its host.",
        "amd-sev" or "intel-tdx" => "encrypted memory, which is not set up here: its disks may hold keys that are bound to it.",
        "arch" when value != "x86_64" => "another processor than the nodes have.",
        _ => null,
    };

    [GeneratedRegex(@"\d+\z", RegexOptions.CultureInvariant)]
    private static partial Regex NumberAtEnd();
}
