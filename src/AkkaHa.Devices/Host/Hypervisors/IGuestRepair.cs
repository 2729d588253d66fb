using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A hypervisor or VM host that stops a guest on its own when the status command reports a failure.</summary>
internal interface IGuestRepair
{
    /// <summary>
    /// Selects the guests that must not be stopped, because HA has to leave them alone. They count as running
    /// meanwhile. Replaces the previous predicate.
    /// </summary>
    void LeaveAlone(Func<ResourceId, bool> isLeftAlone);
}
