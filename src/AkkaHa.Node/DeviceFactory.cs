using System.Collections.Immutable;
using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Fencing;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Devices.Fencing.Watchdog;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Host.Health;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Volumes;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Diagnostics;
using AkkaHa.Node.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaHa.Node;

/// <summary>Creates the devices that a node's settings name.</summary>
/// <param name="time">The clock.</param>
/// <param name="tools">Runs external programs.</param>
/// <param name="embeddedGuest">The command that runs a guest of the embedded driver; null if there is none.</param>
/// <param name="watchdogFeeder">The command that runs the watchdog feeder; null if there is none.</param>
internal sealed class DeviceFactory(
    TimeProvider time, IToolRunner tools, IReadOnlyList<string>? embeddedGuest = null, IReadOnlyList<string>? watchdogFeeder = null)
{
    // A multi-terabyte image has many tables to check, and the caller can wait.
    private static readonly TimeSpan DiskCheckTimeout = TimeSpan.FromMinutes(30);

    /// <summary>Where the devices report problems. The node sets it.</summary>
    internal ILogger Log { get; set; } = NodeLog.StandardError;

    internal IToolRunner Tools => tools;

    /// <summary>The environment variables that the feeder's command needs.</summary>
    internal IReadOnlyDictionary<string, string?> FeederVariables { get; init; } = new Dictionary<string, string?>();

    /// <summary>Starts the node's watchdog feeder, unless it is already running.</summary>
    /// <returns>The feeder; null if no watchdog is configured.</returns>
    /// <exception cref="InvalidOperationException">
    /// The watchdog is unavailable, or one is armed but no longer configured.
    /// </exception>
    public Task<FeederClient?> WatchdogAsync(NodeSettings settings, CancellationToken stop) =>
        WatchdogAsync(settings, isLeaseFree: false, stop);

    internal async Task<FeederClient?> WatchdogAsync(NodeSettings settings, bool isLeaseFree, CancellationToken stop)
    {
        // Guests are running, and a busy daemon may need longer than the watchdog's timeout for its first deadline.
        var feeder = Feeder(settings, startsReleased: isLeaseFree);
        if (await feeder.IsUninstalledAsync(stop).ConfigureAwait(false))
        {
            Log.Warn($"{settings.Node}: its watchdog was released for the rest of this boot, and proves nothing. "
                + "To use it again, reboot the host.");
            return null;
        }

        if (settings.Watchdog.Device is null)
        {
            return await feeder.TryStatusAsync(stop).ConfigureAwait(false) is not { } left
                ? null
                : throw new InvalidOperationException(
                    $"{settings.Node}: akkaha.watchdog.device is none, but a watchdog ({left.Identity}) has been "
                    + "armed since the host booted. To disarm it, configure it again and stop the daemon while no "
                    + "guest is running, or reboot.");
        }

        if (watchdogFeeder is null)
        {
            throw new InvalidOperationException(
                "akkaha.watchdog.device names a watchdog, but this program cannot run its feeder. "
                + "Build it with StartupHookSupport=true and without PublishAot.");
        }

        var providing = WatchdogDevices.OfThisHost.ProvideAsync(settings.Watchdog.Device, tools);
        if (await providing.ConfigureAwait(false) is { } why)
            Log.Warn($"{settings.Node} has no watchdog: {why}");
        await WatchdogDevices.OfThisHost.LoadSoftdogBesideAsync(settings.Watchdog.Device, tools).ConfigureAwait(false);
        await feeder.EnsureRunningAsync(stop).ConfigureAwait(false);
        return feeder;
    }

    internal async Task<bool> HasFeederAsync(NodeSettings settings) =>
        await Feeder(settings).TryStatusAsync(CancellationToken.None).ConfigureAwait(false) is not null;

    internal FeederClient Feeder(NodeSettings settings, bool startsReleased = false) => new(
        FeederOf(settings) with { SecondDirectory = BootDirectoryOf(settings), StartsReleased = startsReleased },
        watchdogFeeder ?? [], time)
    {
        Variables = FeederVariables,
    };

    internal static FeederSettings FeederOf(NodeSettings settings)
    {
        var (watchdog, directory) = (settings.Watchdog, settings.Hypervisor.RunDirectory);
        var feeder = new FeederSettings(watchdog.Device ?? "none", watchdog.Timeout, directory, directory)
        {
            LeaseLimit = settings.Lease.DeadlineLimit,
            Name = settings.Node.Value,
            ResetFile = watchdog.ResetFile,
        };
        return settings.Drivers.Aggregate(feeder, (next, driver) => driver.AddToFeeder(next, settings.ForDrivers));
    }

    /// <summary>The faults that drills can inject on this node.</summary>
    internal INodeFaults Faults(NodeSettings settings) => new NodeFaults(
        [
            .. from peer in settings.Nodes.Values
               where peer.Name != settings.Node
               from host in peer.SecondAddress is { } second ? [peer.Host, second.ToString()] : (string[])[peer.Host]
               select (peer.Name, host),
        ],
        tools)
    {
        Feeder = settings.Watchdog.Device is null ? null : Feeder(settings),
    };

    /// <summary>The problems of the systemd unit that this process runs in, if any.</summary>
    public Task<IReadOnlyList<string>> UnitProblemsAsync(NodeSettings settings, CancellationToken stop) =>
        settings.Self.IsArbiter
            ? Task.FromResult<IReadOnlyList<string>>([])
            : ServiceUnit.ProblemsAsync(
                settings.Hypervisor.RunDirectory, settings.Drivers.Any(driver => driver.NeedsUnitOrder), tools, stop);

    /// <summary>
    /// Whether the host is shutting down or rebooting, so that no next daemon will manage its guests; null if only the
    /// daemon is stopping.
    /// </summary>
    internal Task<LeaveKind?> HostShutdownKindAsync() => ServiceUnit.HostShutdownKindAsync(tools);

    internal Task<bool> IsRestartingAsync() =>
        ServiceUnit.IsRestartingAsync(tools, ServiceUnit.OwnName() ?? "akkaha.service");

    /// <summary>Starts monitoring the node's two cluster links.</summary>
    /// <returns>The monitor; null if the node has only one link.</returns>
    /// <exception cref="InvalidOperationException">The permission or the tool to change routes is missing.</exception>
    public async Task<LinkMonitor?> LinksAsync(NodeSettings settings, CancellationToken stop) =>
        settings.Network.Links(settings.Self, settings.Nodes.Values) is { } links
            ? await LinkMonitor.StartAsync(
                links with { SilentAfter = settings.Timing.AcceptablePause }, tools, time, NewNonce(), Log.Warn, stop)
                    .ConfigureAwait(false)
            : null;

    /// <summary>Starts probing the other nodes over a single cluster link.</summary>
    public NodeProbe Probe(NodeSettings settings) => NodeProbe.Start(
        new NodeProbeSettings(
            AddressOf(settings.Self),
            PeersOf(settings),
            settings.Network.ProbeInterval,
            settings.Timing.AcceptablePause),
        time,
        NewNonce());

    /// <summary>Probes the nodes' hosts at each of their addresses.</summary>
    internal HostProbe HostProbe(NodeSettings settings) => new(
        (from node in settings.Nodes.Values
         from host in node.SecondAddress is { } second ? new[] { node.Host, second.ToString() } : [node.Host]
         select (node.Name, Place: new ProbeAddress(host, node.Port))).ToLookup(each => each.Name, each => each.Place),
        time);

    /// <summary>The node's drivers, combined into one.</summary>
    public IHypervisor Hypervisor(NodeSettings settings) =>
        Hypervisor(settings, [.. settings.Storages.Values.Select(storage => storage.Definition)]);

    internal IHypervisor Hypervisor(
        NodeSettings settings, IReadOnlyList<StorageDefinition> storages,
        Func<FeatureLevel, bool>? hasMemberBelow = null)
    {
        var host = new DriverTools(
            tools, time, storages, () => BootDirectoryOf(settings), embeddedGuest, settings.Plugins.Services)
        {
            HasMemberBelow = hasMemberBelow,
        };
        return settings.Self.IsArbiter
            ? new NoHypervisor(settings.Node)
            : DriverSet.Of([.. settings.Drivers.Select(driver => driver.Create(settings.ForDrivers, host))]);
    }

    /// <summary>Each node's fence devices, by level.</summary>
    public ImmutableSortedDictionary<NodeName, ImmutableList<ImmutableList<IFenceDevice>>> FenceLevels(NodeSettings settings)
    {
        var devices = settings.FenceDevices.ToImmutableDictionary(d => d.Key, d => Device(d.Value, settings));
        return settings.FenceLevels.ToImmutableSortedDictionary(
            n => n.Key, n => n.Value.Select(level => level.Select(name => devices[name]).ToImmutableList()).ToImmutableList());
    }

    /// <summary>Checks the fence devices' programs, parameters, secrets and disks. Switches no power.</summary>
    public async Task<IReadOnlyList<string>> FenceProblemsAsync(NodeSettings settings)
    {
        var uses = FenceLevels(settings)
            .SelectMany(n => n.Value.SelectMany(level => level).Select(device => (Node: n.Key, Device: device)))
            .ToLookup(u => u.Device, u => u.Node);
        var problems = await Task.WhenAll(uses.Select(u => u.Key.CheckAsync([.. u.Distinct()]))).ConfigureAwait(false);
        return await FenceAddressClashAsync(settings).ConfigureAwait(false) is { } clash
            ? [clash, .. problems.SelectMany(p => p)]
            : [.. problems.SelectMany(p => p)];
    }

    /// <summary>An error if two nodes have the same fence address once names are resolved; otherwise null.</summary>
    public static async Task<string?> FenceAddressClashAsync(NodeSettings settings, CancellationToken stop = default) =>
        await FenceAddress.ClashByNameAsync(
            FenceSettingsReader.Addresses(settings.FenceLevels, settings.FenceDevices), stop)
            .ConfigureAwait(false) is { } clash
            ? $"akkaha.fencing.nodes is invalid: {clash}."
            : null;

    /// <summary>Starts watching the node's SBD mailboxes.</summary>
    /// <returns>The sentry; null if the node has no mailbox.</returns>
    public SbdSentry? Sentry(NodeSettings settings, IVmHost vmHost)
    {
        var names = settings.FenceLevels.GetValueOrDefault(settings.Node, []).SelectMany(level => level).ToHashSet();
        var devices = settings.FenceDevices.Values.OfType<SbdSettings>().Where(d => names.Contains(d.Name)).ToList();
        return devices.Count == 0 || settings.Self.IsArbiter
            ? null
            : new SbdSentry(devices, vmHost, new SysRq(settings.SysRqFile), time, text => Log.Warn($"{settings.Node}: {text}"));
    }

    /// <summary>Runs the guests' health checks.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="control">Reaches guest agents; null if the hypervisor cannot.</param>
    public GuestChecker GuestChecker(NodeSettings settings, IGuestControl? control) =>
        new(control, settings.HealthCommands.ToDictionary(c => c.Key, c => (IReadOnlyList<string>)c.Value), tools, time);

    /// <summary>The configured channels, by the name of their setting.</summary>
    internal Dictionary<string, IAlert> AlertChannels(NodeSettings settings)
    {
        Dictionary<string, IAlert> channels = [];
        if (settings.Alerts is not { } alerts)
            return channels;
        if (!alerts.Command.IsEmpty)
            channels["command"] = new AlertCommand(alerts.Command, alerts.Events, alerts.Timeout, tools);
        if (alerts.Mail is { } recipients)
        {
            var server = alerts.Smtp is { } smtp ? new AlertSmtp(smtp, alerts.Timeout, time) : null;
            channels["mail"] = new AlertMail(recipients, alerts.Events, alerts.Timeout, tools) { Server = server };
        }

        if (alerts.WebHook is { } address)
            channels["web-hook"] = new AlertWebHook(address, alerts.Events, alerts.Timeout);
        return channels;
    }

    /// <summary>Checks the disks of guests that ran twice.</summary>
    public IDiskCheck DiskCheck() => new DiskCheck(tools, DiskCheckTimeout);

    /// <summary>Identifies the disk behind each disk name.</summary>
    public IDiskSight DiskSight(NodeSettings settings) =>
        DiskSight(settings, [.. settings.Storages.Values.Select(storage => storage.Definition)]);

    internal IDiskSight DiskSight(NodeSettings settings, IReadOnlyList<StorageDefinition> storages) =>
        new DiskSight(settings.StorageProbing.Deadline, time) { Shared = (storages, new(storages, tools, time)) };

    /// <summary>
    /// The probes of this node's storages. They outlive the actor system, so the next one knows of a hung probe.
    /// </summary>
    public ImmutableList<IStorageProbe> StorageProbes(NodeSettings settings) =>
        [.. settings.OwnStorages.Select(
            s => StorageProbe.For(s, settings.OwnStorages, settings.Node, tools, time, settings.DataDirectory))];

    /// <summary>The logical volumes that this node shares with others.</summary>
    public SharedVolumes SharedVolumes(NodeSettings settings) =>
        new(settings.Storages.Values.Where(s => s.IsOn(settings.Node)).Select(s => s.Definition), tools);

    private IFenceDevice Device(IFenceSettings device, NodeSettings node) =>
        device.Create(new(
            tools, time, node.Hypervisor.RunDirectory, node.Watchdog.Device is null ? null : node.Watchdog.Timeout,
            HasKernelBootIds: node.BootIdFile == HostFacts.KernelBootIdFile, node.Plugins.Services, node.Node));

    internal static string BootDirectoryOf(NodeSettings settings) =>
        BootDirectory.Of(settings.DataDirectory, HostFacts.ReadBootId(settings.BootIdFile));

    internal static Dictionary<NodeName, ProbeAddress> PeersOf(NodeSettings settings) =>
        settings.Nodes.Values.Where(n => n.Name != settings.Node).ToDictionary(n => n.Name, AddressOf);

    private static ProbeAddress AddressOf(PeerSettings node) => new(node.Host, node.Port);

    private static ulong NewNonce() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
