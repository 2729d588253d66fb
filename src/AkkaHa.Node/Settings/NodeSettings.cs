using System.Collections.Immutable;
using System.Net;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host.Guard;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Rehearsals;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Embedding;

namespace AkkaHa.Node.Settings;

/// <summary>A node's address, role and vote.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Host">The host name or address that other nodes connect to.</param>
/// <param name="Port">Its TCP port.</param>
/// <param name="Votes">One vote, or none.</param>
/// <param name="IsArbiter">Whether it only votes and keeps a replica, and runs neither guests nor the CRM.</param>
internal sealed record PeerSettings(NodeName Name, string Host, int Port, int Votes, bool IsArbiter = false)
{
    /// <summary>Its address on the second cluster link; null without one.</summary>
    public IPAddress? SecondAddress { get; init; }

    public ZoneName? Zone { get; init; }

    /// <summary>The names that its certificate may carry: its node name, then its addresses.</summary>
    public ImmutableList<string> Names => SecondAddress is null ? [Name.Value, Host] : [Name.Value, Host, SecondAddress.ToString()];
}

/// <summary>The split-brain resolver, which decides which members stay after a partition.</summary>
/// <param name="Resolver"><c>vote-majority</c>, or an Akka.NET strategy.</param>
/// <param name="LeaseClass">
/// For <c>lease-majority</c>: <c>shared-disk</c>, <c>sql</c>, or an assembly-qualified class name. Otherwise empty.
/// </param>
internal sealed record QuorumSettings(string Resolver, string LeaseClass)
{
    /// <summary>The default, which counts the votes of the log's configuration.</summary>
    public const string VoteMajority = "vote-majority";

    /// <summary>The settings of that lease.</summary>
    public ImmutableSortedDictionary<string, string> Lease { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The Akka.NET strategies that can be chosen instead.</summary>
    public static ImmutableArray<string> RuntimeStrategies { get; } =
        ["static-quorum", "keep-majority", "keep-oldest", "lease-majority", "down-all"];

    /// <summary>The resolver's drawbacks; null for the default, which never keeps a side that cannot commit.</summary>
    public string? Warning => Resolver switch
    {
        "keep-oldest" =>
            "akkaha.quorum.resolver is keep-oldest: the partition with the oldest member survives, "
            + "even without a majority of the votes. Such a partition cannot commit, start, move or fence anything, "
            + "and its leases expire.",
        "keep-majority" =>
            "akkaha.quorum.resolver is keep-majority: it counts current members, not expected votes, "
            + "so after several failures it can keep a partition without a majority of the votes. "
            + "Such a partition cannot commit, start, move or fence anything.",
        "lease-majority" =>
            "akkaha.quorum.resolver is lease-majority: the partition that acquires the lease survives, "
            + "even without a majority of the votes. Such a partition cannot commit, start, move or fence anything.",
        "static-quorum" =>
            "akkaha.quorum.resolver is static-quorum: one failed link between two nodes downs both, "
            + "and the quorum size comes from the settings, not from the voters in the state log.",
        "down-all" =>
            "akkaha.quorum.resolver is down-all: any failed link downs all nodes, which then form the cluster again. "
            + "A guest that is down may stay down until the link is restored.",
        _ => null,
    };
}

/// <summary>The configured watchdog.</summary>
/// <param name="Device">Its device; null without one.</param>
/// <param name="Timeout">Its timeout, whole seconds.</param>
internal sealed record WatchdogSettings(string? Device, TimeSpan Timeout)
{
    /// <summary>Whether time proves this node dead even if it is, or may be, a virtual machine.</summary>
    public bool ProvesOnVirtualHost { get; init; }

    /// <summary>Whether time proves this node dead even if its watchdog depends on its own kernel.</summary>
    public bool ProvesWithSoftdog { get; init; }

    /// <summary>Where a drill's measurement of its reset is kept.</summary>
    public string ResetFile { get; init; } = "";

    /// <summary>How often it is fed.</summary>
    public TimeSpan FeedInterval => FeederSettings.FeedIntervalOf(Timeout);

    /// <summary>Why the watchdog provides no time proof; null if it does.</summary>
    /// <param name="identity">The identity that the watchdog driver reports, if already known.</param>
    public string? Doubt(string? identity = null)
    {
        if (WhyNoReset(identity) is { } reason)
            return reason;
        if (!ProvesOnVirtualHost && HostFacts.MayBeVirtual())
            return "this host is or may be a virtual machine, which can be paused together with its watchdog "
                + "(akkaha.watchdog.proves-on-virtual-host)";
        return Facts(identity) is { } facts
            ? facts.Warning(ProvesWithSoftdog)
            : "its watchdog cannot be identified";
    }

    /// <summary>Why the watchdog would not reset this host at all; null if it would.</summary>
    internal string? WhyNoReset(string? identity) =>
        Facts(identity) is not { } facts ? null
        : Reset(identity).Basis == ResetBasis.NoReset
            ? $"its watchdog ({facts.Identity}) did not reset it in a drill; enable it in the firmware's settings, "
                + $"delete {ResetFile}, and restart the daemon"
        : WatchdogAction.OfThisHost.WhyNoReset(facts);

    /// <summary>How long after its last keepalive it resets this host, at the latest.</summary>
    /// <param name="identity">The identity that the watchdog driver reports, if already known.</param>
    public ResetTime Reset(string? identity = null) => Resets(identity).Read();

    /// <summary>What drills have measured.</summary>
    /// <param name="identity">Null if the feeder was not asked, which may have halved the timeout.</param>
    internal ResetFile Resets(string? identity)
    {
        var (facts, half) = (Facts(identity), ResetTime.Half(Timeout));
        var isHalved = identity is null && facts?.RunningTimeout == half;
        return new(ResetFile, facts?.Identity ?? "", isHalved ? half : Timeout);
    }

    private WatchdogFacts? Facts(string? identity) => WatchdogDevices.OfThisHost.Facts(Device!, identity);
}

/// <summary>The configured intervals and timeouts.</summary>
/// <param name="HeartbeatInterval">How often a node sends heartbeats.</param>
/// <param name="AcceptablePause">How long heartbeats may be missing before a node is unreachable.</param>
/// <param name="StableAfter">How long membership must be stable before the split-brain resolver decides.</param>
/// <param name="GossipInterval">How often nodes gossip and the leader acts.</param>
/// <param name="RejoinGrace">How long a node that was not downed may be absent.</param>
/// <param name="AuthorityTtl">How long a CRM may act after a majority last confirmed it.</param>
/// <param name="StopTimeout">How long a guest may take to shut down.</param>
/// <param name="QuorumTimeout">How long a cluster may be without a majority of the votes.</param>
internal sealed record TimingSettings(
    TimeSpan HeartbeatInterval,
    TimeSpan AcceptablePause,
    TimeSpan StableAfter,
    TimeSpan GossipInterval,
    TimeSpan RejoinGrace,
    TimeSpan AuthorityTtl,
    TimeSpan StopTimeout,
    TimeSpan QuorumTimeout)
{
    /// <summary>How long after its own host's boot a CRM waits for nodes that it has not seen yet.</summary>
    public TimeSpan BootGrace { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a node that may have power can be silent before it is declared lost. The default costs a site with
    /// watchdogs no time, and outlasts the 30 s for which spanning tree blocks a port.
    /// </summary>
    public TimeSpan SilentGrace { get; init; } = TimeSpan.FromSeconds(35);

    internal bool IsRejoinGraceExplicit { get; init; }

    internal bool IsStopTimeoutAuto { get; init; }

    internal bool IsFreezeToleranceAuto { get; init; }

    /// <summary>How long a node may be suspended or hung without being treated as dead.</summary>
    public TimeSpan FreezeTolerance { get; init; } = TimeSpan.FromSeconds(2);
}

/// <summary>A node's complete, validated configuration.</summary>
internal sealed record NodeSettings
{
    /// <summary>This node.</summary>
    public required NodeName Node { get; init; }

    /// <summary>The directory of its journal and lock.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>Every node of the cluster.</summary>
    public required ImmutableSortedDictionary<NodeName, PeerSettings> Nodes { get; init; }

    /// <summary>The file with the boot id.</summary>
    public required string BootIdFile { get; init; }

    /// <summary>The file with the machine id.</summary>
    public required string MachineIdFile { get; init; }

    /// <summary>The file with the firmware's system UUID, which the host's BMC also reports.</summary>
    public string SystemUuidFile { get; init; } = HostFacts.KernelSystemUuidFile;

    /// <summary>The SysRq trigger file, used to reset or power off this host at once.</summary>
    public string SysRqFile { get; init; } = SysRq.KernelTrigger;

    /// <summary>Memory for guests in MiB.</summary>
    public required int GuestMemoryMib { get; init; }

    /// <summary>Whether <see cref="GuestMemoryMib"/> follows from the host, and so is no operator's limit.</summary>
    internal bool IsGuestMemoryAuto { get; init; }

    /// <summary>CPUs for guests; 0 for no limit.</summary>
    public required int GuestCpus { get; init; }

    /// <summary>The placement limits and balancing.</summary>
    public required PlacementSettings Placement { get; init; }

    /// <summary>What rolling maintenance may run.</summary>
    public MaintenanceSettings Maintenance { get; init; } = MaintenanceSettings.None;

    internal RehearsalSettings Rehearsal { get; init; } = new();

    /// <summary>The hypervisor.</summary>
    public required HypervisorSettings Hypervisor { get; init; }

    /// <summary>The storages by name.</summary>
    public ImmutableSortedDictionary<string, StorageSettings> Storages { get; init; } =
        ImmutableSortedDictionary<string, StorageSettings>.Empty;

    /// <summary>The commands that health checks of guests may name.</summary>
    public ImmutableSortedDictionary<string, ImmutableList<string>> HealthCommands { get; init; } =
        ImmutableSortedDictionary<string, ImmutableList<string>>.Empty;

    /// <summary>How storages are probed.</summary>
    public ProbeSettings StorageProbing { get; init; } = new();

    /// <summary>The fence devices by name.</summary>
    public required ImmutableSortedDictionary<string, IFenceSettings> FenceDevices { get; init; }

    /// <summary>The names of each node's fence devices, by level.</summary>
    public required ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<string>>> FenceLevels { get; init; }

    /// <summary>How nodes and operators authenticate each other; null if they do not.</summary>
    public TlsSettings? Tls { get; init; }

    /// <summary>Whether TLS is explicitly disabled. A missing setting may have been lost by mistake.</summary>
    public bool GoesWithoutTls { get; init; }

    /// <summary>The API.</summary>
    public ApiSettings Api { get; init; } = new(null);

    /// <summary>The split-brain resolver.</summary>
    public required QuorumSettings Quorum { get; init; }

    /// <summary>The timing of leases and of the self-fence bound.</summary>
    public required LeaseSettings Lease { get; init; }

    /// <summary>The watchdog.</summary>
    public required WatchdogSettings Watchdog { get; init; }

    /// <summary>The networks.</summary>
    public NetworkSettings Network { get; init; } = new();

    /// <summary>The intervals and timeouts.</summary>
    public required TimingSettings Timing { get; init; }

    /// <summary>How alerts are sent.</summary>
    public AlertSettings? Alerts { get; init; }

    /// <summary>How alerts name the cluster.</summary>
    internal string ClusterName => Alerts?.Cluster ?? string.Join('+', Nodes.Keys.Take(3));

    /// <summary>How many events are kept.</summary>
    public int EventRetention { get; init; } = 100_000;

    /// <summary>Whether this node may join nodes with different timing or vote settings.</summary>
    public bool SettingsMayDiffer { get; init; }

    /// <summary>How many losses within an hour put a node into quarantine; 0 for never.</summary>
    public int FlapLimit { get; init; } = 5;

    /// <inheritdoc cref="Core.Decisions.ManagerSettings.InitialShutdownPolicy" />
    internal Core.State.ShutdownPolicy InitialShutdownPolicy { get; init; }

    /// <summary>How many nodes lost at once are fenced without an operator's confirmation; 0 for no limit.</summary>
    public int FenceStormLimit { get; init; } = 4;

    /// <summary>Whether a node that is alive outside the cluster is fenced, instead of only being reported.</summary>
    public bool FencesIsolatedNodes { get; init; } = true;

    /// <summary>Whether this host keeps its grace period after a panic if it has loaded a crash kernel.</summary>
    internal bool WaitsForCrashDump { get; init; } = true;

    /// <summary>The block device that carries the heartbeat for storages without an area; null if none.</summary>
    internal string? HeartbeatDisk { get; init; }

    /// <summary>How long a crashed daemon, or a node that is late after a loss of quorum, has to return.</summary>
    internal TimeSpan ReturnGrace => Timing.IsRejoinGraceExplicit ? Timing.RejoinGrace : Lease.RestartTtl;

    /// <summary>The nodes that are powered on again after a fence.</summary>
    public ImmutableSortedSet<NodeName> SwitchedOnAgain { get; init; } = [];

    /// <summary>DEBUG, INFO, WARNING or ERROR.</summary>
    public required string LogLevel { get; init; }

    /// <summary>Warnings about unknown Akka.NET settings.</summary>
    public ImmutableList<string> Warnings { get; init; } = [];

    /// <summary>Warnings about settings that are valid but probably unintended. They fail <c>node check</c>.</summary>
    public ImmutableList<string> Doubts { get; init; } = [];

    /// <summary>What these settings were read from, without the defaults.</summary>
    internal Hocon.Config? Source { get; init; }

    /// <summary>The file that a reload reads; null if the settings came from several sources or from text.</summary>
    internal string? File { get; init; }

    /// <summary>The drivers and fence devices that these settings were read with.</summary>
    internal Plugins Plugins { get; init; } = Plugins.BuiltIn;

    /// <summary>The file's Akka.NET settings.</summary>
    internal Akka.Configuration.Config OwnAkka { get; init; } = Akka.Configuration.ConfigurationFactory.Empty;

    /// <summary>The nodes with a vote.</summary>
    public ImmutableSortedSet<NodeName> Voters => [.. Nodes.Values.Where(n => n.Votes > 0).Select(n => n.Name)];

    /// <summary>The nodes that only vote.</summary>
    public ImmutableSortedSet<NodeName> Arbiters => [.. Nodes.Values.Where(n => n.IsArbiter).Select(n => n.Name)];

    public ZoneMap Zones => new(
        from node in Nodes.Values where node.Zone is not null select KeyValuePair.Create(node.Name, node.Zone!.Value));

    /// <summary>This node's own entry.</summary>
    public PeerSettings Self => Nodes[Node];

    /// <summary>The configured drivers, the default one first.</summary>
    internal IEnumerable<DriverType> Drivers => Hypervisor.Types.Select(Plugins.Driver);

    internal DriverType DefaultDriver => Plugins.Driver(Hypervisor.Type);

    /// <summary>The drivers that run here, in the order of their registration. An arbiter has none.</summary>
    internal IEnumerable<DriverType> OwnDrivers =>
        Plugins.Drivers.Where(driver => !Self.IsArbiter && Hypervisor.Has(driver.Name));

    internal string? Accelerator => DefaultDriver.AcceleratorOf(ForDrivers);

    internal DriverNode ForDrivers => new(
        Node, DataDirectory, Hypervisor.RunDirectory, DefaultDriver, Hypervisor.Options, Network.Migration,
        Hypervisor.MigrationTlsFolder, HasLockingDriver: LockingDriver is not null)
    {
        EncryptsMigrations = Hypervisor.IsMigrationTlsAuto && Tls is not null,
    };

    /// <summary>The paths that other users than the daemon's must reach: QEMU's user, or the API's group.</summary>
    internal IEnumerable<string> PathsOfOthers =>
        Storages.Values.Select(storage => storage.Definition.Path).Append(Rehearsal.Directory)
            .Append(Api.Group is null ? null : Api.Socket).OfType<string>();

    /// <summary>The devices that fence this node.</summary>
    internal IEnumerable<(string Name, IFenceSettings Settings)> OwnFenceDevices =>
        FenceLevels.GetValueOrDefault(Node, []).SelectMany(level => level, (_, name) => (name, FenceDevices[name]));

    /// <inheritdoc cref="Core.Decisions.ManagerSettings.FabricDevices" />
    internal ImmutableSortedSet<string> FabricDevices =>
        [.. FenceDevices.Where(device => device.Value.MayOnlyCutStorage).Select(device => device.Key)];

    /// <inheritdoc cref="Core.Decisions.ManagerSettings.ReservationDevices" />
    internal ImmutableSortedSet<string> ReservationDevices =>
        [.. FenceDevices.Where(device => device.Value.IsReservation).Select(device => device.Key)];

    /// <summary>A driver whose guests always lock their images; null if there is none.</summary>
    internal string? LockingDriver => Drivers.FirstOrDefault(driver => driver.AlwaysLocksImages)?.Name;

    /// <summary>The hook that checks manual starts on this node; null if it has none.</summary>
    internal IGuardHook? StartGuard(TimeProvider time) =>
        OwnDrivers.Select(driver => driver.StartGuard(ForDrivers, time)).LastOrDefault(hook => hook is not null);

    /// <summary>The storages that this node uses. An arbiter has none.</summary>
    internal ImmutableList<StorageDefinition> OwnStorages =>
        [.. Storages.Values.Where(each => !Self.IsArbiter && each.IsOn(Node)).Select(each => each.Definition)];
}
