using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class EventMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<EventsRequest, EventsRequestPb>(
            "op.events?",
            Write,
            EventsRequestPb.Parser,
            w => new(w.Since, w.Limit)
            {
                From = TimeMapping.Time(w.HasFrom, w.From),
                CopiesOf = [.. w.CopiesOf.Select(ModelMapping.Node)],
            }),
        Codec.Of<HistoryRequest, HistoryRequestPb>(
            "op.history?",
            m => new() { From = m.From.UtcTicks, Limit = m.Limit },
            HistoryRequestPb.Parser,
            w => new(TimeMapping.Time(w.From), w.Limit)),
        Codec.Of<EventsReply, EventsReplyPb>(
            "op.events",
            m => new()
            {
                Events = { m.Events.Select(Write) },
                AnsweredBy = m.AnsweredBy?.Value ?? "",
                Gaps = { m.Gaps.Select(Write) },
                Outages = { m.Outages.Select(OutageMapping.Write) },
            },
            EventsReplyPb.Parser,
            w => new([.. w.Events.Select(Read)])
            {
                AnsweredBy = ModelMapping.NodeOrNull(w.AnsweredBy),
                Gaps = [.. w.Gaps.Select(gap => new HistoryGap(ModelMapping.Node(gap.Node), Time(gap.CopiedTicks)))],
                Outages = [.. w.Outages.Select(OutageMapping.Read)],
            }),
        Codec.Of<EventCopies, EventCopiesPb>(
            "events.copies",
            m => new()
            {
                Node = m.Node.Value,
                Number = m.Number,
                Events = { m.Events.Select(Write) },
                Owed = { m.Owed.Select(Write) },
                Taken = { m.Taken.Select(Write) },
            },
            EventCopiesPb.Parser,
            w => new(
                ModelMapping.Node(w.Node), w.Number, [.. w.Events.Select(Read)], [.. w.Owed.Select(Read)],
                [.. w.Taken.Select(Read)])),
        Codec.Of<EventsCopied, EventsCopiedPb>(
            "events.copied",
            m => new() { Node = m.Node.Value, Number = m.Number, LastTicks = m.Last?.UtcTicks ?? 0 },
            EventsCopiedPb.Parser,
            w => new(ModelMapping.Node(w.Node), w.Number, Time(w.LastTicks))),
    ];

    private static EventsRequestPb Write(EventsRequest m)
    {
        var wire = new EventsRequestPb { Since = m.Since, Limit = m.Limit };
        wire.CopiesOf.AddRange(m.CopiesOf.Select(node => node.Value));
        if (m.From is { } from)
            wire.From = from.UtcTicks;
        return wire;
    }

    private static EventRecordPb Write(EventRecord m) => new()
    {
        Sequence = m.Sequence,
        AtUnixMicros = (m.At - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond,
        Node = m.Node.Value,
        Kind = m.Kind,
        Subject = m.Subject,
        Text = m.Text,
        Epoch = m.Epoch.ToWire(),
        By = m.By,
    };

    private static EventRecord Read(EventRecordPb w)
    {
        var at = DateTimeOffset.UnixEpoch.AddTicks(w.AtUnixMicros * TimeSpan.TicksPerMicrosecond);
        return new(w.Sequence, at, ModelMapping.Node(w.Node), w.Kind, w.Subject, w.Text, w.Epoch.FromWire())
        {
            By = w.By,
        };
    }

    private static HistoryGapPb Write(HistoryGap m) =>
        new() { Node = m.Node.Value, CopiedTicks = m.CopiedUntil?.UtcTicks ?? 0 };

    private static OwedAlertPb Write(OwedAlert m) => new()
    {
        Node = m.Node.Value,
        Channel = m.Channel,
        AtTicks = m.At.UtcTicks,
        Kind = m.Kind,
        Subject = m.Subject,
        Text = m.Text,
        Key = m.Key,
        Severity = (int)m.Severity,
    };

    private static OwedAlert Read(OwedAlertPb w) => new(
        ModelMapping.Node(w.Node), w.Channel, TimeMapping.Time(w.AtTicks), w.Kind, w.Subject, w.Text, w.Key,
        ModelMapping.Enum<Severity>(w.Severity));

    private static DateTimeOffset? Time(long ticks) => TimeMapping.Time(ticks != 0, ticks);
}
