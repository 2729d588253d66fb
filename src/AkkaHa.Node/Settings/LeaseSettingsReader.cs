using AkkaHa.Core.Leases;
using AkkaHa.Devices.Fencing.Watchdog;

namespace AkkaHa.Node.Settings;

/// <summary>Reads <c>akkaha.lease</c> and <c>akkaha.watchdog</c>.</summary>
internal static class LeaseSettingsReader
{
    private const double PercentPerOne = 100;

    public static LeaseSettings Lease(Section section, TimingSettings timing)
    {
        TimeSpan Of(string key, int minMilliseconds) =>
            section.Duration(key, TimeSpan.FromMilliseconds(minMilliseconds), GrantLedger.LongestLease);
        var (renew, round) = (Of("renew", 100), Of("round-timeout", 50));
        var ttl = section.DurationOrAuto("node-ttl", TimeSpan.FromMilliseconds(500), GrantLedger.LongestLease)
            ?? TimeBudget.NodeTtl(renew, round, timing);
        var lease = new LeaseSettings(
            renew, ttl, round, section.Number("drift-percent", 0, 50) / PercentPerOne, Of("margin", 0));
        if (lease.Refuse() is { } reason)
            throw section.Wrong("node-ttl", $"is invalid: {reason}");
        var restart = Of("restart-ttl", 500);
        return lease with
        {
            RestartTtl = restart > lease.NodeTtl ? restart : lease.NodeTtl,
            Overrun = TimeBudget.Overrun(ttl, timing),
            Freezes = section.Choice("on-quorum-loss", "freeze", "stop") == "freeze",
            HoldLimit = section.IsOff("hold")
                ? TimeSpan.Zero
                : section.Duration("hold", TimeSpan.FromSeconds(10), TimeSpan.FromHours(24)),
        };
    }

    public static WatchdogSettings Watchdog(Section section, TimingSettings timing, string dataDirectory)
    {
        var device = section.Text("device");
        var timeout = section.DurationOrAuto("timeout", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(5))
            ?? TimeBudget.WatchdogTimeout(timing);
        if (timeout.Ticks % TimeSpan.TicksPerSecond != 0)
            throw section.Wrong("timeout", $"is {timeout}; expected whole seconds, as watchdog drivers require");
        return new WatchdogSettings(device == "none" ? null : device, timeout)
        {
            ResetFile = Path.Combine(dataDirectory, ResetFile.Name),
            ProvesOnVirtualHost = section.Flag("proves-on-virtual-host"),
            ProvesWithSoftdog = section.Flag("proves-with-softdog"),
        };
    }
}
