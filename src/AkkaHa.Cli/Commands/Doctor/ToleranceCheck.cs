using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Node.Settings;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>Reports how long an outage a node tolerates, and how long each kind of failover takes.</summary>
internal static class ToleranceCheck
{
    public static IEnumerable<Finding> Run(NodeSettings settings)
    {
        if (settings.Self.IsArbiter)
            return [];
        var state = new FreezeFile(settings.Hypervisor.RunDirectory).Load()?.State;
        if (!settings.Lease.Freezes || state?.Permit is not null)
            return Of(settings, state);
        return
        [
            Open("This node's timeouts are known once it has joined a cluster without nodes of version 0.1.0. "
                + "Run 'akkaha doctor' again then."),
        ];
    }

    /// <summary>The findings for the freeze state that the daemon has saved; null means no freeze permit.</summary>
    public static IEnumerable<Finding> Of(NodeSettings settings, FreezeState? state)
    {
        var (timing, watchdog) = (settings.Timing, settings.Watchdog);
        var hasWatchdog = watchdog.Device is not null;
        var freezes = state is { IsPermitted: true };
        var detected = Detection(timing);
        var silent = freezes ? Longer(timing.SilentGrace, detected) : detected;
        var daemon = freezes ? Longer(settings.ReturnGrace, silent) : detected;

        yield return QuorumLoss(settings, state);
        yield return new(false, $"A crashed daemon has {Text(daemon)} to return.");
        if (freezes || state is { MayHold: true })
            yield return new(false, $"After a loss of quorum, a late node has {Text(settings.ReturnGrace)} to return.");
        yield return new(false, hasWatchdog && watchdog.Timeout < silent
            ? $"This host may stall for {Text(watchdog.Timeout - watchdog.FeedInterval)}; then its watchdog resets it "
                + "(akkaha.watchdog.timeout)."
            : $"This host may stall for {Text(silent)} (akkaha.timing.silent-grace).");

        if (!settings.FenceLevels.GetValueOrDefault(settings.Node, []).IsEmpty)
        {
            yield return new(false, $"Failover by fence device starts within {Text(detected)} of a power cut that the "
                + $"device reads, and {Text(silent)} after a hang.");
        }

        if (hasWatchdog && state is not { IsUnconditional: true })
        {
            var took = WatchdogFailover(settings, freezes);
            yield return new(false, $"Failover by watchdog starts about {Text(took)} after a power cut or a hang.");
        }

        yield return new(false, settings.FencesIsolatedNodes
            ? $"A node is declared lost after {Text(silent)} if cut off, and {Text(daemon)} if its daemon is down."
            : "A node that is alive but cut off is reported, and not fenced (akkaha.fencing.isolated-node).");
    }

    /// <summary>Explains the trade-off of <c>akkaha.lease.node-ttl</c> for a node that has not run yet.</summary>
    public static IEnumerable<string> TradeOff(NodeSettings settings)
    {
        if (settings.Self.IsArbiter)
            yield break;
        var (ttl, freezes) = (Text(settings.Lease.NodeTtl), settings.Lease.Freezes);
        var hasWatchdog = settings.Watchdog.Device is not null;
        yield return !freezes ? $"Without quorum, this node kills its guests after {ttl} (akkaha.lease.on-quorum-loss)."
            : !hasWatchdog ? "Without quorum, guests keep running."
            : $"Without quorum, guests keep running. If this node loses their storage too, it "
                + $"{Ends(settings, holds: settings.Lease.HoldLimit > TimeSpan.Zero, "them")}.";
        if (!hasWatchdog)
            yield break;
        yield return $"Failover by watchdog starts about {Text(WatchdogFailover(settings, freezes))} after a power cut or "
            + "a hang. A longer akkaha.lease.node-ttl rides out longer outages, and delays that failover.";
    }

    private static TimeSpan WatchdogFailover(NodeSettings settings, bool freezes)
    {
        var ttl = settings.Lease.NodeTtl;
        var bound = settings.Lease.Bound(new LeaseTerms(ttl, settings.Watchdog.Timeout, IsArmed: true));
        return freezes ? Longer(ttl, Detection(settings.Timing)) + (2 * FreezeKeeper.Interval) + bound : bound;
    }

    private static TimeSpan Detection(TimingSettings timing) =>
        timing.HeartbeatInterval + timing.AcceptablePause + timing.StableAfter;

    private static Finding QuorumLoss(NodeSettings settings, FreezeState? state)
    {
        var holds = state is { MayHold: true };
        var stops = $"Without quorum, this node {Ends(settings, holds, "its guests")}";
        return state switch
        {
            _ when !settings.Lease.Freezes => new(false, $"{stops} (akkaha.lease.on-quorum-loss)."),
            { IsUnconditional: true } => new(false, "Without quorum, the guests of this node keep running."),
            { IsPermitted: true } => new(false, "Without quorum, the guests of this node keep running while it reaches "
                + $"its shared storages. Without both, it {Ends(settings, holds, "them")} (akkaha.lease.node-ttl)."),
            { DeniedAsOf: null } => Open($"{stops}: it has no storage heartbeat. Each shared storage needs files with "
                + "direct I/O, a Ceph pool, records-in or a heartbeat disk, and a second node that uses it."),
            _ => Open($"{stops}, until it has joined the cluster."),
        };
    }

    private static string Ends(NodeSettings settings, bool holds, string guests) => holds
        ? $"holds {guests} for up to {Text(settings.Lease.HoldLimit)}, starting after {Text(settings.Lease.NodeTtl)}"
        : $"kills {guests} after {Text(settings.Lease.NodeTtl)}";

    private static Finding Open(string text) => new(false, text) { IsOpen = true };

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static string Text(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.#} s");
}
