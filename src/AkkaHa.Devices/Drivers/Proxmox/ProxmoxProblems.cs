using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Inventory.Proxmox;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Reports the Proxmox conditions on one node that leave guests unprotected.</summary>
internal static class ProxmoxProblems
{
    public static List<PlatformProblem> Of(
        NodeName node, ProxmoxHost host, ProxmoxView? view, IReadOnlySet<ResourceId> known)
    {
        if (view is not { IsQuorate: true })
        {
            var cause = view is null ? ProxmoxReadiness.NoAnswer : ProxmoxReadiness.NoQuorum;
            return [new(null, $"{node} cannot start Proxmox guests: {cause}.")];
        }

        return
        [
            .. from config in view.Guests.Values
               where config.Node == view.Self && view.IsHaManaged(config.Id) && host.IsHaManagerMasked
               where !view.HasGoneIn && !known.Contains(config.Id)
               orderby config.Id
               select Unmanaged(config.Id),
        ];
    }

    // qm and pct pass the starts and stops of such a guest to the masked HA daemons, and report success.
    private static PlatformProblem Unmanaged(ResourceId id) => new(
        id,
        $"{id} has no HA manager, and Proxmox ignores its Start and Stop: it was added to Proxmox's HA, whose daemons "
        + "are masked. Run: akkaha proxmox switch-over");
}
