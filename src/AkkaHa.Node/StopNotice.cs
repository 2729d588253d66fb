using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;

namespace AkkaHa.Node;

/// <summary>What happens to an armed node whose daemon does not return.</summary>
/// <param name="Now">The wall clock.</param>
/// <param name="FencedAfter">When nodes with quorum declare it lost.</param>
internal sealed record StopOutlook(DateTimeOffset Now, TimeSpan FencedAfter)
{
    /// <summary>When its watchdog feeder gives its guests up; null without one.</summary>
    public TimeSpan? SelfFencesAfter { get; init; }

    public bool IsHolding { get; init; }
}

/// <summary>The warnings of a stopping daemon.</summary>
internal static class StopNotice
{
    /// <summary>The warning of a node that stays armed.</summary>
    /// <param name="node">The node.</param>
    /// <param name="guests">Its guests.</param>
    /// <param name="failure">Why the cluster has not accepted the stop; null in a restart or shutdown.</param>
    /// <param name="outlook">The consequences.</param>
    public static string Text(NodeName node, IReadOnlyList<RunningGuest> guests, string? failure, StopOutlook outlook)
    {
        var names = string.Join(", ", guests.Select(guest => guest.Id?.ToString() ?? guest.Name));
        string?[] sentences =
        [
            $"{node}: its daemon is stopping{(failure is null ? "" : $", and cannot be disarmed, because {failure}")}.",
            guests.Count == 0 ? null : $"For now, {names} will {(outlook.IsHolding ? "stay held" : "keep running")}.",
            outlook.SelfFencesAfter is not { } after ? null
                : $"{Unless(after)}, "
                    + (outlook.IsHolding ? "held guests are killed, and the watchdog may reset this host."
                        : "the watchdog resets this host."),
            $"{Unless(outlook.FencedAfter)}, nodes that have quorum fence this host.",
            failure is null ? null : "To prevent that, run now: systemctl start akkaha",
        ];
        return string.Join(' ', sentences.OfType<string>());

        string Unless(TimeSpan span) => string.Create(
            CultureInfo.InvariantCulture,
            $"If the daemon is not back within {span.TotalSeconds:0.#} s, "
            + $"by {(outlook.Now + span).UtcDateTime:HH:mm:ss} UTC");
    }

    /// <summary>The warning of a node whose boot is disarmed.</summary>
    public static string OfDisarmed(NodeName node, StopAnswer outcome) =>
        $"{node}: its daemon is stopping. Its guests keep running, unprotected, until it is started again."
        + (outcome.NeedsUpgrade ? $" The whole cluster is disarmed meanwhile, because {outcome.Failure}." : "");

    /// <summary>The warning if it is unknown whether guests run here. <paramref name="why"/> is a sentence.</summary>
    public static string OfUnknownGuests(NodeName node, string why, TimeSpan grace) => string.Create(
        CultureInfo.InvariantCulture,
        $"{node}: its daemon is stopping, and cannot determine whether guests are running here: "
        + $"{why} If it is not back within {grace.TotalSeconds:0.#} s, the node is fenced.");

    /// <summary>The warning about nodes that cannot renew their leases without this vote; null if none.</summary>
    public static string? OfOthers(NodeName node, ImmutableSortedSet<NodeName> dependents, TimeSpan ttl) =>
        dependents.IsEmpty ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{node}: without its vote the cluster loses quorum, and the guests on {string.Join(", ", dependents)} "
            + $"lose their leases within {ttl.TotalSeconds:0.#} s. ")
            + "They keep running, unless lease.on-quorum-loss is 'stop' or their node has a proving watchdog and no "
            + "storage heartbeat. Start this daemon or another voter.";
}
