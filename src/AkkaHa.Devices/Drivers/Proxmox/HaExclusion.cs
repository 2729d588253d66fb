using AkkaHa.Devices.Inventory.Proxmox;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>Checks the masks and pins that keep Proxmox's own HA daemons from acting beside AkkaHa.</summary>
internal sealed class HaExclusion(ProxmoxHost host, ProxmoxView view, IToolRunner tools)
{
    /// <summary>In the order in which they must stop: an LRM waits for a CRM to freeze its guests.</summary>
    public static readonly string[] Units = ["pve-ha-lrm", "pve-ha-crm"];

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    public async Task<IEnumerable<Finding>> CheckAsync()
    {
        var locks = new HaLocks(host);
        if (!view.HasGoneIn)
        {
            return !locks.IsAnyPinned ? [] :
            [
                new(true, "A switch between Proxmox's HA and AkkaHa is incomplete, and guests may have no manager. "
                    + "Run: akkaha proxmox switch-over (or switch-back)"),
            ];
        }

        var masks = await Task.WhenAll(view.Members.Select(CheckMasksAsync)).ConfigureAwait(false);
        var pins = view.Members.Where(node => !locks.IsAgentPinned(node)).Select(node =>
            new Finding(true, $"The HA lock of {node} is not pinned. Run: akkaha proxmox switch-over"));
        return masks.OfType<Finding>().Concat(pins)
            .DefaultIfEmpty(new(false, "Proxmox's HA daemons are masked on all nodes, and their locks are pinned."));
    }

    private async Task<Finding?> CheckMasksAsync(string node)
    {
        if (!view.Online.ContainsKey(node))
            return Open("it is not in corosync");
        var units = string.Join(' ', Units);
        var query = ProxmoxSsh.Command(host, view, node, $"systemctl is-enabled {units}", Timeout);
        var result = await tools.RunAsync(query).ConfigureAwait(false);
        var states = result.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return states.Length != Units.Length ? Open(result.TimedOut ? "it did not answer" : result.LastWords)
            : states.All(state => state == "masked") ? null
            : new(true, $"Proxmox's HA daemons are not masked on {node}. Run there: systemctl mask --now {units}");

        Finding Open(string reason) =>
            new(false, $"Proxmox's HA daemons on {node} were not checked: {reason}") { IsOpen = true };
    }
}
