using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Processes;
using AkkaHa.Node;
using AkkaHa.Node.Checks;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using Spectre.Console;
using static AkkaHa.Cli.Commands.Doctor.ToleranceCheck;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>What the usual failures do to the guests of a host that has not run yet, and how long they take.</summary>
internal static class FailureOutlook
{
    public static bool HasProvingWatchdog(NodeSettings settings) =>
        settings.Watchdog.Device is not null && settings.Watchdog.Doubt() is null;

    public static Table Table(NodeSettings settings)
    {
        var table = CommandRunner.Table("if", "then", "time");
        foreach (var row in Rows(settings))
            table.AddText(row);
        return table;
    }

    public static string[][] Rows(NodeSettings settings)
    {
        var proves = HasProvingWatchdog(settings);
        var freezes = proves ? FreezeSetup.HasHeartbeat(settings) : settings.Lease.Freezes;
        var stall = new StallTolerance(settings, settings.Watchdog.Device is not null, proves || !freezes);
        return
        [
            ["a host dies", .. Failover(stall, proves, freezes)],
            ["a host stalls", "Its guests keep running.", $"up to {Text(stall.Limit)}"],
            ["a cable is out", "Its guests keep their memory.", $"up to {Text(CableLimit(stall))}"],
            ["the switch reboots", .. SwitchReboot(settings, proves, freezes)],
        ];
    }

    private static TimeSpan CableLimit(StallTolerance stall)
    {
        var lease = stall.Settings.Lease;
        var outlivesLease = lease.Freezes && (lease.HoldLimit > TimeSpan.Zero || !stall.NeedsLease);
        return outlivesLease ? stall.Silence : stall.Limit;
    }

    private static string[] Failover(StallTolerance stall, bool proves, bool freezes)
    {
        var (settings, tools) = (stall.Settings, new ToolRunner(SystemClock.Instance));
        var handOver = (settings.DefaultDriver.Setup as IClusterPlatform)?.HandOverDelay ?? TimeSpan.Zero;
        string[] Restart(string how, TimeSpan time) =>
            [$"{how}, and its guests start elsewhere.", $"after {Text(time > handOver ? time : handOver)}"];
        var levels = new DeviceFactory(SystemClock.Instance, tools).FenceLevels(settings);
        return settings.FenceLevels.ContainsKey(settings.Node) ? Restart("It is fenced", stall.Detection)
            : proves ? Restart("Its watchdog expires", WatchdogFailover(settings, freezes))
            : FenceGapCheck.Problem(settings, levels) is null ? Restart("Ceph fences it", stall.Silence)
            : ["Its guests wait for 'akkaha fence confirm'.", "no limit"];
    }

    private static string[] SwitchReboot(NodeSettings settings, bool proves, bool freezes)
    {
        var (lease, unless) = (settings.Lease, freezes ? "If they lose their storage too, guests" : "Guests");
        var held = $"{unless} pause until it is back: VMs on local disks, NFS or RBD. Others restart.";
        if (lease.Freezes && !proves)
            return ["Without quorum, guests keep running.", "no limit"];
        return lease.Freezes && lease.HoldLimit > TimeSpan.Zero
            ? [held, $"up to {LongText(lease.HoldLimit)}"]
            : [$"{unless} are killed, and restart when it is back.", $"after {Text(lease.NodeTtl)}"];
    }
}
