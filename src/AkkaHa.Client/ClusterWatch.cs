using System.Net;
using System.Runtime.CompilerServices;

namespace AkkaHa.Client;

/// <summary>Follows the events of the whole cluster.</summary>
public static class ClusterWatch
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // A node can answer late, or have a clock that is behind.
    private static readonly TimeSpan Overlap = TimeSpan.FromSeconds(30);

    /// <summary>Yields the events of all reachable nodes, and keeps trying while this node does not answer.</summary>
    /// <remarks>Events are for observation: those of a node that is unreachable for over 30 s can be missed.</remarks>
    /// <param name="client">The connection to any node.</param>
    /// <param name="from">The time of the oldest event of interest; null for the time of this call.</param>
    /// <param name="stop">Ends the enumeration.</param>
    public static IAsyncEnumerable<ClusterEvent> WatchAsync(
        this IAkkaHaClient client, DateTimeOffset? from = null, CancellationToken stop = default)
    {
#pragma warning disable RS0030 // A client's polling is never simulated.
        var time = TimeProvider.System;
#pragma warning restore RS0030
        return PollAsync(client, from ?? time.GetUtcNow(), time, stop);
    }

    private static async IAsyncEnumerable<ClusterEvent> PollAsync(
        IAkkaHaClient client, DateTimeOffset from, TimeProvider time, [EnumeratorCancellation] CancellationToken stop)
    {
        var seen = new HashSet<Event>();
        while (true)
        {
            var now = time.GetUtcNow();
            var events = await ReadAsync(client, from, stop).ConfigureAwait(false);
            foreach (var unseen in events.Where(seen.Add))
                yield return ClusterEvent.From(unseen);
            if (events is [.., var newest])
            {
                // One clock that is far ahead must not hide the events of all other nodes.
                var settled = (newest.At < now ? newest.At : now) - Overlap;
                from = settled > from ? settled : from;
                seen.RemoveWhere(old => old.At + Overlap < from);
            }

            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }
    }

    private static async Task<IReadOnlyList<Event>> ReadAsync(
        IAkkaHaClient client, DateTimeOffset from, CancellationToken stop)
    {
        try
        {
            return await client.GetHistoryFromAsync(from, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (IsTransient(e))
        {
            return [];
        }
    }

    private static bool IsTransient(Exception e) => e
        is AkkaHaException { Status: HttpStatusCode.GatewayTimeout }
        or HttpRequestException { HttpRequestError: not HttpRequestError.SecureConnectionError }
        or TaskCanceledException { InnerException: TimeoutException };
}
