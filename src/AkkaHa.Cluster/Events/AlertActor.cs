using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Events;

namespace AkkaHa.Cluster.Events;

/// <summary>Sends alerts one at a time. If the queue overflows, it drops the oldest and logs an error.</summary>
internal sealed class AlertActor : ReceiveActor
{
    private const int MaxWaiting = 100;

    private sealed record AlertResult(StoredEvent Event, string? Problem) : INoSerializationVerificationNeeded;

    private readonly NodeName _self;
    private readonly IAlert _alert;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ImmutableQueue<StoredEvent> _waiting = [];
    private int _count;
    private bool _isSending;

    public AlertActor(NodeName self, IAlert alert)
    {
        _self = self;
        _alert = alert;
        Receive<StoredEvent>(Enqueue);
        Receive<AlertResult>(result =>
        {
            _isSending = false;
            if (result.Problem is { } problem)
                _log.Error(
                    "{0}: could not send the alert for {1} {2} ({3}): {4}",
                    _self,
                    result.Event.Kind,
                    result.Event.Subject,
                    result.Event.Text,
                    problem);
            Next();
        });
    }

    private void Enqueue(StoredEvent happened)
    {
        if (_count == MaxWaiting)
        {
            _waiting = _waiting.Dequeue(out var oldest);
            _count--;
            _log.Error(
                "{0}: the alert queue is full; dropped the alert for {1} {2} ({3})",
                _self,
                oldest.Kind,
                oldest.Subject,
                oldest.Text);
        }

        _waiting = _waiting.Enqueue(happened);
        _count++;
        Next();
    }

    private void Next()
    {
        if (_isSending || _count == 0)
            return;
        _waiting = _waiting.Dequeue(out var happened);
        _count--;
        _isSending = true;
        _alert.RaiseAsync(_self, happened)
            .PipeTo(Self, Self, problem => new AlertResult(happened, problem), cause => new AlertResult(happened, cause.Message));
    }
}
