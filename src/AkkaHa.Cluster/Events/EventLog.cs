using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>Asks the node's event log to timestamp and store an event.</summary>
/// <param name="Kind">One of <see cref="EventKinds"/>.</param>
/// <param name="Subject">The node or resource it is about.</param>
/// <param name="Text">What happened, as a sentence.</param>
/// <param name="Epoch">The CRM's epoch, if a CRM reports the event.</param>
internal sealed record RecordEvent(string Kind, string Subject, string Text, Epoch Epoch = default)
{
    /// <summary>The operator who caused the event; empty if HA acted by itself.</summary>
    public string By { get; init; } = "";

    /// <summary>Whether several nodes record it, so that the one alert comes from the CRM's list of problems.</summary>
    internal bool IsAlertedByCrm { get; init; }

    /// <summary>How long ago it happened, for an event that is recognized only in hindsight.</summary>
    internal TimeSpan Ago { get; init; }

    /// <summary>Pairs its alert with another; null for its kind and subject.</summary>
    internal string? Key { get; init; }

    /// <summary>Null for that of its kind.</summary>
    internal Severity? Severity { get; init; }

    /// <summary>
    /// The time at which an earlier CRM may have recorded this event. It is dropped if this node has that record.
    /// </summary>
    internal DateTimeOffset? MayBeRecordedAt { get; init; }

    internal RecordEvent AsDrill() =>
        this with { Text = $"Drill: {Text}", Severity = Core.Model.Problems.Severity.Info };
}

/// <summary>This node is about to inject a drill's fault, which lasts this long at most.</summary>
internal sealed record ExpectDrill(TimeSpan Lasts) : INoSerializationVerificationNeeded;

/// <summary>Gives the event log the names to show beside the ids of guests.</summary>
internal sealed record NameGuests(ImmutableArray<ResourceDefinition> Guests) : INoSerializationVerificationNeeded;

/// <summary>During a cluster shutdown, missing votes are recorded without an alert.</summary>
internal sealed record ExpectQuorumLoss(bool IsExpected) : INoSerializationVerificationNeeded;

/// <summary>
/// Keeps this node's newest events in memory, writes all events to the event store, exchanges copies with the other
/// nodes, and answers <see cref="EventsRequest"/>. A store failure loses events but never disrupts the node.
/// </summary>
internal sealed class EventLog : TimedActor, IWithUnboundedStash
{
    private const int MaxEvents = 10_000;

    private static readonly TimeSpan FlushInterval = TimeSpan.FromMilliseconds(200);

    // Commands and alerts are copied at once. Other events are batched, so that copying does not delay a failover.
    private static readonly TimeSpan ShareInterval = TimeSpan.FromSeconds(1);

    // Report a delivery quickly. Until the others know of it, they would repeat the alert if this node stopped.
    private static readonly TimeSpan DeliveryPoll = TimeSpan.FromMilliseconds(50);

    // From an entry's proposal to its event, and between two nodes' clocks.
    private static readonly TimeSpan SameMoment = TimeSpan.FromSeconds(10);

    // A node that was cut off must rejoin before it has quorum again.
    private static readonly TimeSpan DrillAftermath = TimeSpan.FromSeconds(30);

    private sealed record Flush;

    private sealed record ShareDue;

    private sealed record Restored(IReadOnlyList<StoredEvent>[] OwnAndCopies);

    private sealed record NotRestored(Exception Cause);

    private sealed record Written;

    private sealed record NotWritten(Exception Cause);

    private readonly NodeName _self;
    private readonly IEventStore? _store;
    private readonly AlertDesk _alerts;
    private readonly EventSharing? _sharing;
    private readonly CopiedEvents _copies = new();
    private readonly Dictionary<ResourceId, string> _names = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ImmutableList<EventRecord> _events = [];
    private List<StoredEvent> _unwritten = [];
    private List<StoredEvent> _unwrittenCopies = [];
    private bool _isWriting;
    private long _sequence;

    /// <summary>Continues after the last stored event. Without a store, events are kept only in memory.</summary>
    public EventLog(
        NodeName self, IEventStore? store = null, IAlertQueue? alerts = null, LocalNode? node = null,
        Concerns? concerns = null)
    {
        _self = self;
        _store = store;
        _alerts = new(self, alerts, concerns ?? new(() => []));
        _sharing = node is null ? null : new(node, _alerts, Context);
        if (store is null)
        {
            Working();
            return;
        }

        Receive<Restored>(m =>
        {
            _events = [.. m.OwnAndCopies[0].Select(e => ToRecord(e, _self))];
            _sequence = store.HasLostEvents ? UnusedSequence : _events.LastOrDefault()?.Sequence ?? 0;
            foreach (var copy in m.OwnAndCopies[1])
                _copies.Add(ToRecord(copy, copy.Origin));
            Begin();
        });
        Receive<NotRestored>(m =>
        {
            _sequence = UnusedSequence;
            _log.Warning("{0}: the event store cannot be read ({1}); older events are not shown", _self, m.Cause.Message);
            Begin();
        });
        ReceiveAny(_ => Stash.Stash());
    }

    public IStash Stash { get; set; } = null!;

    // Derived from the clock, so that no stored event is overwritten.
    private static long UnusedSequence => Context.System.Scheduler.Now.ToUnixTimeMilliseconds() * 1000;

    protected override void PreStart()
    {
        // Alerts of other nodes may be waiting from before this actor system.
        ScheduleSharing();
        if (_store is not null)
        {
            Task.WhenAll(_store.NewestAsync(MaxEvents), _store.CopiesAsync())
                .PipeTo(Self, Self, events => new Restored(events), cause => new NotRestored(cause));
        }
    }

    protected override void PostRestart(Exception reason)
    {
        PreStart();
        Context.Local(ActorNames.Membership).Tell(WatchMembership.Instance);
    }

    protected override void PostStop()
    {
        // Not awaited: the actor can no longer receive the result.
        if (_store is not null)
            _ = WriteUnwritten(_store);
    }

    private void Begin()
    {
        Become(Working);
        Stash.UnstashAll();
    }

    private void Working()
    {
        Receive<RecordEvent>(WasRecorded, _ => { });
        Receive<RecordEvent>(e => Take(_alerts.Marked(WithGuestName(e), Now)));
        Receive<ExpectDrill>(m => _alerts.ExpectDrill(Now + m.Lasts + DrillAftermath));
        Receive<ShareDue>(_ => Share());
        Receive<EventCopies>(Keep);
        Receive<EventsCopied>(reply =>
        {
            _sharing?.OnReply(reply, _events);
            Share();
        });
        Receive<MembershipView>(view =>
        {
            _sharing?.OnView(view);
            Share();
        });
        Receive<NameGuests>(m => m.Guests.ToList().ForEach(guest => _names[guest.Id] = guest.Name));
        Receive<ExpectQuorumLoss>(m => { _alerts.ExpectsQuorumLoss = m.IsExpected; });
        Receive<EventsRequest>(Answer);
        Receive<Flush>(_ => Write());
        Receive<Written>(_ =>
        {
            _isWriting = false;
            ScheduleFlush();
        });
        Receive<NotWritten>(m =>
        {
            _isWriting = false;
            _log.Warning("{0}: events could not be stored ({1})", _self, m.Cause.Message);
            ScheduleFlush();
        });
    }

    private bool WasRecorded(RecordEvent e) => e.MayBeRecordedAt is { } at && _events.Concat(_copies.All).Any(
        known => known.Kind == e.Kind && known.Subject == e.Subject && known.At >= at - SameMoment);

    private RecordEvent WithGuestName(RecordEvent e) =>
        ResourceId.TryParse(e.Subject, out var id) && _names.TryGetValue(id, out var name)
            ? e with { Text = GuestTitles.In(e.Text, id, name) }
            : e;

    private void Take(RecordEvent e)
    {
        // Events also leave the cluster, as alerts and in exported reports.
        e = e with { Text = SecretText.Hide(e.Text) };
        // A stored or transmitted event must equal its original.
        var at = Context.System.Scheduler.Now - e.Ago;
        at = at.AddTicks(-(at.Ticks % TimeSpan.TicksPerMicrosecond));
        var record = new EventRecord(++_sequence, at, _self, e.Kind, e.Subject, e.Text, e.Epoch) { By = e.By };
        _events = _events.Add(record);
        if (_events.Count > MaxEvents)
            _events = _events.RemoveAt(0);
        if (_alerts.Raise(e, at) || e.Kind == EventKinds.OperatorCommand)
            Share();
        ScheduleSharing();
        Store(record, _unwritten);
    }

    private void Keep(EventCopies copies)
    {
        foreach (var copy in copies.Events.Where(_copies.Add))
            Store(copy, _unwrittenCopies);
        _alerts.OnReport(copies);
        _sharing?.Tell(copies.Node, new EventsCopied(_self, copies.Number, _copies.LastOf(copies.Node)));
        ScheduleSharing();
    }

    private void Share()
    {
        _sharing?.Share(_events);
        if (_alerts.Owed.Exists(alert => (Context.System.Scheduler.Now - alert.At).Duration() < SameMoment))
            Timers.StartSingleTimer("share", new ShareDue(), DeliveryPoll);
        else if (_sharing?.IsBusy == true)
            ScheduleSharing();
    }

    private void ScheduleSharing()
    {
        if (_sharing is not null && !Timers.IsTimerActive("share"))
            Timers.StartSingleTimer("share", new ShareDue(), ShareInterval);
    }

    private void Store(EventRecord e, List<StoredEvent> unwritten)
    {
        if (_store is not null && unwritten.Count < MaxEvents)
            unwritten.Add(new(e.Sequence, e.At, e.Kind, e.Subject, e.Text, e.Epoch, e.By) { Origin = e.Node });
        ScheduleFlush();
    }

    private void Answer(EventsRequest request)
    {
        var limit = Math.Clamp(request.Limit, 1, MaxEvents);
        if (request.From is { } from)
        {
            var copies = _copies.All.Where(e => e.At >= from && request.CopiesOf.Contains(e.Node));
            var own = _events.Where(e => e.At >= from).TakeLast(limit);
            Sender.Tell(new EventsReply([.. own, .. copies.OrderBy(e => e.At).TakeLast(limit)]) { AnsweredBy = _self });
            return;
        }

        if (_store is null || _events.IsEmpty || request.Since + 1 >= _events[0].Sequence || request.Since == 0)
        {
            Sender.Tell(new EventsReply([.. _events.Where(e => e.Sequence > request.Since).Take(limit)]));
            return;
        }

        var self = _self;
        _store.AfterAsync(request.Since, limit).PipeTo(
            Sender, Self, events => new EventsReply([.. events.Select(e => ToRecord(e, self))]),
            _ => new EventsReply([]));
    }

    private void ScheduleFlush()
    {
        if (!_isWriting && _unwritten.Count + _unwrittenCopies.Count > 0 && !Timers.IsTimerActive("flush"))
            Timers.StartSingleTimer("flush", new Flush(), FlushInterval);
    }

    private void Write()
    {
        if (_isWriting)
            return;
        _isWriting = true;
        WriteUnwritten(_store!).PipeTo(Self, Self, () => new Written(), cause => new NotWritten(cause));
    }

    private Task WriteUnwritten(IEventStore store)
    {
        var (own, copies) = (_unwritten, _unwrittenCopies);
        (_unwritten, _unwrittenCopies) = ([], []);
        return Task.WhenAll(
            own.Count == 0 ? Task.CompletedTask : store.AppendAsync(own),
            copies.Count == 0 ? Task.CompletedTask : store.AppendCopiesAsync(copies, CopiedEvents.Max));
    }

    private static EventRecord ToRecord(StoredEvent e, NodeName node) =>
        new(e.Sequence, e.At, node, e.Kind, e.Subject, e.Text, e.Epoch) { By = e.By };
}
