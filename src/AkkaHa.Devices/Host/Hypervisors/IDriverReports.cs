using System.Collections.Immutable;
using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>What a driver adds to its node's reports.</summary>
internal interface IDriverReports
{
    /// <summary>When each guest's replica on this node was last updated; null if the driver has no replicas.</summary>
    ImmutableSortedDictionary<ResourceId, DateTimeOffset>? Replicas => null;

    /// <inheritdoc cref="NodeReport.ReplicaDeadlines" />
    ImmutableSortedDictionary<ResourceId, DateTimeOffset>? ReplicaDeadlines => null;

    /// <summary>Why the hypervisor can do nothing now; null if it works.</summary>
    string? Outage => null;

    IEnumerable<string> Warnings(NodeName node) => [];

    /// <summary>The host's bridges and interfaces that a guest's own definition attaches it to.</summary>
    /// <exception cref="IOException">They cannot be determined now.</exception>
    Task<IReadOnlyList<string>> InterfacesAsync(ResourceDefinition guest) => Task.FromResult<IReadOnlyList<string>>([]);
}
