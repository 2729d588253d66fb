using AkkaHa.Core.Model;

namespace AkkaHa.Core.Leases;

/// <summary>The times of leases and of the self-fence bound.</summary>
/// <param name="Renew">How often a node renews its lease.</param>
/// <param name="NodeTtl">How long a lease lasts from the first send of its request.</param>
/// <param name="RoundTimeout">How long a node waits for the voters' answers to one request before it sends another one.</param>
/// <param name="Drift">How much faster one node's clock may run than another's: 0.01 is one percent.</param>
/// <param name="Margin">What is added to the bound for all that no clock counts.</param>
public sealed record LeaseSettings(TimeSpan Renew, TimeSpan NodeTtl, TimeSpan RoundTimeout, double Drift, TimeSpan Margin)
{
    /// <summary>The defaults: with a watchdog of 3 s the bound is 14 s.</summary>
    public static LeaseSettings Default { get; } = new(
        Renew: TimeSpan.FromSeconds(2),
        NodeTtl: TimeSpan.FromSeconds(7),
        RoundTimeout: TimeSpan.FromSeconds(1),
        Drift: 0.01,
        Margin: TimeSpan.FromMilliseconds(800));

    /// <summary>
    /// How long the last lease of a daemon lasts that is stopped while guests live there: until then another one must have taken over. Until then the node
    /// cannot be taken for lost, either.
    /// </summary>
    public TimeSpan RestartTtl { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Whether guests may outlive the lease.</summary>
    public bool Freezes { get; init; } = true;

    /// <summary>
    /// The self-fence bound: when so much has passed since a voter's last grant, an armed boot on these terms is dead. Twice the watchdog's
    /// timeout: the last feeding may come just before the lease ends, and the reset itself takes its time.
    /// </summary>
    public TimeSpan Bound(LeaseTerms terms) =>
        ((terms.NodeTtl + (2 * terms.WatchdogTimeout)) * (1 + Drift)) + Margin;

    /// <summary>How long to wait for the answers to one request before the next is sent. Answers that come later still count.</summary>
    /// <param name="left">What is left of the lease; null before the first.</param>
    public TimeSpan Patience(TimeSpan? left) => left > TimeSpan.Zero && left < NodeTtl / 2 ? RoundTimeout / 4 : RoundTimeout;

    /// <summary>How long whoever is about to start a guest waits for a majority: some rounds, since answers get lost.</summary>
    public TimeSpan StartPatience => 3 * RoundTimeout;

    /// <summary>Whether a majority of the votes has granted the lease lately: its last round was sent one renewal ago at most.</summary>
    /// <param name="left">What is left of the lease.</param>
    public bool IsJustRenewed(TimeSpan left) => left <= NodeTtl && left >= NodeTtl - Renew - (RoundTimeout / 4);

    /// <summary>
    /// Whether a daemon that has just started keeps the lease that the one before has left for the restart: until a cluster is there that grants the next. Guests that
    /// need no lease of the voters have none to save.
    /// </summary>
    /// <param name="left">What is left of the lease.</param>
    /// <param name="needsNone">Whether the guests need none.</param>
    /// <param name="isMember">Whether the node is in a cluster.</param>
    public bool IsKept(TimeSpan left, bool needsNone, bool isMember) => !needsNone && left > NodeTtl && !isMember;

    /// <summary>Why these times cannot work together; null if they can.</summary>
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
            return FormattableString.Invariant($"node-ttl is {NodeTtl.TotalSeconds:0.###} s; expected at most {GrantLedger.LongestLease.TotalSeconds:0} s");
        if (Drift is not (>= 0 and <= 0.5))
            return FormattableString.Invariant($"drift is {Drift}; expected 0 to 0.5");
        return Margin >= TimeSpan.Zero ? null : "margin must not be negative";
    }
}
