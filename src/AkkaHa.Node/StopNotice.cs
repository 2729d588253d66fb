using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Node;

/// <summary>The warnings that a stopping daemon logs. It cannot know whether it will be restarted.</summary>
internal static class StopNotice
{
    /// <summary>The warning about this node's guests; null if none is running.</summary>
    /// <remarks>
    /// The node is declared lost after <paramref name="grace"/>. Its watchdog, if any, resets it within
    /// <paramref name="resetAfter"/>.
    /// </remarks>
    public static string? Text(
        NodeName node, IReadOnlyList<RunningGuest> guests, bool isDisarmed, TimeSpan grace, TimeSpan? resetAfter)
    {
        if (guests.Count == 0)
            return null;
        var names = string.Join(", ", guests.Select(guest => guest.Id?.ToString() ?? guest.Name));
        var drainAdvice =
            $"For a longer stop, start it again and drain the node first ('akkaha maintenance {node} --enable')";
        if (isDisarmed)
        {
            return $"{node}: its daemon is stopping, and {names} will keep running. " + (resetAfter is { } limit
                ? FormattableString.Invariant(
                    $"If it is not back within {limit.TotalSeconds:0.#} s, its watchdog resets the node, though the cluster is disarmed. {drainAdvice}, after 'akkaha arm'.")
                : "The cluster is disarmed: HA takes no action until 'akkaha arm'.");
        }

        var reset = resetAfter is { } after
            ? FormattableString.Invariant($", and after {after.TotalSeconds:0.#} s its watchdog resets it")
            : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{node}: its daemon is stopping, and {names} will keep running. If it is not back within "
            + $"{grace.TotalSeconds:0.#} s, the node is fenced{reset}; its guests then start elsewhere. ")
            + drainAdvice
            + (resetAfter is null
                ? ", or suspend HA ('akkaha disarm')."
                : "; 'akkaha disarm' does not stop the watchdog.");
    }

    /// <summary>The warning if it is unknown whether guests run here. <paramref name="why"/> is a sentence.</summary>
    public static string OfUnknownGuests(NodeName node, string why, TimeSpan grace) => string.Create(
        CultureInfo.InvariantCulture,
        $"{node}: its daemon is stopping, and cannot determine whether guests are running here: "
        + $"{why} If it is not back within {grace.TotalSeconds:0.#} s, the node is fenced. ")
        + "For a longer stop, start it again and suspend HA first ('akkaha disarm').";

    /// <summary>The warning about nodes that cannot renew their leases without this vote; null if none.</summary>
    public static string? OfOthers(NodeName node, ImmutableSortedSet<NodeName> dependents, TimeSpan ttl) =>
        dependents.IsEmpty ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{node}: without its vote the cluster loses quorum, and the guests on {string.Join(", ", dependents)} "
            + $"lose their leases within {ttl.TotalSeconds:0.#} s. ")
            + "They keep running, unless lease.on-quorum-loss is 'stop' or their node has a proving watchdog and no "
            + "storage heartbeat. Start this daemon or another voter.";
}
