using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Drivers.Proxmox;

/// <summary>The request that starts a guest. Proxmox's own timeout always expires before AkkaHa's.</summary>
internal static class ProxmoxStart
{
    /// <summary>The guest's start <paramref name="timeout"/>, if any, can only extend Proxmox's limit.</summary>
    public static GuestRequest Request(ProxmoxConfig config, TimeSpan? timeout)
    {
        var own = OwnLimit(config);
        var limit = timeout > own ? timeout.Value : own;
        string[] options = config.Id.Kind == ResourceKind.Vm && limit > own ? [GuestRequest.TimeoutOption(limit)] : [];
        // That limit covers only QEMU. Storages, hugepages and hookscripts need time before it starts.
        return new(config.Id, "start", options, limit + ProxmoxCluster.ToolTimeout);
    }

    // The values of qemu-server 9.2.
    private static TimeSpan OwnLimit(ProxmoxConfig config)
    {
        var seconds = Math.Max(30, GuestSummary.MemoryMib(config) / 1024) * (Count("hostpci") > 0 ? 4 : 1);
        var floor = config.Keys.ContainsKey("vmstate") ? 300 : config.Keys.ContainsKey("hugepages") ? 150 : 0;
        return TimeSpan.FromSeconds(Math.Max(seconds, floor) + (5 * Count("net")));

        int Count(string device) => config.Keys.Keys.Count(key => key.TrimEnd("0123456789".ToCharArray()) == device);
    }
}
