using System.Collections.Immutable;
using System.Globalization;
using AkkaHa.Core.Model;

namespace AkkaHa.Node;

/// <summary>What follows for the guests of a daemon that is being stopped: it may be back in a moment, or be meant to stay away.</summary>
internal static class StopNotice
{
    /// <summary>The notice; null where nothing lives that it could be about.</summary>
    /// <param name="node">The node.</param>
    /// <param name="guests">What lives there.</param>
    /// <param name="isDisarmed">Whether guests live there without leases.</param>
    /// <param name="grace">How long a node may be away before it is taken for lost.</param>
    /// <param name="resetAfter">When the watchdog resets the node at the latest; null without one.</param>
    public static string? Text(NodeName node, IReadOnlyList<RunningGuest> guests, bool isDisarmed, TimeSpan grace, TimeSpan? resetAfter)
    {
        if (guests.Count == 0)
            return null;
        var names = string.Join(", ", guests.Select(guest => guest.Id?.ToString() ?? guest.Name));
        var empty =
            $"For a longer stop, start it again and drain the node first ('akkaha maintenance {node} --enable')";
        if (isDisarmed)
        {
            return $"{node}: its daemon is stopping, and {names} will keep running. " + (resetAfter is { } limit
                ? FormattableString.Invariant($"If it is not back within {limit.TotalSeconds:0.#} s, its watchdog resets the node, though the cluster is disarmed. {empty}, after 'akkaha arm'.")
                : "The cluster is disarmed: HA takes no action until 'akkaha arm'.");
        }

        var reset = resetAfter is { } after ? FormattableString.Invariant($", and after {after.TotalSeconds:0.#} s its watchdog resets it") : "";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{node}: its daemon is stopping, and {names} will keep running. If it is not back within "
            + $"{grace.TotalSeconds:0.#} s, the node is fenced{reset}; its guests then start elsewhere. ")
            + empty
            + (resetAfter is null
                ? ", or suspend HA ('akkaha disarm')."
                : "; 'akkaha disarm' does not stop the watchdog.");
    }

    /// <summary>What follows where it cannot be told whether a guest runs here.</summary>
    /// <param name="node">The node.</param>
    /// <param name="why">Why, as a sentence.</param>
    /// <param name="grace">How long a node may be away before it is taken for lost.</param>
    public static string OfDoubt(NodeName node, string why, TimeSpan grace) => string.Create(
        CultureInfo.InvariantCulture,
        $"{node}: its daemon is stopping, and cannot determine whether guests are running here: "
        + $"{why} If it is not back within {grace.TotalSeconds:0.#} s, the node is fenced. ")
        + "For a longer stop, start it again and suspend HA first ('akkaha disarm').";

    /// <summary>What follows for guests on other nodes; null where nothing does.</summary>
    /// <param name="node">The node whose daemon is being stopped.</param>
    /// <param name="dependents">The nodes that can renew no lease without its vote.</param>
    /// <param name="ttl">How long a lease lasts.</param>
    public static string? OfOthers(NodeName node, ImmutableSortedSet<NodeName> dependents, TimeSpan ttl) =>
        dependents.IsEmpty ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{node}: without its vote the cluster loses quorum, and the guests on {string.Join(", ", dependents)} "
            + $"lose their leases within {ttl.TotalSeconds:0.#} s. ")
            + "They keep running, unless lease.on-quorum-loss is 'stop' or their node has a proving watchdog and no "
            + "storage heartbeat. Start this daemon or another voter.";
}
