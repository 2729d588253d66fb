using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Host.Standby;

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

    /// <summary>Null if the driver cannot start a guest of its own.</summary>
    IStartTrial? Trial => null;

    /// <summary>Whether the last finding of its check leaves open that the guest starts, and harms nothing.</summary>
    bool IsInDoubt(ResourceId id) => false;

    /// <inheritdoc cref="StandbyStatus.Lacks" />
    ImmutableSortedDictionary<ResourceId, string> Lacks => StandbyStatus.None.Lacks;

    /// <inheritdoc cref="StandbyStatus.Unjudged" />
    ImmutableSortedDictionary<ResourceId, string> Unjudged => StandbyStatus.None.Unjudged;

    /// <summary>This host's part of <see cref="StandbyStatus.Supplies"/>. It may block.</summary>
    /// <param name="here">The managed guests on this host.</param>
    IReadOnlyDictionary<string, long> Supplies(IReadOnlyList<ResourceDefinition> here) => StandbyStatus.None.Supplies;

    IEnumerable<string> Warnings(NodeName node) => [];

    /// <summary>The host's bridges and interfaces that a guest's own definition attaches it to.</summary>
    /// <exception cref="IOException">They cannot be determined now.</exception>
    Task<IReadOnlyList<string>> InterfacesAsync(ResourceDefinition guest) => Task.FromResult<IReadOnlyList<string>>([]);
}
