using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Processes;

namespace AkkaHa.Devices.Inventory.Proxmox;

/// <summary>A managed container on this host.</summary>
/// <param name="Id">The resource.</param>
/// <param name="Monitor">The process by which its driver knows it: LXC's monitor, or else its init.</param>
/// <param name="Group">The directory of the cgroup that has its limits.</param>
internal sealed record HostContainer(ResourceId Id, ProcessStat Monitor, string Group)
{
    /// <summary>The cgroup that it sees as its root.</summary>
    public string InnerGroup => Group + "/ns";

    /// <summary>Its processes without the monitor, beginning with its init.</summary>
    public List<ProcessStat> Processes() =>
        [.. ProxmoxProcesses.Below(Group).OrderBy(process => process.StartTicks).ThenBy(process => process.Id)];
}
