using AkkaHa.Core.Model;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Fencing;

/// <summary>A value of <c>type</c> under <c>akkaha.fencing.devices</c>, with its reader and its own keys.</summary>
internal sealed record FenceDeviceType(string Name, Func<DeviceEntry, IFenceSettings> Read, params string[] Keys);

/// <summary>The settings of one fence device. They create it, and describe it to the checks of the settings.</summary>
internal interface IFenceSettings
{
    string Name { get; }

    /// <summary>Whether its proof may only mean that the node has lost access to the storage.</summary>
    bool MayOnlyCutStorage => false;

    /// <inheritdoc cref="IFenceDevice.IsReservation" />
    bool IsReservation => false;

    /// <summary>Whether the target's own daemon takes part. That daemon reads the settings only at its start.</summary>
    bool IsWatchedByTarget => false;

    /// <summary>Whether its <c>user</c> and <c>password-file</c> are a login that other BMCs may share.</summary>
    bool HasBmcLogin => false;

    IFenceDevice Create(FenceHost host);

    /// <summary>Where it controls the node's power; null if that is unknown.</summary>
    FenceAddress? AddressOf(NodeName node) => null;

    /// <summary>How it reaches the node, in a form that all nodes can compare; null if that is unknown.</summary>
    string? Describe(NodeName node) => AddressOf(node)?.Describe();
}

/// <summary>What a node provides to its fence devices. <c>Watchdog</c> is its timeout; null without one.</summary>
internal sealed record FenceHost(
    IToolRunner Tools, TimeProvider Time, string RunDirectory, TimeSpan? Watchdog, bool HasKernelBootIds,
    IServiceProvider? Services, NodeName Self);
