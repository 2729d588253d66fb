using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Outages;

namespace AkkaHa.Protocol.Operator;

/// <summary>A recorded event.</summary>
/// <param name="Sequence">Increases by one per event on the recording node.</param>
/// <param name="At">Wall-clock time; for display, never for decisions.</param>
/// <param name="Node">The node that recorded it.</param>
/// <param name="Kind">One of <see cref="EventKinds"/>.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened.</param>
/// <param name="Epoch">The CRM's epoch, if a CRM recorded it.</param>
internal sealed record EventRecord(
    long Sequence, DateTimeOffset At, NodeName Node, string Kind, string Subject, string Text, Epoch Epoch)
{
    /// <summary>The operator who caused it, as USER@HOST; empty for an automatic action.</summary>
    public string By { get; init; } = "";
}

/// <summary>Asks a node for the events that it recorded.</summary>
/// <param name="Since">Selects the events after this sequence number.</param>
/// <param name="Limit">The maximum number of events.</param>
internal sealed record EventsRequest(long Since, int Limit = 1000) : IOperatorQuery<EventsReply>
{
    internal const int MaxLimit = 10_000;

    /// <summary>Selects the newest events from this time on; null for the oldest after <see cref="Since"/>.</summary>
    public DateTimeOffset? From { get; init; }

    /// <summary>With <see cref="From"/>: the nodes whose events are added from copies.</summary>
    public ImmutableList<NodeName> CopiesOf { get; init; } = [];
}

/// <summary>Asks any node for the events of all nodes.</summary>
/// <param name="From">Selects the events from this time on.</param>
/// <param name="Limit">The maximum number of events; the newest are kept.</param>
internal sealed record HistoryRequest(DateTimeOffset From, int Limit = 1000) : IOperatorQuery<EventsReply>;

/// <summary>The requested events, oldest first.</summary>
internal sealed record EventsReply(ImmutableList<EventRecord> Events)
{
    /// <summary>Null from a version before 0.6.0.</summary>
    public NodeName? AnsweredBy { get; init; }

    /// <summary>In a history: the nodes that did not answer.</summary>
    public ImmutableList<HistoryGap> Gaps { get; init; } = [];

    /// <summary>In a history: the outages that have not ended, and so have no event with their outcome.</summary>
    public ImmutableList<Outage> Outages { get; init; } = [];
}

/// <summary>A node whose events are known only from copies, the newest of which has this time.</summary>
internal sealed record HistoryGap(NodeName Node, DateTimeOffset? CopiedUntil)
{
    public const string Kind = "history-gap";

    public string Text => CopiedUntil is { } until
        ? $"{Node} does not answer. Its events up to {until:u} are shown from copies; any later ones are missing"
        : $"{Node} does not answer. Any events that it has recorded in this period are missing";
}
