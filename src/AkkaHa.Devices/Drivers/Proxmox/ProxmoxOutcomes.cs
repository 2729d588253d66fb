using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>The outcomes of starts that Proxmox does not carry out.</summary>
internal static class ProxmoxOutcomes
{
    /// <summary>Does not count as a restart attempt.</summary>
    public static StartOutcome Wait(string reason) => new(StartVerdict.Waiting, $"waits for Proxmox: {reason}");

    public static StartOutcome Incomplete(ProxmoxConfig config) => new(
        StartVerdict.Failed,
        $"{config.Id} has the lock '{config.Lock}', so its disks may be incomplete. Run "
        + $"'{ProxmoxHost.ToolName(config.Id)} unlock {ProxmoxHost.Vmid(config.Id)}' and repeat that operation.");

    /// <summary>Whether qm or pct was blocked by another operation, which may have ended since.</summary>
    public static bool IsBusy(string error) => Has(error, "can't lock file") || Has(error, " is locked (");

    public static StartOutcome Failed(ResourceId id, string error) => IsBusy(error)
        ? Wait(error)
        : new(
            Has(error, "storage '") || Has(error, "volume '") ? StartVerdict.DiskMissing
            : Has(error, "hookscript error") ? StartVerdict.HostLacks
            : StartErrors.Classify(error),
            $"Proxmox could not start {id}: {error}");

    private static bool Has(string error, string text) => error.Contains(text, StringComparison.Ordinal);
}
