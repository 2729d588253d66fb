using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Devices.Linux.Network;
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
            Open("This node's timeouts are known once it has joined a cluster. Run 'akkaha doctor' again then."),
        ];
    }

    /// <summary>The findings for the freeze state that the daemon has saved; null means no freeze permit.</summary>
    public static IEnumerable<Finding> Of(NodeSettings settings, FreezeState? state)
    {
        var hasWatchdog = settings.Watchdog.Device is not null;
        var freezes = state is { IsPermitted: true };
        var stall = new StallTolerance(settings, hasWatchdog, state is not { IsUnconditional: true });
        var (detected, silent) = (stall.Detection, stall.Silence);
        var daemon = freezes || state is { MayHold: true } ? Longer(settings.ReturnGrace, silent) : silent;

        yield return QuorumLoss(settings, state);
        yield return new(false, $"A crashed daemon has {Text(daemon)} to return.");
        if (freezes || state is { MayHold: true })
            yield return new(false, $"After a loss of quorum, a late node has {Text(settings.ReturnGrace)} to return.");
        yield return Stall(stall);

        if (!settings.FenceLevels.GetValueOrDefault(settings.Node, []).IsEmpty)
        {
            yield return new(false, $"Failover by fence device starts within {Text(detected)} of a power cut that the "
                + $"device reads, and {Text(silent)} after a hang.");
        }

        if (hasWatchdog && state is not { IsUnconditional: true })
        {
            var took = WatchdogFailover(settings, freezes, state?.Permit?.Terms);
            yield return new(false, $"Failover by watchdog starts about {Text(took)} after a power cut or a hang.");
        }

        yield return new(false, settings.FencesIsolatedNodes
            ? $"A node is declared lost after {Text(silent)} if cut off, and {Text(daemon)} if its daemon is down."
            : "A node that is alive but cut off is reported, and not fenced (akkaha.fencing.isolated-node).");
    }

    private static Finding Stall(StallTolerance stall)
    {
        var text = $"This host may stall for {Text(stall.Limit)} (akkaha.{stall.Cause}).";
        return stall.HasWatchdog && stall.Changes().ToList() is [_, ..] changes
            ? Open($"{text} For {Text(StallTolerance.Wanted)}, as under Proxmox, at the cost of a slower failover by "
                + $"watchdog, set: akkaha {{ {string.Join(", ", changes)} }}. For the steps, see 'Settings that nodes "
                + "must share' in /usr/share/doc/akkaha/configuration.md.")
            : new(false, text);
    }

    /// <param name="settings">The node's settings.</param>
    /// <param name="freezes">Whether it has a storage heartbeat.</param>
    /// <param name="terms">Its committed terms; null for a node that has not run yet.</param>
    public static TimeSpan WatchdogFailover(NodeSettings settings, bool freezes, FreezeTerms? terms = null)
    {
        var lease = new LeaseTerms(settings.Lease.NodeTtl, settings.Watchdog.Reset().Value, IsArmed: true);
        var bound = settings.Lease.Bound(lease.With(terms));
        var deniedAfter = Longer(settings.Timing.SilentGrace, Detection(settings.Timing));
        if (!freezes)
            return Longer(bound, deniedAfter);
        var provenAfter = terms is { WritesFirst: false } ? deniedAfter + bound : Longer(bound, deniedAfter);
        // A voter sees a heartbeat, or its absence after the denial, with its next read.
        return provenAfter + FreezeKeeper.Interval;
    }

    private static TimeSpan Detection(TimingSettings timing) =>
        timing.HeartbeatInterval + timing.AcceptablePause + timing.StableAfter;

    private static Finding QuorumLoss(NodeSettings settings, FreezeState? state)
    {
        var holds = state is { MayHold: true };
        var after = settings.Lease.NodeTtl + (state?.Overrun ?? TimeSpan.Zero);
        var stops = $"Without quorum, this node {Ends(settings, holds, "its guests", after)}";
        return state switch
        {
            _ when !settings.Lease.Freezes => new(false, $"{stops} (akkaha.lease.on-quorum-loss)."),
            { IsUnconditional: true } => new(false, "Without quorum, the guests of this node keep running."),
            { IsPermitted: true } => new(false, "Without quorum, the guests of this node keep running while it reaches "
                + $"its shared storages. Without both, it {Ends(settings, holds, "them", after)}."),
            { DeniedAsOf: null } => Open($"{stops}: it has no storage heartbeat. Each shared storage needs files with "
                + "direct I/O, a Ceph pool, records-in or a heartbeat disk, and a second node that uses it."),
            _ => Open($"{stops}, until it has joined the cluster."),
        };
    }

    private static string Ends(NodeSettings settings, bool holds, string guests, TimeSpan after) => holds
        ? $"holds {guests} for up to {LongText(settings.Lease.HoldLimit)}, starting after {Text(after)}"
        : $"kills {guests} after {Text(after)}";

    private static Finding Open(string text) => new(false, text) { IsOpen = true };

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    public static string Text(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.#} s");

    public static string LongText(TimeSpan time) => time.TotalHours >= 1
        ? FormattableString.Invariant($"{time.TotalHours:0.#} h")
        : FormattableString.Invariant($"{time.TotalMinutes:0.#} min");
}
