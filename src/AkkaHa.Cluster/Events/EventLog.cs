using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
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
}

/// <summary>Gives the event log the names to show beside the ids of guests.</summary>
internal sealed record NameGuests(ImmutableArray<ResourceDefinition> Guests) : INoSerializationVerificationNeeded;

/// <summary>During a cluster shutdown, missing votes are recorded without an alert.</summary>
internal sealed record ExpectQuorumLoss(bool IsExpected) : INoSerializationVerificationNeeded;

/// <summary>
/// Keeps this node's newest events in memory, writes all events to the event store, and answers
/// <see cref="EventsRequest"/>. A store failure loses events but never disrupts the node.
/// </summary>
internal sealed class EventLog : TimedActor, IWithUnboundedStash
{
    private const int MaxEvents = 10_000;

    private static readonly TimeSpan FlushInterval = TimeSpan.FromMilliseconds(200);

    private sealed record Flush;

    private sealed record Restored(IReadOnlyList<StoredEvent> Events);

    private sealed record NotRestored(Exception Cause);

    private sealed record Written;

    private sealed record NotWritten(Exception Cause);

    private readonly NodeName _self;
    private readonly IEventStore? _store;
    private readonly IActorRef? _alerts;
    private readonly IAlert? _alert;
    private readonly Dictionary<ResourceId, string> _names = [];
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ImmutableList<EventRecord> _events = [];
    private List<StoredEvent> _unwritten = [];
    private bool _isWriting;
    private bool _expectsQuorumLoss;
    private long _sequence;

    /// <summary>Continues after the last stored event. Without a store, events are kept only in memory.</summary>
    public EventLog(NodeName self, IEventStore? store = null, IAlert? alert = null)
    {
        _self = self;
        _store = store;
        _alert = alert;
        if (alert is not null)
            _alerts = Context.ActorOf(Props.Create(() => new AlertActor(self, alert)), "alerts");
        if (store is null)
        {
            Working();
            return;
        }

        Receive<Restored>(m =>
        {
            _events = [.. m.Events.Select(ToRecord)];
            _sequence = m.Events.Count > 0 ? m.Events[^1].Sequence : 0;
            Begin();
        });
        Receive<NotRestored>(m =>
        {
            // Derive the sequence number from the clock, so that no stored event is overwritten.
            _sequence = Context.System.Scheduler.Now.ToUnixTimeMilliseconds() * 1000;
            _log.Warning("{0}: the event store cannot be read ({1}); older events are not shown", _self, m.Cause.Message);
            Begin();
        });
        ReceiveAny(_ => Stash.Stash());
    }

    public IStash Stash { get; set; } = null!;

    protected override void PreStart() =>
        _store?.NewestAsync(MaxEvents).PipeTo(Self, Self, events => new Restored(events), cause => new NotRestored(cause));

    protected override void PostStop()
    {
        // Not awaited: the actor can no longer receive the result.
        if (_unwritten.Count > 0)
            _ = _store?.AppendAsync(_unwritten);
    }

    private void Begin()
    {
        Become(Working);
        Stash.UnstashAll();
    }

    private void Working()
    {
        Receive<RecordEvent>(e => Take(WithGuestName(e)));
        Receive<NameGuests>(m => m.Guests.ToList().ForEach(guest => _names[guest.Id] = guest.Name));
        Receive<ExpectQuorumLoss>(m => { _expectsQuorumLoss = m.IsExpected; });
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

    private RecordEvent WithGuestName(RecordEvent e) =>
        ResourceId.TryParse(e.Subject, out var id) && _names.TryGetValue(id, out var name)
            ? e with { Text = GuestTitles.In(e.Text, id, name) }
            : e;

    private void Take(RecordEvent e)
    {
        // Events also leave the cluster, as alerts and in exported reports.
        e = e with { Text = SecretText.Hide(e.Text) };
        var at = Context.System.Scheduler.Now - e.Ago;
        var record = new EventRecord(++_sequence, at, _self, e.Kind, e.Subject, e.Text, e.Epoch) { By = e.By };
        _events = _events.Add(record);
        if (_events.Count > MaxEvents)
            _events = _events.RemoveAt(0);
        var stored = new StoredEvent(record.Sequence, record.At, e.Kind, e.Subject, e.Text, e.Epoch, e.By);
        var isExpected = _expectsQuorumLoss && e.Kind is EventKinds.QuorumLost or EventKinds.VoteSilent;
        if (!e.IsAlertedByCrm && !isExpected && _alert?.Tells(e.Kind) == true)
            _alerts!.Tell(stored);
        if (_store is null)
            return;
        if (_unwritten.Count < MaxEvents)
            _unwritten.Add(stored);
        ScheduleFlush();
    }

    private void Answer(EventsRequest request)
    {
        var limit = Math.Clamp(request.Limit, 1, MaxEvents);
        if (request.From is { } from)
        {
            Sender.Tell(new EventsReply([.. _events.Where(e => e.At >= from).TakeLast(limit)]));
            return;
        }

        if (_store is null || _events.IsEmpty || request.Since + 1 >= _events[0].Sequence || request.Since == 0)
        {
            Sender.Tell(new EventsReply([.. _events.Where(e => e.Sequence > request.Since).Take(limit)]));
            return;
        }

        var self = this;
        _store.AfterAsync(request.Since, limit).PipeTo(
            Sender, Self, events => new EventsReply([.. events.Select(self.ToRecord)]), _ => new EventsReply([]));
    }

    private void ScheduleFlush()
    {
        if (!_isWriting && _unwritten.Count > 0 && !Timers.IsTimerActive("flush"))
            Timers.StartSingleTimer("flush", new Flush(), FlushInterval);
    }

    private void Write()
    {
        if (_isWriting || _unwritten.Count == 0)
            return;
        _isWriting = true;
        var batch = _unwritten;
        _unwritten = [];
        _store!.AppendAsync(batch).PipeTo(Self, Self, () => new Written(), cause => new NotWritten(cause));
    }

    private EventRecord ToRecord(StoredEvent e) => new(e.Sequence, e.At, _self, e.Kind, e.Subject, e.Text, e.Epoch) { By = e.By };
}
