using AkkaHa.Core.Model;

namespace AkkaHa.Devices.Hypervisors;

/// <summary>The definitions of a platform that shares them between its nodes, and assigns each to one.</summary>
internal interface ISharedDefinitions : IDefinitionStore
{
    /// <summary>Polled on every node. Null while this node's information may be outdated.</summary>
    /// <param name="id">The guest.</param>
    /// <param name="isStopped">Whether its requested state is stopped.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<PlatformStatus?> ObserveAsync(ResourceId id, bool isStopped, CancellationToken cancellationToken);

    /// <summary>Whether a polled status still holds. It may be older than the committed state.</summary>
    Task<bool> IsCurrentAsync(ResourceId id, PlatformStatus status, CancellationToken cancellationToken);

    /// <summary>Moves a stopped guest to this node, if its present node is available.</summary>
    Task FetchAsync(ResourceId id, CancellationToken cancellationToken);
}
