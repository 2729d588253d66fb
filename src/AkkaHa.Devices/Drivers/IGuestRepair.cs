using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>The part of a hypervisor or a VM host that stops a guest by itself when its command calls it failed.</summary>
public interface IGuestRepair
{
    /// <summary>Tells for which guests it must not, since HA is to leave them alone; replaces what was told before. They count as running meanwhile.</summary>
    void LeaveAlone(Func<ResourceId, bool> isLeftAlone);
}
