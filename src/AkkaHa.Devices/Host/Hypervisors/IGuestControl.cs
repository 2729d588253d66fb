using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>Operations on a running guest besides start and stop. External failures are never thrown.</summary>
public interface IGuestControl
{
    /// <summary>Resets a guest as its reset button would: it boots again in the same process.</summary>
    /// <returns>Null on success, or else the reason as a sentence.</returns>
    Task<string?> ResetAsync(ResourceId id, CancellationToken cancellationToken = default);

    /// <summary>Pings the agent inside a guest.</summary>
    Task<AgentAnswer> PingAgentAsync(ResourceId id, TimeSpan timeout, CancellationToken cancellationToken = default);
}

/// <summary>The part of a VM host that exposes its hypervisor's operations on running guests.</summary>
internal interface IGuestHost
{
    /// <summary>Null if the hypervisor can neither reset guests nor reach agents in them.</summary>
    IGuestControl? Control { get; }
}
