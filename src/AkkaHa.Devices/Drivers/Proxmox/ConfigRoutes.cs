using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Host.Hypervisors;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>How a configuration gets from another node to the one that has the start order.</summary>
internal enum ConfigRoute
{
    /// <summary>The other node migrates it, under Proxmox's own locks.</summary>
    Migrate,

    /// <summary>Its lock is removed, and the file is renamed. A replica has further conditions.</summary>
    Take,

    /// <summary>The start waits until the other node is back or proven off.</summary>
    AwaitProof,
}

internal static class ConfigRoutes
{
    public static ConfigRoute Choose(ProxmoxConfig config, ProxmoxView view, FenceEvidence? evidence)
    {
        var host = StateOf(config.Node, evidence);
        // A proof that covers only guests does not cover such mounts.
        var mayBeMounted = config.MayBeMounted;
        // A guest fails over from an unproven host only once Ceph has blocklisted that host. The guest may still have a
        // process there, and then Proxmox would not migrate it.
        var isBlocklisted = host == HostState.Unproven && evidence?.Failed.Contains(config.Id) == true
            && new GuestSummary(config, view).IsOnLibrbd;
        if (isBlocklisted && !mayBeMounted)
            return ConfigRoute.Take;
        if (view.Online.ContainsKey(config.Node))
            return ConfigRoute.Migrate;
        var mayTake = host switch
        {
            HostState.Off => true,
            HostState.GuestsGone => !mayBeMounted,
            // Without corosync it can neither migrate nor start the guest, and it has just reported no operation.
            HostState.Member => !config.IsLocked,
            _ => false,
        };
        return mayTake ? ConfigRoute.Take : ConfigRoute.AwaitProof;
    }

    public static HostState StateOf(string node, FenceEvidence? evidence) =>
        evidence?.Hosts.FirstOrDefault(host => host.Key.Value == node).Value ?? HostState.Unproven;
}
