using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>The part of a hypervisor or a VM host that stops a guest by itself when its command calls it failed.</summary>
public interface IGuestRepair
{
    /// <summary>Names the guests for which it must not, since HA is to leave them alone; replaces what was named before. They count as running meanwhile.</summary>
    void LeaveAlone(IReadOnlySet<ResourceId> guests);
}
