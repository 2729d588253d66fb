using System.Runtime.CompilerServices;
using AkkaHa.Client;
using AkkaHa.Node.Answers;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Embedding;

/// <summary>Reads the event logs, optionally filtered by subject and kind.</summary>
internal sealed class NodeEvents(NodeRequests node, string? subject = null, string? kind = null)
{
    public const int MaxLimit = 10_000;
    public const int DefaultLimit = 1000;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public async Task<IReadOnlyList<Event>> ListAsync(long? since, int limit, CancellationToken stop)
    {
        var found = Matching(await AfterAsync(since ?? 0, stop).ConfigureAwait(false));
        return [.. since is null ? found.TakeLast(limit) : found.Take(limit)];
    }

    public Task<IReadOnlyList<Event>> HistoryAsync(
        DateTimeOffset? from, int limit, CancellationToken stop, bool withGaps = false) =>
        node.AskAsync<EventsReply, IReadOnlyList<Event>>(
            () => new HistoryRequest(from ?? DateTimeOffset.UnixEpoch, subject is null ? limit : MaxLimit),
            reply => [.. Matching(reply).TakeLast(limit), .. withGaps ? reply.Gaps.Select(AsEvent) : []],
            stop);

    public async Task<long> LastSequenceAsync(CancellationToken stop) =>
        (await AfterAsync(0, stop).ConfigureAwait(false)).Events is [.., var newest] ? newest.Sequence : 0;

    public async IAsyncEnumerable<Event> FollowAsync(
        long? since, TimeProvider time, [EnumeratorCancellation] CancellationToken stop)
    {
        var last = since ?? await LastSequenceAsync(stop).ConfigureAwait(false);
        while (true)
        {
            var reply = await AfterAsync(last, stop).ConfigureAwait(false);
            foreach (var match in Matching(reply))
                yield return match;
            last = reply.Events is [.., var newest] ? newest.Sequence : last;
            await Task.Delay(PollInterval, time, stop).ConfigureAwait(false);
        }
    }

    private static Event AsEvent(HistoryGap gap) => new(
        0, gap.CopiedUntil ?? DateTimeOffset.UnixEpoch, gap.Node.Value, HistoryGap.Kind, gap.Node.Value, gap.Text, "");

    private Task<EventsReply> AfterAsync(long since, CancellationToken stop) =>
        node.AskAsync(() => new EventsRequest(since, MaxLimit), (EventsReply reply) => reply, stop);

    private IEnumerable<Event> Matching(EventsReply reply) => reply.Events
        .Where(e => (subject is null || e.Subject == subject) && (kind is null || e.Kind == kind))
        .Select(StatusAnswers.Of);
}
