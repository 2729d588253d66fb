using System.Globalization;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Devices.Processes;
using AkkaHa.Devices.Storage;
using AkkaHa.Node.Settings;
using AkkaHa.Node.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Checks;

/// <summary>The checklists that <c>akkaha doctor</c> and the web page show.</summary>
internal sealed class Checklist(NodeSettings settings, IToolRunner tools, TimeProvider time)
{
    public const string NoAnswer = "not checked, because the cluster did not answer";

    private const int LongestBackupDays = 7;

    private static readonly TimeSpan PlatformTimeout = TimeSpan.FromSeconds(5);
    private static readonly DeviceThread PlatformThread = new("checklist");

    /// <summary>Checks this host, and adds what the caller has learned from the cluster.</summary>
    public async Task<ChecklistReply> RunAsync(string? fenceProblem, string? capacityProblem, DrillReply? drills) => new(
        [
            new("At least three votes",
                settings.Voters.Count >= 3 ? null : "with fewer, any node failure loses quorum",
                "Add a node or an arbiter: akkaha setup --join NODE"),
            .. settings.Self.IsArbiter ? Array.Empty<ReadinessPoint>() : [await StorageAsync().ConfigureAwait(false)],
            new("Fencing for every node",
                (new NodeCheck(settings, new DeviceFactory(time, tools), tools, time).Fencing() ?? fenceProblem)?.TrimEnd('.'),
                "Check akkaha.fencing, then run: akkaha fence test"),
        ],
        [
            .. settings.Self.IsArbiter ? [] : await HostPointsAsync().ConfigureAwait(false),
            new("Redundant cluster links",
                settings.Nodes.Values.All(n => n.SecondAddress is not null) ? null : "one switch failure loses quorum",
                "Give every node a second-address on another switch"),
            new("Spare capacity (N+1)", capacityProblem?.TrimEnd('.'), "See what does not fit: akkaha plan --fail NODE"),
            new("Time synchronization",
                HostClock.IsSynchronized ? null : "this host's clock is not synchronized; logs and certificates need that",
                "Install chrony, then run: chronyc tracking"),
            new("Alert channel",
                settings.Alerts is { Mail: null, WebHook: null, Command.IsEmpty: true }
                    ? "none is configured, so nobody is told of a failure"
                    : null,
                "Set akkaha.alerts.mail, web-hook or command with 'akkaha config edit', then run: akkaha alerts test"),
            new("Backup of the cluster state", BackupProblem(), "Run nightly, and copy off-host: akkaha state backup /backup/"),
            DrillCheck.Judge(drills, time.GetUtcNow()),
        ]);

    private async Task<ReadinessPoint> StorageAsync() => new(
        "Shared storage",
        await StorageProblemAsync().ConfigureAwait(false),
        "Define it in akkaha.storage (akkaha config edit), then run: akkaha storage status");

    /// <summary>What only a node with guests needs.</summary>
    private async Task<ReadinessPoint[]> HostPointsAsync() =>
    [
        new("Watchdog",
            settings.Watchdog.Device is not null
                ? null
                : "none is configured, so failover needs an operator if the fence device fails",
            $"Set akkaha.watchdog.device = /dev/watchdog{WatchdogTimes()}, and restart the daemon. It loads the "
            + "board's driver"),
        VirtualizationCheck.Judge(settings.DefaultDriver, settings.Accelerator, HostFacts.HasKvm),
        new("Dedicated storage network",
            StorageNetworkProblem(),
            "Keep storage and cluster traffic on different interfaces"),
        new("UPS monitoring",
            await UpsProblemAsync().ConfigureAwait(false),
            "Install nut, and let it run /usr/lib/akkaha/nut-shutdown: /usr/share/doc/akkaha/power.md"),
    ];

    // A cluster that came from 0.5.0 derives times that are too short for a watchdog.
    private string WatchdogTimes()
    {
        var usual = settings.Timing with { IsFreezeToleranceAuto = true };
        var timeout = TimeBudget.WatchdogTimeout(usual);
        var isPatient = settings.Timing.FreezeTolerance >= timeout - TimeSpan.FromSeconds(1);
        return settings.Timing.IsFreezeToleranceAuto || isPatient
            ? ""
            : FormattableString.Invariant(
                $" with akkaha.watchdog.timeout = {timeout.TotalSeconds}s and akkaha.lease.node-ttl = 13s");
    }

    private string? StorageNetworkProblem() =>
        !NetworkMount.All().Any(mount => mount.Server.Length > 0)
            ? "not checked, because only the servers of mounted shares are known, and this host has none"
            : NetworkCheck.Run([(NetworkUses.Cluster, settings.Self.Host)], hasSecondLink: true)
                .FirstOrDefault(f => (f.IsProblem || f.IsOpen) && f.Network is not (null or NetworkUses.Cluster))
                ?.Text.TrimEnd('.');

    private async Task<string?> StorageProblemAsync()
    {
        var shared = settings.Storages.Values.Select(s => s.Definition).Where(s => s.IsShared).ToList();
        if (shared.Count == 0 && settings.DefaultDriver.Setup is IClusterPlatform platform
            && await HasReplicationAsync(platform).ConfigureAwait(false))
            return null;
        if (shared.Count == 0)
            return "none is configured, so other nodes cannot reach a guest's disks";
        var checks = shared.Select(s => settings.OwnStorages.Contains(s)
            ? StorageCheck.StartProblemAsync(s, shared, settings.Node, tools, time)
            : StorageCheck.ProblemAsync(s, tools));
        var problems = await Task.WhenAll(checks).ConfigureAwait(false);
        return problems.OfType<string>().FirstOrDefault()?.TrimEnd('.');
    }

    private async Task<bool> HasReplicationAsync(IClusterPlatform platform)
    {
        try
        {
            return (await PlatformThread.RunAsync(platform.ReplicatedStorages, PlatformTimeout, time)
                .ConfigureAwait(false)).Count > 0;
        }
        catch (Exception e) when (e is IOException or TimeoutException)
        {
            return false;
        }
    }

    private async Task<string?> UpsProblemAsync()
    {
        try
        {
            var timeout = TimeSpan.FromSeconds(5);
            var listed = await tools.RunAsync(new ToolCommand("upsc", ["-l"], timeout)).ConfigureAwait(false);
            var local = listed.Succeeded ? listed.Output.Trim().Split('\n')[0] : "";
            var upsmonConf = HintFile.Read("/etc/nut/upsmon.conf");
            if ((MonitoredUps(upsmonConf) ?? local) is not { Length: > 0 } ups)
                return "NUT lists no UPS on this host";
            if (ShutsDownDirectly(upsmonConf))
                return "SHUTDOWNCMD runs 'akkaha cluster shutdown' itself, so hosts may stay off when the mains return";
            var read = await tools.RunAsync(new ToolCommand("upsc", [ups, "ups.status"], timeout)).ConfigureAwait(false);
            return read.Succeeded ? null : $"NUT cannot read the UPS {ups}: {read.LastWords}";
        }
        catch (ToolMissingException)
        {
            return "NUT is not installed, so guests are not shut down before the battery runs out";
        }
    }

    // Most hosts monitor a UPS that is attached to another one.
    internal static string? MonitoredUps(string upsmonConf) =>
        Directives(upsmonConf).FirstOrDefault(words => words is ["MONITOR", _, ..])?[1].Trim('"');

    // That can power the primary off before it has set its killpower flag.
    internal static bool ShutsDownDirectly(string upsmonConf) =>
        Directives(upsmonConf).LastOrDefault(words => words is ["SHUTDOWNCMD", ..]) is { } command
        && string.Join(' ', command).Contains("akkaha cluster shutdown", StringComparison.Ordinal);

    private static IEnumerable<string[]> Directives(string upsmonConf) =>
        upsmonConf.Split('\n').Select(line => line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));

    private string? BackupProblem() => (time.GetUtcNow() - StateStore.LastBackup(settings.DataDirectory))?.TotalDays switch
    {
        null => "none has been made on this host",
        > LongestBackupDays and var days => string.Create(CultureInfo.InvariantCulture, $"the last one is {days:0} days old"),
        _ => null,
    };
}
