using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>The timing of leases and of the self-fence bound.</summary>
/// <param name="Renew">How often a node renews its lease.</param>
/// <param name="NodeTtl">How long a lease lasts from the first send of its request.</param>
/// <param name="RoundTimeout">How long a node waits for the voters' answers before it sends another request.</param>
/// <param name="Drift">How much faster one node's clock may run than another's: 0.01 is one percent.</param>
/// <param name="Margin">Added to the bound for delays that no clock measures.</param>
internal sealed record LeaseSettings(
    TimeSpan Renew, TimeSpan NodeTtl, TimeSpan RoundTimeout, double Drift, TimeSpan Margin)
{
    /// <summary>The defaults: with a watchdog of 3 s the bound is 14 s.</summary>
    public static LeaseSettings Default { get; } = new(
        Renew: TimeSpan.FromSeconds(2),
        NodeTtl: TimeSpan.FromSeconds(7),
        RoundTimeout: TimeSpan.FromSeconds(1),
        Drift: 0.01,
        Margin: TimeSpan.FromMilliseconds(800));

    /// <summary>
    /// The TTL of the last lease of a daemon that is stopped with guests running. The next daemon must be running
    /// before it expires, and until then the node cannot be treated as lost.
    /// </summary>
    public TimeSpan RestartTtl { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Whether guests may outlive the lease.</summary>
    public bool Freezes { get; init; } = true;

    /// <inheritdoc cref="FreezeTerms.HoldLimit" />
    internal TimeSpan HoldLimit { get; init; }

    /// <summary>The <see cref="FreezeTerms.Overrun"/> of a node that cannot hold all its guests.</summary>
    internal TimeSpan Overrun { get; init; }

    /// <summary>How far ahead a feeder accepts a deadline. It leaves one more lease for delays.</summary>
    internal TimeSpan DeadlineLimit => (2 * NodeTtl) + Overrun;

    /// <summary>
    /// The self-fence bound: this long after a voter's last grant, an armed boot on these terms is dead. The watchdog
    /// timeout counts twice: the feeder may see a valid lease, stall for almost a whole timeout, and then feed once
    /// more.
    /// </summary>
    public TimeSpan Bound(LeaseTerms terms) =>
        ((terms.NodeTtl + (2 * terms.WatchdogTimeout)) * (1 + Drift)) + Margin;

    /// <summary>How long to wait for answers before the next request is sent. Later answers still count.</summary>
    /// <param name="left">What is left of the lease; null before the first.</param>
    public TimeSpan Patience(TimeSpan? left) => left > TimeSpan.Zero && left < NodeTtl / 2 ? RoundTimeout / 4 : RoundTimeout;

    /// <summary>How long a guest start waits for a majority: several rounds, since answers can be lost.</summary>
    public TimeSpan StartPatience => 3 * RoundTimeout;

    /// <summary>Whether a majority has granted the lease recently, in a round sent at most one renewal ago.</summary>
    /// <param name="left">What is left of the lease.</param>
    public bool IsJustRenewed(TimeSpan left) => left <= NodeTtl && left >= NodeTtl - Renew - (RoundTimeout / 4);

    /// <summary>
    /// Whether a newly started daemon keeps its predecessor's restart lease. It does so until it is in a cluster that
    /// can grant the next one, unless its guests need no lease.
    /// </summary>
    /// <param name="left">What is left of the lease.</param>
    /// <param name="needsNone">Whether the guests need no lease.</param>
    /// <param name="isMember">Whether the node is in a cluster.</param>
    public bool IsKept(TimeSpan left, bool needsNone, bool isMember) => !needsNone && left > NodeTtl && !isMember;

    /// <summary>Why these settings are inconsistent; null if they are valid.</summary>
    public string? Refuse()
    {
        if (Renew <= TimeSpan.Zero || RoundTimeout <= TimeSpan.Zero)
            return "renew and round-timeout must be above 0";
        if (NodeTtl < (3 * Renew) + RoundTimeout)
        {
            return FormattableString.Invariant(
                $"node-ttl is {NodeTtl.TotalSeconds:0.###} s; expected at least 3 · renew + round-timeout = {((3 * Renew) + RoundTimeout).TotalSeconds:0.###} s, or two lost renewals would end a healthy node's lease");
        }

        if (NodeTtl > GrantLedger.LongestLease)
            return FormattableString.Invariant(
                $"node-ttl is {NodeTtl.TotalSeconds:0.###} s; expected at most {GrantLedger.LongestLease.TotalSeconds:0} s");
        if (Drift is not (>= 0 and <= 0.5))
            return FormattableString.Invariant($"drift is {Drift}; expected 0 to 0.5");
        return Margin >= TimeSpan.Zero ? null : "margin must not be negative";
    }
}
