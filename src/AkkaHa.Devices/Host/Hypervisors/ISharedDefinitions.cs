using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>What keeps a platform from protecting its guests.</summary>
/// <param name="Guest">The guest that it concerns; null if this node can start none.</param>
/// <param name="Text">The problem and its remedy.</param>
internal sealed record PlatformProblem(ResourceId? Guest, string Text);

/// <summary>What the log proves about the hosts from which definitions may have to be taken.</summary>
/// <param name="Hosts">The hosts. Empty if the CRM is too old to say.</param>
/// <param name="Failed">The guests that went down while they were meant to run.</param>
internal sealed record FenceEvidence(IReadOnlyDictionary<NodeName, HostState> Hosts, HashSet<ResourceId> Failed)
{
    /// <summary>The committed guests of the driver.</summary>
    public ImmutableList<ResourceRecord> Guests { get; init; } = [];
}

/// <summary>The definitions of a platform that shares them between its nodes, and assigns each to one.</summary>
internal interface ISharedDefinitions : IDefinitionStore
{
    /// <summary>Its HA configuration; null if it has none.</summary>
    IPlatformHa? Ha => null;

    /// <summary>The node's problems that do not keep it from starting guests. It does not block.</summary>
    IReadOnlyList<Problem> Problems => [];

    void Know(FenceEvidence evidence);

    /// <summary>The platform's problems on this node. Never fails.</summary>
    Task<IReadOnlyList<PlatformProblem>> InspectAsync(CancellationToken cancellationToken);

    /// <summary>Polled on every node. Null while this node's information may be outdated.</summary>
    Task<PlatformStatus?> ObserveAsync(ResourceId id, RequestedState requested, CancellationToken cancellationToken);

    /// <summary>Whether a polled status still holds. It may be older than the committed state.</summary>
    Task<bool> IsCurrentAsync(ResourceId id, PlatformStatus status, CancellationToken cancellationToken);

    /// <summary>Moves a stopped guest to this node, if its present node is available or proven off.</summary>
    Task FetchAsync(ResourceId id, CancellationToken cancellationToken);

    /// <summary>What a guest has lost in a failover to this node's replica. Each loss is returned once.</summary>
    string? TakeLoss(ResourceId id) => null;

    /// <summary>Before the host goes down, sends the writes that only it has. Each failure is a warning.</summary>
    Task SendDisksAsync(Action<string> warn, CancellationToken cancellationToken) => Task.CompletedTask;
}
