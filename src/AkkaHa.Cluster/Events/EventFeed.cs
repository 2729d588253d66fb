using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>
/// Copies a node's events and undelivered alerts to one peer. One message is in flight at a time, and is repeated until
/// it is acknowledged. The first has no events: its reply says where to continue.
/// </summary>
internal sealed class EventFeed(NodeName self)
{
    private const int MaxBatch = 200;

    // A peer keeps all nodes' copies in one limited list, so one node's old events must not displace the others'.
    private const int MaxBacklog = 2000;

    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private EventCopies? _acknowledged;
    private (EventCopies Message, TimeSpan At)? _inFlight;
    private long _sequence;

    public bool AwaitsReply => _inFlight is not null;

    /// <summary>Each node records the membership itself.</summary>
    public static bool IsCopied(EventRecord e) => e.Kind is not (EventKinds.NodeUp or EventKinds.NodeRemoved
        or EventKinds.NodeReachable or EventKinds.NodeUnreachable or EventKinds.NodeSilent or EventKinds.NodeDowned);

    /// <summary>The message to send now; null if there is none.</summary>
    public EventCopies? Next(
        ImmutableList<EventRecord> events, ImmutableList<OwedAlert> owed, ImmutableList<OwedAlert> taken, long number,
        TimeSpan now)
    {
        if (_inFlight is { } flight)
        {
            if (now - flight.At < RetryAfter)
                return null;
            _inFlight = (flight.Message, now);
            return flight.Message;
        }

        ImmutableList<EventRecord> batch = _acknowledged is null ? [] : [.. Unsent(events).Take(MaxBatch)];
        if (_acknowledged is { } known && batch.IsEmpty && known.Owed.SequenceEqual(owed) && known.Taken == taken)
            return null;
        _inFlight = (new(self, number, batch, owed, taken), now);
        return _inFlight.Value.Message;
    }

    public void OnReply(EventsCopied reply, ImmutableList<EventRecord> events)
    {
        if (_inFlight?.Message is not { } sent || sent.Number != reply.Number)
            return;
        if (_acknowledged is null)
            _sequence = KnownUpTo(reply.Last, events);
        else if (sent.Events is [.., var last])
            _sequence = last.Sequence;
        (_acknowledged, _inFlight) = (sent, null);
    }

    // By time, because a power cut or a new disk makes a node use sequence numbers again.
    private static long KnownUpTo(DateTimeOffset? last, ImmutableList<EventRecord> events) =>
        (events.Find(e => e.At == last) ?? events.FindLast(e => e.At < last))?.Sequence ?? 0;

    private IEnumerable<EventRecord> Unsent(ImmutableList<EventRecord> events)
    {
        var first = Math.Max(events.FindLastIndex(e => e.Sequence <= _sequence) + 1, events.Count - MaxBacklog);
        return events.GetRange(first, events.Count - first).Where(IsCopied);
    }
}
