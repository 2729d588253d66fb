using System.Globalization;
using System.Numerics;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;

namespace AkkaHa.Node.Settings;

/// <summary>
/// Checks the timeouts against each other, and derives those left on <c>auto</c>. Values that are valid alone can
/// together make a healthy node look dead, or dissolve a cluster before its resolver has decided.
/// </summary>
internal static class TimeBudget
{
    /// <summary>The time that a resumed process needs to become reachable for all nodes again.</summary>
    public static readonly TimeSpan ResumeTime = TimeSpan.FromSeconds(2);

    /// <summary>The stall that a lease and a watchdog outlast by default: about what Proxmox's HA tolerates.</summary>
    public static readonly TimeSpan DefaultStall = TimeSpan.FromSeconds(10);

    // The last lease was requested before the gap began, and the next needs new connections after it.
    private static readonly TimeSpan LeaseReturnTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ShortestWatchdog = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan LongestFeedInterval = TimeSpan.FromSeconds(1);

    /// <summary>The default lease duration, which tolerates a stall or two lost renewals.</summary>
    public static TimeSpan NodeTtl(TimeSpan renew, TimeSpan roundTimeout, TimingSettings timing) =>
        Longer((3 * renew) + roundTimeout, Stall(timing) + renew + roundTimeout);

    /// <summary>By how much guests must outlive a lease, so that their node can return and rejoin.</summary>
    public static TimeSpan Overrun(TimeSpan nodeTtl, TimingSettings timing) => timing.SilentGrace == TimeSpan.Zero
        ? TimeSpan.Zero
        : Longer(TimeSpan.Zero, timing.SilentGrace + LeaseReturnTime - nodeTtl);

    /// <summary>The default watchdog timeout, in whole seconds.</summary>
    public static TimeSpan WatchdogTimeout(TimingSettings timing) => timing.IsFreezeToleranceAuto
        ? DefaultStall + LongestFeedInterval
        : Longer(ShortestWatchdog, TimeSpan.FromSeconds(Math.Ceiling(timing.FreezeTolerance.TotalSeconds * 5 / 4)));

    /// <summary>The first conflict, as a key and a message with both values; null if there is none.</summary>
    public static (string Key, string What)? Refuse(
        TimingSettings timing, LeaseSettings lease, WatchdogSettings watchdog, QuorumSettings quorum, int nodes)
    {
        var unreachable = timing.HeartbeatInterval + timing.AcceptablePause;
        var decided = unreachable + timing.StableAfter;
        var gossip = GossipTime(timing, quorum, nodes);
        if (timing.AcceptablePause < 2 * timing.HeartbeatInterval)
        {
            return (
                "timing.acceptable-pause",
                $"is {Text(timing.AcceptablePause)}; expected at least 2 · heartbeat-interval = {Text(2 * timing.HeartbeatInterval)}, "
                + "or a single lost heartbeat would make a node unreachable");
        }

        if (timing.AuthorityTtl > unreachable)
        {
            return (
                "timing.authority-ttl",
                $"is {Text(timing.AuthorityTtl)}; it is longer than heartbeat-interval + acceptable-pause = "
                + $"{Text(unreachable)}, so an isolated CRM could still act while the other nodes replace it");
        }

        if (timing.StableAfter < gossip)
        {
            return ("timing.stable-after", string.Create(
                CultureInfo.InvariantCulture,
                $"is {Text(timing.StableAfter)}; expected at least {Text(gossip)}, which {nodes} nodes with a "
                + $"gossip-interval of {Text(timing.GossipInterval)} need for gossip to converge"));
        }

        if (decided < timing.FreezeTolerance + ResumeTime)
        {
            return (
                "timing.freeze-tolerance",
                $"is {Text(timing.FreezeTolerance)}; heartbeat-interval + acceptable-pause + stable-after = "
                + $"{Text(decided)}, expected at least freeze-tolerance + {Text(ResumeTime)} = "
                + $"{Text(timing.FreezeTolerance + ResumeTime)}, or a node that only stalled for that "
                + "long would be fenced");
        }

        if (timing.QuorumTimeout <= decided)
        {
            return (
                "timing.quorum-timeout",
                $"is {Text(timing.QuorumTimeout)}; expected more than heartbeat-interval + acceptable-pause + stable-after = {Text(decided)}, "
                + "or a cluster would dissolve before it has decided who stays");
        }

        if (lease.NodeTtl < timing.FreezeTolerance + lease.Renew + lease.RoundTimeout)
        {
            return (
                "lease.node-ttl",
                $"is {Text(lease.NodeTtl)}; expected at least timing.freeze-tolerance + renew + round-timeout = "
                + $"{Text(timing.FreezeTolerance + lease.Renew + lease.RoundTimeout)}, "
                + "or a node that only stalled for that long would lose its lease and its guests");
        }

        if (watchdog.Device is not null && watchdog.Timeout - watchdog.FeedInterval < timing.FreezeTolerance)
        {
            return (
                "watchdog.timeout",
                $"is {Text(watchdog.Timeout)} and it is fed every {Text(watchdog.FeedInterval)}; "
                + $"expected at least timing.freeze-tolerance = {Text(timing.FreezeTolerance)} after each keepalive, "
                + "or a node that only stalled for that long would be reset");
        }

        return null;
    }

    /// <summary>
    /// The time for one node's observation to reach all others. Each gossip round doubles the informed nodes, and the
    /// intervals at both ends cost two more rounds. The vote-majority resolver also needs at least two ticks.
    /// </summary>
    private static TimeSpan GossipTime(TimingSettings timing, QuorumSettings quorum, int nodes)
    {
        var gossip = (BitOperations.Log2((uint)Math.Max(nodes - 1, 1)) + 3) * timing.GossipInterval;
        var ticks = 2 * ResolverSettings.TickInterval;
        return quorum.Resolver == QuorumSettings.VoteMajority && ticks > gossip ? ticks : gossip;
    }

    // The failure detector stays fast, because a fence device needs no more. A silent node's grace covers the stall.
    private static TimeSpan Stall(TimingSettings timing) =>
        timing.IsFreezeToleranceAuto ? DefaultStall : timing.FreezeTolerance;

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private static string Text(TimeSpan time) => FormattableString.Invariant($"{time.TotalSeconds:0.###} s");
}
