using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Embedding;
using AkkaHa.Node.Hocon;

namespace AkkaHa.Node.Settings;

/// <summary>Reads and validates a node's configuration, without starting anything.</summary>
internal static class SettingsReader
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    // The keys of the built-in leases.
    private static readonly string[] _leaseKeys =
    [
        "heartbeat-timeout", "heartbeat-interval", "lease-operation-timeout", "directory", "connection-string",
        "provider", "table-name",
    ];

    /// <summary>Reads a HOCON file, with the defaults of <c>reference.conf</c>.</summary>
    /// <exception cref="SettingsException">The file cannot be read or is invalid.</exception>
    public static NodeSettings ReadFile(string path) => Read(Parse(path), path) with { File = Path.GetFullPath(path) };

    /// <summary>Reads HOCON text, with the defaults of <c>reference.conf</c>.</summary>
    /// <param name="hocon">The node's own settings.</param>
    /// <param name="source">Their name in error messages.</param>
    /// <exception cref="SettingsException">The text is invalid.</exception>
    public static NodeSettings Read(string hocon, string source) =>
        Read(Parsed(() => HoconConfigurationFactory.ParseString(hocon, source)), source);

    /// <summary>Reads a parsed configuration.</summary>
    /// <param name="own">The node's own settings.</param>
    /// <param name="source">Their name in error messages, usually a file.</param>
    /// <exception cref="SettingsException">A setting is invalid.</exception>
    public static NodeSettings Read(Config own, string source) => Read(own, source, Plugins.BuiltIn);

    internal static NodeSettings Read(Config own, string source, Plugins plugins)
    {
        ArgumentNullException.ThrowIfNull(own);
        try
        {
            return ReadChecked(own, source, plugins);
        }
        catch (SettingsException e) when (SettingsWarnings.DuplicateNames(own).ToList() is { Count: > 0 } duplicates)
        {
            // A duplicate name replaces an entry, which may be the cause of this error.
            throw new SettingsException(string.Join('\n', duplicates.Prepend(e.Message)), e);
        }
    }

    private static NodeSettings ReadChecked(Config own, string source, Plugins plugins)
    {
        var file = new SettingsFile(source, own);
        file.RefuseMistypedRoot();
        var root = file.Root.Child("akkaha");
        var host = root.Child("host");
        var (name, nodes) = Members(root);
        var devices = root.Child("fencing").Children("devices")
            .Select(d => FenceSettingsReader.Device(new(d.Key, d.Value, name, [.. nodes.Keys]), plugins.FenceDevices))
            .ToImmutableSortedDictionary(d => d.Name, d => d);
        var tls = TlsSettingsReader.Read(root.Child("tls"));
        var (akka, warnings) = AkkaSettingsReader.Read(own.Value);
        var hypervisor = Hypervisor(root.Child("hypervisor"), plugins);
        var timing = Timing(root.Child("timing"), hypervisor.Types.Select(plugins.Driver));
        var settings = new NodeSettings
        {
            Node = name,
            DataDirectory = root.Text("data-directory"),
            Nodes = nodes,
            BootIdFile = host.Text("boot-id-file"),
            MachineIdFile = host.Text("machine-id-file"),
            SystemUuidFile = host.Text("system-uuid-file"),
            SysRqFile = host.Text("sysrq-file"),
            GuestCpus = host.Number("guest-cpus", 0, 1_000_000),
            Placement = Placement(root.Child("placement")),
            Maintenance = MaintenanceSettingsReader.Read(root.Child("maintenance")),
            Rehearsal = RehearsalSettingsReader.Read(root.Child("rehearsal")),
            GuestMemoryMib = GuestMemoryMib(host),
            IsGuestMemoryAuto = host.Text("guest-memory") == "auto",
            Hypervisor = hypervisor,
            Plugins = plugins,
            Storages = StorageSettingsReader.Storages(root, [.. nodes.Keys]),
            HealthCommands = HealthCommands(root.Child("health")),
            StorageProbing = StorageSettingsReader.Probing(root.Child("storage-probe"))
                .Tolerating(timing.SilentGrace),
            FenceDevices = devices,
            FenceLevels = FenceSettingsReader.Levels(root.Child("fencing"), nodes, devices),
            Quorum = Quorum(root.Child("quorum")),
            Alerts = AlertSettings.Read(root.Child("alerts")),
            EventRetention = root.Number("event-retention", 1000, 100_000_000),
            FlapLimit = root.Number("flap-limit", 0, Quarantine.MaxLosses),
            InitialShutdownPolicy = Enum.Parse<ShutdownPolicy>(
                root.Choice("initial-shutdown-policy", "conditional", "freeze", "failover", "migrate"),
                ignoreCase: true),
            SwitchedOnAgain = FenceSettingsReader.SwitchedOnAgain(root),
            FenceStormLimit = root.Child("fencing").Number("storm-limit", 0, 1000),
            FencesIsolatedNodes = root.Child("fencing").Choice("isolated-node", "fence", "alert") == "fence",
            WaitsForCrashDump = root.Child("fencing").Flag("wait-for-crash-dump"),
            HeartbeatDisk = StorageSettingsReader.HeartbeatDisk(root.Child("fencing")),
            Lease = LeaseSettingsReader.Lease(root.Child("lease"), timing),
            Watchdog = LeaseSettingsReader.Watchdog(root.Child("watchdog"), timing, root.Text("data-directory")),
            Network = NetworkSettingsReader.Network(root.Child("network"), timing),
            Tls = tls,
            GoesWithoutTls = TlsSettingsReader.IsNone(root.Child("tls")),
            Api = ApiSettings.Read(root.Child("api"), tls),
            Timing = timing,
            LogLevel = root.Choice("log-level", "DEBUG", "INFO", "WARNING", "ERROR"),
            SettingsMayDiffer = root.Flag("settings-may-differ"),
            OwnAkka = akka,
            Source = own,
            Warnings = warnings,
        };
        root.RefuseUnknown();
        settings = PlatformStorages.AddTo(settings);
        // The feeder would find no guest and keep the host alive, while the others take its timeout as proof of death.
        if (settings.Watchdog.Device is not null && plugins.CustomDrivers.FirstOrDefault() is { } driver)
        {
            throw root.Child("watchdog").Wrong(
                "device", $"cannot guard the custom driver '{driver.Name}'. Set it to none and use a fence device");
        }

        return TimeBudget.Refuse(settings.Timing, settings.Lease, settings.Watchdog, settings.Quorum, nodes.Count) is var (key, what)
            ? throw root.Wrong(key, what)
            : settings with { Doubts = [.. file.Warnings.Distinct(), .. SettingsWarnings.Of(own, settings)] };
    }

    internal static Config Parse(string path) => Parsed(() => HoconConfigurationFactory.FromFile(path));

    internal static Config Parsed(Func<Config> parse)
    {
        try
        {
            return parse();
        }
        catch (HoconParserException e)
        {
            throw new SettingsException(e.Message, e);
        }
    }

    internal static (NodeName Self, ImmutableSortedDictionary<NodeName, PeerSettings> All) Members(Section root)
    {
        var nodes = Nodes(root);
        var name = Name(root, "node", root.Text("node"));
        return nodes.ContainsKey(name)
            ? (name, nodes)
            : throw root.Wrong("node", $"is {name}, which is not in akkaha.nodes ({string.Join(", ", nodes.Keys)})");
    }

    private static int GuestMemoryMib(Section host) => host.Text("guest-memory") == "auto"
        ? HostFacts.GuestMemoryMib()
        : (int)Math.Clamp(host.Bytes("guest-memory") / (1024 * 1024), 1, int.MaxValue);

    private static ImmutableSortedDictionary<NodeName, PeerSettings> Nodes(Section root)
    {
        var nodes = ImmutableSortedDictionary.CreateBuilder<NodeName, PeerSettings>();
        foreach (var (key, section) in root.Children("nodes"))
        {
            var name = Name(root, $"nodes.{key}", key);
            var (host, port) = Endpoint(section);
            var votes = section.Has("votes") ? section.Number("votes", 0, 1) : 1;
            var isArbiter = section.Has("role") && section.Choice("role", "node", "arbiter") == "arbiter";
            if (isArbiter && votes == 0)
                throw section.Wrong("votes", "is 0, but an arbiter must have a vote");
            nodes[name] = new PeerSettings(name, host, port, votes, isArbiter)
            {
                SecondAddress = NetworkSettingsReader.SecondAddress(section, host),
                Zone = section.Has("zone") ? Zone(section) : null,
            };
        }

        // Commands take a zone in place of a node, so one name must not mean different nodes.
        foreach (var zone in nodes.Values.Where(n => n.Zone is not null).GroupBy(n => n.Zone!.Value.Value))
        {
            if (nodes.ContainsKey(new(zone.Key)) && zone.FirstOrDefault(n => n.Name.Value != zone.Key) is { } other)
                throw root.Wrong($"nodes.{other.Name}.zone", $"is {zone.Key}, which is the name of another node");
        }

        var voters = nodes.Values.Count(n => n.Votes > 0);
        if (voters is 0 or > Configuration.MaxVoters)
            throw root.Wrong("nodes", FormattableString.Invariant(
                $"gives {voters} votes; expected 1 to {Configuration.MaxVoters} nodes with a vote"));
        if (nodes.Values.All(n => n.Votes == 0 || n.IsArbiter))
            throw root.Wrong(
                "nodes", "gives votes only to arbiters; expected at least one voter that can host the CRM");
        if (nodes.Count > ConnectedSet.MaxMembers)
            throw root.Wrong("nodes", FormattableString.Invariant(
                $"names {nodes.Count} nodes; expected at most {ConnectedSet.MaxMembers}"));
        var twice = nodes.Values.GroupBy(n => (Host: HostText.Canonical(n.Host), n.Port)).FirstOrDefault(g => g.Count() > 1);
        return twice is null
            ? nodes.ToImmutable()
            : throw root.Wrong(
                "nodes",
                $"gives {string.Join(" and ", twice.Select(n => n.Name))} the same address {twice.Key.Host}:{twice.Key.Port}");
    }

    private static ZoneName Zone(Section node) => node.Text("zone") is var name && NodeName.IsValid(name)
        ? new(name)
        : throw node.Wrong("zone", $"is '{name}'; expected 1 to 63 letters, digits or '-', such as rack-1");

    private static (string Host, int Port) Endpoint(Section node)
    {
        var address = node.Text("address");
        return HostText.Split(address) ?? throw node.Wrong(
            "address", $"is '{address}'; expected HOST:PORT with a port from 1 to 65535, or \"[IPV6]:PORT\"");
    }

    private static NodeName Name(Section section, string key, string text) =>
        NodeName.IsValid(text)
            ? new NodeName(text)
            : throw section.Wrong(
                key, $"is '{text}', which is not a valid node name: expected 1 to 63 letters, digits or '-'");

    private static HypervisorSettings Hypervisor(Section section, Plugins plugins)
    {
        var type = section.Choice("type", [.. plugins.Drivers.Select(driver => driver.Name)]);
        var custom = plugins.CustomDrivers.Select(driver => driver.Name).ToList();
        var additional = AdditionalTypes(section, type, plugins);
        var migration = section.Child("migration");
        var isTlsAuto = migration.Text("tls") == "auto";
        var common = new HypervisorSettings(type, RunDirectory(section))
        {
            AdditionalTypes = [.. additional.Union(custom).Except([type])],
            Migration = Migration(migration),
            MigrationTlsFolder = isTlsAuto || migration.IsOff("tls") ? null : migration.Text("tls"),
            IsMigrationTlsAuto = isTlsAuto,
        };
        var options = plugins.Drivers.Select(driver => driver.Read(section, common.Types));
        return common with { Options = [.. options.OfType<object>()] };
    }

    private static ImmutableList<string> AdditionalTypes(Section section, string type, Plugins plugins)
    {
        const string Key = "additional-types";
        var types = section.Texts(Key);
        var known = plugins.Drivers.Where(driver => driver.CanBeAdditional).Select(driver => driver.Name).ToList();
        if (types.Find(each => !known.Contains(each)) is { } unknown)
            throw section.Wrong(Key, $"names '{unknown}'; expected {string.Join(", ", known[..^1])} or {known[^1]}");

        var clash = types.Prepend(type).GroupBy(each => plugins.Driver(each).RunFilesOwner ?? (object)each)
            .FirstOrDefault(family => family.Count() > 1);
        return clash is null
            ? types
            : throw section.Wrong(Key, $"gives this node {string.Join(" and ", clash)}; expected only one of them");
    }

    // Must be absolute: a later daemon finds the running guests there, whatever its working directory.
    private static string RunDirectory(Section section) =>
        section.Text("run-directory") is var directory && Path.IsPathFullyQualified(directory)
            ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))
            : throw section.Wrong("run-directory", $"is '{directory}'; expected an absolute path");

    private static MigrationLimits Migration(Section section) => new()
    {
        BandwidthBytes = section.IsOff("bandwidth") ? null : section.Bytes("bandwidth"),
        Downtime = section.Duration("downtime", TimeSpan.FromMilliseconds(1), Hour),
        Timeout = MigrationTimeout(section) ?? GuestTimeouts.Migration(memoryMib: 0),
        IsTimeoutAuto = MigrationTimeout(section) is null,
        MaxDowntime = MaxDowntime(section),
        AutoConverge = section.Flag("auto-converge"),
    };

    private static TimeSpan? MigrationTimeout(Section section) =>
        section.DurationOrAuto("timeout", TimeSpan.FromSeconds(1), GuestTimeouts.Max);

    // If downtime is changed and max-downtime is not, downtime is the limit.
    private static TimeSpan? MaxDowntime(Section section)
    {
        var downtime = section.Duration("downtime", TimeSpan.FromMilliseconds(1), Hour);
        return section.DurationOrAuto("max-downtime", downtime, TimeSpan.FromMinutes(30))
            ?? (downtime == new MigrationLimits().Downtime ? TimeSpan.FromSeconds(3) : null);
    }

    private static ImmutableSortedDictionary<string, ImmutableList<string>> HealthCommands(Section health)
    {
        var commands = health.Child("commands");
        return health.Values("commands").ToImmutableSortedDictionary(
            c => c.Key,
            c => commands.Texts(c.Key) is { IsEmpty: false } command
                ? command
                : throw commands.Wrong(c.Key, "is empty; expected a program and its arguments"),
            StringComparer.Ordinal);
    }

    private static QuorumSettings Quorum(Section section)
    {
        var resolver = section.Choice("resolver", [QuorumSettings.VoteMajority, .. QuorumSettings.RuntimeStrategies]);
        var isLease = resolver == "lease-majority";
        var quorum = new QuorumSettings(resolver, isLease ? section.Text("lease-class") : "") { Lease = section.TextsByKey("lease") };
        var isBuiltIn = quorum.LeaseClass is "shared-disk" or "sql";
        return isBuiltIn && quorum.Lease.Keys.Except(_leaseKeys).FirstOrDefault() is { } unknown
            ? throw section.Wrong(
                $"lease.{unknown}",
                $"is not a setting of the lease {quorum.LeaseClass}; expected any of {string.Join(", ", _leaseKeys)}")
            : quorum;
    }

    private static PlacementSettings Placement(Section section) => new(
        section.Factor("memory-overcommit", 0.01, 100), section.Factor("cpu-overcommit", 0.01, 1000),
        StartsPerNode(section) ?? PlacementSettings.Default.StartsPerNode)
    {
        SizesStartsByHost = StartsPerNode(section) is null,
        Balance = Balance(section.Child("balance")),
        MigrationsPerNode = section.Number("migrations-per-node", 1, 10_000),
        SettleTime = section.Duration("settle-time", TimeSpan.Zero, TimeSpan.FromDays(1)),
    };

    private static int? StartsPerNode(Section section) =>
        section.Text("starts-per-node") == "auto" ? null : section.Number("starts-per-node", 1, 10_000);

    private static BalanceSettings Balance(Section section) => new(
        section.Flag("automatic"),
        section.Factor("tolerance-percent", 1, 49) / 100,
        section.Duration("delay", TimeSpan.FromSeconds(10), TimeSpan.FromDays(1)),
        section.Duration("cooldown", TimeSpan.FromSeconds(10), TimeSpan.FromDays(30)));

    private static TimingSettings Timing(Section section, IEnumerable<DriverType> drivers)
    {
        TimeSpan Of(string key, int minMilliseconds) => section.Duration(key, TimeSpan.FromMilliseconds(minMilliseconds), Hour);
        TimeSpan? Explicit(string key) => section.DurationOrAuto(key, TimeSpan.FromMilliseconds(100), Hour);
        var (pause, stable, rejoin) = (Explicit("acceptable-pause"), Explicit("stable-after"), Explicit("rejoin-grace"));
        var stop = section.DurationOrAuto("stop-timeout", TimeSpan.FromSeconds(1), Hour);
        var timing = new TimingSettings(
            Of("heartbeat-interval", 50), pause ?? TimeSpan.FromSeconds(2), stable ?? TimeSpan.FromSeconds(2),
            Of("gossip-interval", 50),
            rejoin ?? TimeSpan.FromSeconds(10), Of("authority-ttl", 100), stop ?? GuestTimeouts.Shutdown(memoryMib: 0),
            Of("quorum-timeout", 1000));
        var grace = drivers.Select(driver => driver.SilentGrace).Append(timing.SilentGrace).Max();
        var tolerance = section.DurationOrAuto("freeze-tolerance", TimeSpan.Zero, Hour);
        return timing with
        {
            FreezeTolerance = tolerance ?? timing.FreezeTolerance,
            IsFreezeToleranceAuto = tolerance is null,
            BootGrace = section.Duration("boot-grace", TimeSpan.Zero, Hour),
            SilentGrace = section.DurationOrAuto("silent-grace", TimeSpan.Zero, Hour) ?? grace,
            IsRejoinGraceExplicit = rejoin is not null,
            IsStopTimeoutAuto = stop is null,
        };
    }
}
