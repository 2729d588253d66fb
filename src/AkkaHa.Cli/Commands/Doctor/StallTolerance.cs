using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>How long a whole host may stall without any harm to its guests.</summary>
/// <param name="Settings">Its settings.</param>
/// <param name="HasWatchdog">Whether a watchdog resets it.</param>
/// <param name="NeedsLease">Whether its guests stop without a lease or a recent storage heartbeat.</param>
internal sealed record StallTolerance(NodeSettings Settings, bool HasWatchdog, bool NeedsLease)
{
    /// <summary>About what Proxmox's HA tolerates.</summary>
    public static readonly TimeSpan Wanted = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public TimeSpan Limit => new[] { OfWatchdog, OfLease, Silence }.Min();

    /// <summary>The setting that determines it.</summary>
    public string Cause =>
        Limit == OfWatchdog ? "watchdog.timeout"
        : Limit == OfLease ? "lease.node-ttl"
        : "timing.silent-grace";

    /// <summary>How long a node may be silent before it is declared lost.</summary>
    public TimeSpan Silence => Timing.SilentGrace > Detection ? Timing.SilentGrace : Detection;

    public TimeSpan Detection => Timing.HeartbeatInterval + Timing.AcceptablePause + Timing.StableAfter;

    private TimingSettings Timing => Settings.Timing;

    private TimeSpan OfWatchdog =>
        HasWatchdog ? Settings.Watchdog.Timeout - Settings.Watchdog.FeedInterval : TimeSpan.MaxValue;

    private TimeSpan OfLease => NeedsLease ? Settings.Lease.NodeTtl - Renewal : TimeSpan.MaxValue;

    private TimeSpan Renewal => Settings.Lease.Renew + Settings.Lease.RoundTimeout;

    /// <summary>The settings below <c>akkaha</c> that raise the limit to <see cref="Wanted"/>.</summary>
    public IEnumerable<string> Changes()
    {
        if (OfWatchdog < Wanted)
            yield return Setting("watchdog.timeout", Wanted + Second);
        if (OfLease < Wanted)
            yield return Setting("lease.node-ttl", Wanted + Renewal);
        if (Silence < Wanted + TimeBudget.ResumeTime)
            yield return Setting("timing.silent-grace", Wanted + TimeBudget.ResumeTime);
    }

    private static string Setting(string key, TimeSpan value) => FormattableString.Invariant($"{key} = {value.TotalSeconds:0.###}s");
}
