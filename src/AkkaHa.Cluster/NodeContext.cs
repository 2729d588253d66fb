using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Credentials;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills;
using AkkaHa.Devices.Drills.Canary;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Storage;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Devices.Storage.Marks;
using AkkaHa.Devices.Storage.Nfs;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster;

/// <summary>
/// What a node provides to its actors: its identity, its peers, its devices and its settings. Each incarnation of the
/// actor system has its own context, from which every actor is given the parts that it needs.
/// </summary>
internal sealed record NodeContext
{
    /// <summary>Supplies the properties that can change while the node runs; null if none does.</summary>
    public Func<NodeContext>? Reloaded { get; init; }

    /// <summary>The node's configuration files; null if nothing manages them.</summary>
    public IConfigStore? ConfigStore { get; init; }

    /// <summary>Waits until a removed guest is handed back to its platform; null if no driver does that.</summary>
    internal Func<ResourceId, Task>? AwaitRelease { get; init; }

    /// <summary>Sends the writes that only this host has, before it goes down; null if no driver does that.</summary>
    internal Func<CancellationToken, Task>? SendDisks { get; init; }

    /// <summary>Gets what this node has completed as the CRM. It must not block.</summary>
    internal Action<Intervention>? OnIntervention { get; init; }

    /// <summary>The platform whose HA manager the cluster can be; null if there is none.</summary>
    internal IPlatformHa? PlatformHa { get; init; }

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

    /// <summary>Opens a session that is newer than all earlier sessions of this boot.</summary>
    public required Func<Session> NewSession { get; init; }

    /// <summary>The machine identity that distinguishes this node from a clone of it.</summary>
    public required string Identity { get; init; }

    /// <summary>Memory in MiB that this node offers to guests.</summary>
    public required int MemoryMib { get; init; }

    /// <summary>CPUs that this node offers to guests; 0 for no limit.</summary>
    public int Cpus { get; init; }

    /// <summary>The owner of this node's guests; it outlives the actor system.</summary>
    public required IVmHost VmHost { get; init; }

    /// <summary>Whether the hypervisor supports live migration.</summary>
    public bool MigratesLive { get; init; }

    /// <inheritdoc cref="NodeReport.TakesMovedGuests" />
    public bool HasManualTools { get; init; } = true;

    /// <summary>The versioned machine type and the CPU model for new guests; each is null while unknown.</summary>
    public Func<(string? Machine, string? Cpu)> GuestDefaults { get; init; } = () => default;

    /// <summary>The address on which this node receives migrations; null to use its remoting address.</summary>
    public string? MigrationHost { get; init; }

    /// <summary>The limits of a live migration.</summary>
    public MigrationLimits Migration { get; init; } = new();

    /// <summary>Ends this node's migrations when its host cannot wait for them.</summary>
    public MigrationDeadline MigrationDeadline { get; init; } = new();

    /// <summary>The probes of this node's storages; empty if it monitors none.</summary>
    public ImmutableList<IStorageProbe> Storages { get => Reloaded?.Invoke().Storages ?? field; init; } = [];

    /// <summary>Runs the health checks of this node's guests; null if they are not checked.</summary>
    public IGuestChecker? GuestChecker { get; init; }

    /// <summary>How storages are probed.</summary>
    public ProbeSettings StorageProbing { get; init; } = new();

    /// <summary>Enforces this boot's lease; it outlives the actor system, too.</summary>
    public required ILeaseGuard LeaseGuard { get; init; }

    /// <summary>This host's CLOCK_BOOTTIME, on which leases are measured.</summary>
    public required Func<TimeSpan> BootTime { get; init; }

    /// <summary>A description of the hypervisor, for display.</summary>
    public required string Hypervisor { get; init; }

    /// <summary>For each node its fence levels, in order; all devices of a level are required.</summary>
    public required ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> FenceLevels
    {
        get => Reloaded?.Invoke().FenceLevels ?? field;
        init;
    }

    /// <summary>The system UUID from this host's firmware; null if unknown.</summary>
    public SystemUuid? SystemUuid { get; init; }

    /// <summary>Which hosts the fence devices actually control, as far as they have reported it.</summary>
    public PowerOwners PowerOwners { get; init; } = new();

    /// <summary>The link probe, which checks reachability independently of heartbeats; null without one.</summary>
    public ILinkWitness? Witness { get; init; }

    /// <summary>Checks whether another node's host is up while its daemon is down; null without a probe.</summary>
    public IHostProbe? HostProbe { get => Reloaded?.Invoke().HostProbe ?? field; init; }

    /// <summary>Watches this node's SBD mailboxes; null if it has none.</summary>
    public ISentry? Sentry { get; init; }

    /// <summary>Persists the node's events; null to keep them only in memory.</summary>
    public IEventStore? Events { get; init; }

    /// <summary>Checks the disks of a guest that ran twice; null if they are not checked.</summary>
    public IDiskCheck? DiskCheck { get; init; }

    /// <summary>The ownership records of the guests' disks; null if none are kept.</summary>
    public IDiskOwnership? DiskOwnership { get; init; }

    /// <summary>Fences single guests at their storages; null if no storage can.</summary>
    public IStorageFence? StorageFence { get; init; }

    /// <summary>Resolves disk names to disk identities; null to compare disks by name only.</summary>
    public IDiskSight? DiskSight { get; init; }

    /// <summary>Injects faults on this node for drills; null if unsupported.</summary>
    public INodeFaults? Faults { get => Reloaded?.Invoke().Faults ?? field; init; }

    /// <summary>Reads the canaries' results from their disks; null if unsupported.</summary>
    public ICanaryReader? Canaries { get; init; }

    /// <summary>Runs the commands of rolling maintenance; null if nothing does.</summary>
    public IHostJobs? HostJobs { get; init; }

    /// <summary>Measures the host's load; null if nothing does.</summary>
    public ILoadMeter? LoadMeter { get; init; }

    /// <summary>Runs the checklists of <c>akkaha doctor</c>; null if nothing does.</summary>
    public Func<Task<ChecklistReply>>? Checklist { get; init; }

    /// <summary>Sends alerts for events that need attention; null if none are sent.</summary>
    public IAlertQueue? Alert { get; init; }

    /// <summary>This node's early warnings for operators; null if none are collected.</summary>
    public Concerns? Concerns { get; init; }

    internal IShutdownHost? ShutdownHost { get; init; }

    internal IRehearsalHost? Rehearsals { get; init; }

    /// <summary>Null without TLS.</summary>
    internal ICredentialHost? Credentials { get; init; }

    /// <summary>Answers the requests for this node's daemon; null if nothing does.</summary>
    internal Func<IHostRequest, Task<object>>? AnswerHostRequest { get; init; }

    internal IUplinkCheck? Uplinks { get; init; }

    internal INfsLocks? NfsLocks { get; init; }

    /// <inheritdoc cref="NodeReport.HostCpus" />
    internal int HostCpus { get; init; }

    internal ICephHost? Ceph { get; init; }

    /// <summary>Is given each state that this node's replica knows to be committed. It must not block.</summary>
    internal Action<ClusterState> OnCommitted { get; init; } = _ => { };

    /// <inheritdoc cref="NodeReport.AwaitsCrashDump" />
    internal Func<bool> AwaitsCrashDump { get; init; } = () => false;

    /// <inheritdoc cref="NodeReport.LastShutDownBoot" />
    internal string LastShutDownBoot { get; init; } = "";

    /// <summary>The guests that this node has checked and could not start, each with the reason.</summary>
    public Func<ImmutableSortedDictionary<ResourceId, string>> CannotRun { get; init; } =
        () => ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <inheritdoc cref="NodeReport.Standby" />
    internal Func<StandbyStatus> Standby { get; init; } = () => StandbyStatus.None;

    /// <inheritdoc cref="NodeReport.CannotReceive" />
    internal Func<ImmutableSortedDictionary<ResourceId, string>> CannotReceive { get; init; } =
        () => ImmutableSortedDictionary<ResourceId, string>.Empty;

    /// <inheritdoc cref="NodeReport.Disks" />
    internal Func<ImmutableSortedDictionary<ResourceId, GuestDisks>> Disks { get; init; } =
        () => ImmutableSortedDictionary<ResourceId, GuestDisks>.Empty;

    /// <summary>Null if the node does not compare its storages with those of the others.</summary>
    internal IMarkStore? Marks { get; init; }

    /// <inheritdoc cref="NodeReport.Replicas" />
    public Func<ImmutableSortedDictionary<ResourceId, DateTimeOffset>?> Replicas { get; init; } = () => null;

    /// <inheritdoc cref="NodeReport.ReplicaDeadlines" />
    internal Func<ImmutableSortedDictionary<ResourceId, DateTimeOffset>?> ReplicaDeadlines { get; init; } = () => null;

    /// <summary>Creates UUIDs for replicas and clusters.</summary>
    public required Func<Guid> NewUuid { get; init; }

    /// <summary>
    /// Creates the UID of a CRM epoch. It never repeats a number, even after a restart of the process.
    /// </summary>
    public required Func<long> NewEpochUid { get; init; }

    /// <summary>The actors' intervals and timeouts.</summary>
    public ClusterTimes Times { get; init; } = ClusterTimes.Default;

    /// <summary>The timing of cluster formation.</summary>
    public FormationSettings Formation { get; init; } = FormationSettings.Default;

    /// <summary>The timing of the split-brain resolver.</summary>
    public ResolverSettings Resolver { get; init; } = ResolverSettings.Default;

    /// <summary>The limits of the log protocol.</summary>
    public LogSettings Log { get; init; } = LogSettings.Default;

    /// <summary>Null for a journal that has no files.</summary>
    public IJournalFiles? Journal { get; init; }

    /// <summary>This node's values of the settings that must match on all nodes.</summary>
    public Agreement Agreement { get => Reloaded?.Invoke().Agreement ?? field; init; } = Agreement.None;

    /// <summary>Whether this node may join nodes whose <see cref="Agreement"/> differs.</summary>
    public bool SettingsMayDiffer { get; init; }

    /// <summary>The timing of leases.</summary>
    public LeaseSettings Lease { get; init; } = LeaseSettings.Default;

    /// <summary>The settings that the CRM's decisions depend on.</summary>
    public ManagerSettings Manager { get => Reloaded?.Invoke().Manager ?? field; init; } = ManagerSettings.Default;

    /// <summary>The node at a remoting address; null if no configured node has that address.</summary>
    public NodeName? NodeAt(Address address)
    {
        foreach (var (name, known) in Nodes)
        {
            if (known.Equals(address))
                return name;
        }

        return null;
    }

    /// <summary>
    /// The path of a top-level actor on a node. A node that is in the log but no longer in the settings gets a path
    /// that never answers.
    /// </summary>
    public ActorPath PathOn(NodeName node, string actor) =>
        Nodes.TryGetValue(node, out var address)
            ? new RootActorPath(address) / "user" / actor
            : new RootActorPath(Nodes[Self]) / "user" / $"{actor}-of-nobody";
}

/// <summary>The actors' intervals and timeouts.</summary>
/// <param name="CrmTick">How often the CRM checks its timeouts while the cluster is not idle.</param>
/// <param name="ReportInterval">How often an LRM reports without a change.</param>
/// <param name="OrderRetry">How long an order may stay unanswered before it is sent again.</param>
/// <param name="AuthorityTtl">How long a CRM may act after its last majority round.</param>
/// <param name="StopTimeout">How long a guest may take to shut down before it is killed.</param>
/// <param name="FenceRetryMin">The first pause after all fence levels of a node failed.</param>
/// <param name="FenceRetryMax">The longest pause.</param>
/// <param name="FenceTestInterval">How often the fence devices are tested automatically.</param>
/// <param name="StatusTimeout">How long a node waits for the CRM's status before it answers from its replica.</param>
/// <param name="ResignAfter">How long a CRM may go without a majority round before it resigns.</param>
internal sealed record ClusterTimes(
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
    /// <summary>How often an LRM scans for manually started guests.</summary>
    public TimeSpan LookInterval { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The delay before a failed fence device is retested. Only the second failure is reported.</summary>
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
        FenceTestInterval: TimeSpan.FromMinutes(5),
        StatusTimeout: TimeSpan.FromSeconds(2),
        ResignAfter: TimeSpan.FromSeconds(20));
}
