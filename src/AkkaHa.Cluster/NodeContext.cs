using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Canary;
using AkkaHa.Devices.Drills;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Health;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster;

/// <summary>What a node gives to its actors: who it is, who the others are, and the devices at hand. One for each actor-system incarnation.</summary>
public sealed record NodeContext
{
    /// <summary>Supplies the properties that can change while the node runs; null if none does.</summary>
    public Func<NodeContext>? Reloaded { get; init; }

    /// <summary>The node's configuration files; null if nothing manages them.</summary>
    public IConfigStore? ConfigStore { get; init; }

    /// <summary>This node.</summary>
    public required NodeName Self { get; init; }

    /// <summary>The remoting address of every configured node.</summary>
    public required ImmutableSortedDictionary<NodeName, Address> Nodes
    {
        get => Reloaded?.Invoke().Nodes ?? field;
        init;
    }

    /// <summary>The nodes that vote.</summary>
    public required ImmutableSortedSet<NodeName> Voters { get => Reloaded?.Invoke().Voters ?? field; init; }

    /// <summary>The nodes that vote and keep a replica, but run neither guests nor the CRM.</summary>
    public ImmutableSortedSet<NodeName> Arbiters { get => Reloaded?.Invoke().Arbiters ?? field; init; } = [];

    /// <summary>Whether this node is an arbiter.</summary>
    public bool IsArbiter => Arbiters.Contains(Self);

    /// <summary>Opens a session: each one is newer than those before it in this boot.</summary>
    public required Func<Session> NewSession { get; init; }

    /// <summary>What a clone of this node would not have as well.</summary>
    public required string Identity { get; init; }

    /// <summary>Memory in MiB that this node offers to guests.</summary>
    public required int MemoryMib { get; init; }

    /// <summary>Processors that this node offers to guests; 0 where it sets no limit.</summary>
    public int Cpus { get; init; }

    /// <summary>The owner of this node's guests; it outlives the actor system.</summary>
    public required IVmHost VmHost { get; init; }

    /// <summary>Whether the hypervisor moves running guests to and from other nodes.</summary>
    public bool MigratesLive { get; init; }

    /// <inheritdoc cref="NodeReport.TakesMovedGuests" />
    public bool HasManualTools { get; init; } = true;

    /// <summary>The versioned machine type and the processor model that its hypervisor gives to new guests; null where that is not known yet.</summary>
    public Func<(string? Machine, string? Cpu)> GuestDefaults { get; init; } = () => default;

    /// <summary>The address of this node that migrating guests arrive at; null for that of its remoting.</summary>
    public string? MigrationHost { get; init; }

    /// <summary>The bounds of a live migration.</summary>
    public MigrationLimits Migration { get; init; } = new();

    /// <summary>Ends this node's migrations when its host cannot wait for them.</summary>
    public MigrationDeadline MigrationDeadline { get; init; } = new();

    /// <summary>The probes of this node's storages; none where it looks at none.</summary>
    public ImmutableList<IStorageProbe> Storages { get => Reloaded?.Invoke().Storages ?? field; init; } = [];

    /// <summary>Asks guests of this node whether they are well; null where nobody does.</summary>
    public IGuestChecker? GuestChecker { get; init; }

    /// <summary>How storages are probed.</summary>
    public ProbeSettings StorageProbing { get; init; } = new();

    /// <summary>Enforces this boot's lease; it outlives the actor system, too.</summary>
    public required ILeaseGuard LeaseGuard { get; init; }

    /// <summary>This node's storage heartbeat; null without one.</summary>
    internal StorageHeartbeat? Heartbeat => LeaseGuard.Freeze?.Heartbeat;

    /// <summary>CLOCK_BOOTTIME of this host: what leases are counted by.</summary>
    public required Func<TimeSpan> BootTime { get; init; }

    /// <summary>What the hypervisor is, for people.</summary>
    public required string Hypervisor { get; init; }

    /// <summary>For each node its fence levels, in order; all devices of a level are required.</summary>
    public required ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> FenceLevels
    {
        get => Reloaded?.Invoke().FenceLevels ?? field;
        init;
    }

    /// <summary>What this machine's firmware calls it; null where that is not known.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>Whose power the fence devices switch, as far as they have told.</summary>
    public PowerOwners PowerOwners { get; init; } = new();

    /// <summary>Knows whether other nodes answer on the network beside their heartbeats; null where nobody does.</summary>
    public ILinkWitness? Witness { get; init; }

    /// <summary>Finds out whether the host of another node is on the network though its daemon is not; null where nobody does.</summary>
    public IHostProbe? HostProbe { get => Reloaded?.Invoke().HostProbe ?? field; init; }

    /// <summary>Watches this node's mailboxes on shared disks; null where it has none.</summary>
    public ISentry? Sentry { get; init; }

    /// <summary>Keeps the node's events over restarts; null for memory alone.</summary>
    public IEventStore? Events { get; init; }

    /// <summary>Looks after the disks of guests that ran twice; null where nobody does.</summary>
    public IDiskCheck? DiskCheck { get; init; }

    /// <summary>The records beside the disks of this node's guests; null where nobody keeps any.</summary>
    public IDiskOwnership? DiskOwnership { get; init; }

    /// <summary>Fences single guests at their storages; null if no storage can.</summary>
    public IStorageFence? StorageFence { get; init; }

    /// <summary>Sees what is behind the names of disks; null where names alone tell.</summary>
    public IDiskSight? DiskSight { get; init; }

    /// <summary>Breaks something of this node for drills; null where nobody does.</summary>
    public INodeFaults? Faults { get => Reloaded?.Invoke().Faults ?? field; init; }

    /// <summary>Reads what canaries have found on their disks; null where nobody does.</summary>
    public ICanaryReader? Canaries { get; init; }

    /// <summary>Runs the commands of rolling maintenance; null if nothing does.</summary>
    public IHostJobs? HostJobs { get; init; }

    /// <summary>Measures the host's load; null if nothing does.</summary>
    public ILoadMeter? LoadMeter { get; init; }

    /// <summary>Runs the checklists of <c>akkaha doctor</c>; null if nothing does.</summary>
    public Func<Task<ChecklistReply>>? Checklist { get; init; }

    /// <summary>Tells people of events that need them; null where nobody is told.</summary>
    public IAlert? Alert { get; init; }

    /// <summary>What this node needs a person for; null where nobody looks.</summary>
    public Concerns? Concerns { get; init; }

    /// <summary>The guests that this node has checked and could not start, each with the reason.</summary>
    public Func<ImmutableSortedDictionary<ResourceId, string>> CannotRun { get; init; } =
        () => ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <inheritdoc cref="NodeReport.CannotReceive" />
    internal Func<ImmutableSortedDictionary<ResourceId, string>> CannotReceive { get; init; } =
        () => ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <inheritdoc cref="NodeReport.Replicas" />
    public Func<ImmutableSortedDictionary<ResourceId, DateTimeOffset>?> Replicas { get; init; } = () => null;

    /// <summary>Makes UUIDs for replicas and clusters.</summary>
    public required Func<Guid> NewUuid { get; init; }

    /// <summary>What tells apart the epochs of this process's CRMs: never the same number twice, also not after a restart of the process.</summary>
    public required Func<long> NewEpochUid { get; init; }

    /// <summary>The times of actors.</summary>
    public ClusterTimes Times { get; init; } = ClusterTimes.Default;

    /// <summary>The times of forming a cluster.</summary>
    public FormationSettings Formation { get; init; } = FormationSettings.Default;

    /// <summary>The times of the split-brain resolver.</summary>
    public ResolverSettings Resolver { get; init; } = ResolverSettings.Default;

    /// <summary>The bounds of the log protocol.</summary>
    public LogSettings Log { get; init; } = LogSettings.Default;

    /// <summary>What this node has set of that which all nodes must have alike.</summary>
    public Agreement Agreement { get => Reloaded?.Invoke().Agreement ?? field; init; } = Agreement.None;

    /// <summary>Whether this node may join others that have it set differently.</summary>
    public bool SettingsMayDiffer { get; init; }

    /// <summary>The times of leases.</summary>
    public LeaseSettings Lease { get; init; } = LeaseSettings.Default;

    /// <summary>What decisions depend on.</summary>
    public ManagerSettings Manager { get => Reloaded?.Invoke().Manager ?? field; init; } = ManagerSettings.Default;

    /// <summary>The node behind a remoting address; null for a stranger.</summary>
    public NodeName? NodeAt(Address address)
    {
        foreach (var (name, known) in Nodes)
        {
            if (known.Equals(address))
                return name;
        }

        return null;
    }

    /// <summary>The fence levels of a node whose "off" proves that it has no power: none of their devices is known to switch another one.</summary>
    /// <param name="node">The node.</param>
    /// <param name="committed">The log, which remembers the devices that have told what was not so.</param>
    internal ImmutableList<ImmutableList<IFenceDevice>> ProvingLevels(NodeName node, ClusterState committed)
    {
        var doubted = DeviceDoubts.Of(committed);
        return [.. FenceLevels.GetValueOrDefault(node, []).Where(level => AreProof(node, level, doubted))];
    }

    /// <summary>Whether a node has no power where these devices read off.</summary>
    internal bool AreProof(NodeName node, ImmutableList<IFenceDevice> level, ImmutableSortedSet<(NodeName Node, string Device)> doubted) =>
        DeviceDoubts.AreProof(level.Select(d => (d.ProvesOff, Refusal(node, d, doubted))));

    /// <summary>Why a device must not be used for a node: by what devices and nodes have told of themselves, or by the log. Null where nothing speaks against it.</summary>
    internal string? Refusal(NodeName node, IFenceDevice device, ImmutableSortedSet<(NodeName Node, string Device)> doubted) =>
        PowerOwners.Refusal(Self, node, device) ?? DeviceDoubts.Refusal(doubted, node, device.Name);

    /// <summary>The path of a top-level actor on a node. One that the log knows and the settings name no more is a node that does not answer.</summary>
    public ActorPath PathOn(NodeName node, string actor) =>
        Nodes.TryGetValue(node, out var address) ? new RootActorPath(address) / "user" / actor : new RootActorPath(Nodes[Self]) / "user" / $"{actor}-of-nobody";
}

/// <summary>The times of the actors.</summary>
/// <param name="CrmTick">How often the CRM looks again without being told of a change.</param>
/// <param name="ReportInterval">How often an LRM reports without a change.</param>
/// <param name="OrderRetry">How long an order may stay unanswered before it is sent again.</param>
/// <param name="AuthorityTtl">How long after its last majority round a CRM may have effects.</param>
/// <param name="StopTimeout">How long a guest may take to shut down before it is killed.</param>
/// <param name="FenceRetryMin">The first pause after all fence levels of a node failed.</param>
/// <param name="FenceRetryMax">The longest pause.</param>
/// <param name="FenceTestInterval">How often the fence devices are tested without being asked for it.</param>
/// <param name="StatusTimeout">How long a node waits for the CRM's answer to a status request before it answers from its own memory.</param>
/// <param name="ResignAfter">How long a CRM may be without a majority round before it gives its place to another.</param>
public sealed record ClusterTimes(
    TimeSpan CrmTick,
    TimeSpan ReportInterval,
    TimeSpan OrderRetry,
    TimeSpan AuthorityTtl,
    TimeSpan StopTimeout,
    TimeSpan FenceRetryMin,
    TimeSpan FenceRetryMax,
    TimeSpan FenceTestInterval,
    TimeSpan StatusTimeout,
    TimeSpan ResignAfter)
{
    /// <summary>How often an LRM looks for guests that were started by hand.</summary>
    public TimeSpan LookInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>After how long a fence device that failed its test is tested again, before anybody is told.</summary>
    public TimeSpan FenceTestRepeat { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether <see cref="StopTimeout"/> grows with the guest's memory.</summary>
    internal bool IsStopTimeoutAuto { get; init; }

    /// <summary>The platform's own default, below which an automatic stop timeout never falls.</summary>
    internal TimeSpan PlatformStopTimeout { get; init; }

    internal TimeSpan StopTimeoutOf(int memoryMib) =>
        IsStopTimeoutAuto ? new[] { GuestTimeouts.Shutdown(memoryMib), PlatformStopTimeout }.Max() : StopTimeout;

    /// <summary>The defaults.</summary>
    public static ClusterTimes Default { get; } = new(
        CrmTick: TimeSpan.FromMilliseconds(100),
        ReportInterval: TimeSpan.FromSeconds(1),
        OrderRetry: TimeSpan.FromMilliseconds(500),
        AuthorityTtl: TimeSpan.FromSeconds(2),
        StopTimeout: TimeSpan.FromSeconds(60),
        FenceRetryMin: TimeSpan.FromSeconds(1),
        FenceRetryMax: TimeSpan.FromSeconds(30),
        FenceTestInterval: TimeSpan.FromDays(1),
        StatusTimeout: TimeSpan.FromSeconds(2),
        ResignAfter: TimeSpan.FromSeconds(20));
}
