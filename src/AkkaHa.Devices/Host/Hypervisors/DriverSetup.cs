using System.Collections.Immutable;
using System.Net;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;

namespace AkkaHa.Devices.Host.Hypervisors;

/// <summary>A driver's steps of <c>akkaha setup</c> and checks of <c>akkaha doctor</c>, each in their order.</summary>
internal class DriverSetup
{
    private static readonly Task<IEnumerable<Finding>> Nothing = Task.FromResult<IEnumerable<Finding>>([]);

    /// <summary>Whether <c>setup --hypervisor</c> accepts the driver.</summary>
    public virtual bool IsOffered => false;

    /// <summary>Whether this host runs its platform. By default, setup picks the last such driver.</summary>
    public virtual bool IsPresent => false;

    /// <summary>Its lines in a new <c>cluster.conf</c>.</summary>
    public virtual string ClusterSettings => "";

    /// <summary>What its program does, such as "runs the guests"; null if doctor does not list the program.</summary>
    public virtual string? ProgramPurpose => null;

    /// <summary>Makes all its changes to the host, after a setup or a restore. It needs no other node.</summary>
    public virtual Task PrepareAsync(SetupHost host, CancellationToken stop) => Task.CompletedTask;

    /// <summary>Tries a new host against the other nodes, and prints the results.</summary>
    public virtual Task TestAsync(SetupHost host, CancellationToken stop) => Task.CompletedTask;

    /// <summary>
    /// Undoes <see cref="PrepareAsync"/>. The daemon has stopped its work, and has let the watchdog go.
    /// </summary>
    /// <exception cref="InvalidOperationException">A step has failed.</exception>
    public virtual Task UninstallAsync(DriverNode node, string file, IToolRunner tools) => Task.CompletedTask;

    public virtual Task<IEnumerable<Finding>> CheckSettingsAsync(SetupHost host) => Nothing;

    public virtual Task<IEnumerable<Finding>> CheckGuestsAsync(SetupHost host, IClusterQueries cluster) => Nothing;

    public virtual Task<IEnumerable<Finding>> CheckPlatformAsync(SetupHost host, IClusterQueries cluster) => Nothing;
}

/// <summary>The setup of a platform that has a cluster of its own, with nodes, storages and a watchdog.</summary>
internal interface IClusterPlatform
{
    string Title { get; }

    string OwnNodeName { get; }

    /// <summary>How long after a node's failure the platform lets another node take its guests.</summary>
    TimeSpan HandOverDelay { get; }

    /// <summary>What the platform's own HA does with the guests of a host that reboots or shuts down.</summary>
    ShutdownPolicy ShutdownPolicy { get; }

    /// <summary>The arguments of <c>akkaha</c> that make it the platform's HA manager; empty once it is.</summary>
    IReadOnlyList<string> TakeOverCommand { get; }

    /// <summary>Whether the platform's own HA protects guests, and so relies on whatever watchdog a host has.</summary>
    bool HasOwnHaGuests { get; }

    /// <summary>The address of a machine that only votes in the platform's own cluster; null if there is none.</summary>
    string? QuorumDevice(Func<string, string[]> readLines);

    /// <summary>Each node's addresses by link number.</summary>
    Dictionary<NodeName, List<string>> Links(Func<string, string[]> readLines);

    /// <summary>The storages that hold shared disks, each with its settings as HOCON.</summary>
    /// <exception cref="IOException">The platform does not answer. The call may also block.</exception>
    ImmutableSortedDictionary<string, string> Storages(Func<string, string> quote);

    /// <summary>The local storages whose disks the platform can replicate to other nodes.</summary>
    /// <exception cref="IOException">The platform does not answer. The call may also block.</exception>
    IReadOnlyList<string> ReplicatedStorages();

    /// <summary>Changes a shared volume group under the platform's lock, which alone protects its metadata.</summary>
    /// <exception cref="IOException">The lock stays taken, or the platform does not answer.</exception>
    Task<T> ChangeVolumeGroupAsync<T>(string group, Func<Task<T>> change, TimeProvider time);

    /// <summary>Has the platform's firewall admit the nodes to each other. It prints a failure.</summary>
    Task OpenFirewallAsync(SetupHost host);

    /// <summary>The numbers of all its guests and templates.</summary>
    IEnumerable<int> GuestNumbers();

    /// <summary>Creates a canary as the platform's guest, so that a drill takes the path of a real failover.</summary>
    /// <returns>The command that removes it.</returns>
    Task<string> CreateCanaryAsync(SetupHost host, ResourceId id, string storage, NodeName? node);
}

/// <summary>The host on which a command runs, with the configuration from <c>File</c>.</summary>
internal sealed record SetupHost(
    DriverNode Node, string File, IReadOnlyList<SetupPeer> Nodes, string? Watchdog, bool ProvesWithSoftdog,
    IToolRunner Tools, TimeProvider Time, Action<string> Print);

internal sealed record SetupPeer(NodeName Name, string Host, int Port, IPAddress? SecondAddress, bool IsArbiter);

/// <summary>What checks can ask the running cluster. Each may throw <see cref="ClusterQueryException"/>.</summary>
internal interface IClusterQueries
{
    Task<ImmutableList<ResourceDefinition>> GuestsAsync();

    /// <summary>A finding for each node that cannot run one of the guests, or does not answer.</summary>
    Task<IEnumerable<Finding>> ReadinessAsync(ImmutableList<ResourceDefinition> guests);
}

internal sealed class ClusterQueryException(Exception cause) : Exception(cause.Message, cause);
