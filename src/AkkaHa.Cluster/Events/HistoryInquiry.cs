using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Outages;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>
/// Answers one <see cref="HistoryRequest"/>. The reachable nodes give their own events, and their copies of the absent
/// nodes' events. This node's copies fill in for a node that is slow, or has lost its last events in a power cut.
/// </summary>
internal sealed class HistoryInquiry : TimedActor
{
    private sealed record Late;

    private readonly LocalNode _node;
    private readonly HistoryRequest _request;
    private readonly ImmutableSortedSet<NodeName> _asked;
    private readonly IActorRef _asker;
    private readonly List<EventsReply> _replies = [];
    private ImmutableList<Outage>? _outages;

    public HistoryInquiry(
        LocalNode node, HistoryRequest request, ImmutableSortedSet<NodeName> reachable, IActorRef asker)
    {
        (_node, _request, _asker) = (node, request, asker);
        _asked = reachable.Intersect(node.Nodes.Keys).Add(node.Self);
        Receive<EventsReply>(reply =>
        {
            _replies.Add(reply);
            EndIfComplete();
        });
        Receive<ReplicaStatus>(replica =>
        {
            _outages = replica.Committed.Outages.FindAll(outage => outage.IsOpen);
            EndIfComplete();
        });
        Receive<Late>(_ => End());
    }

    protected override void PreStart()
    {
        Timers.StartSingleTimer("late", new Late(), _node.Times.StatusTimeout);
        Context.Local(ActorNames.Replica).Tell(ReplicaStatusRequest.Instance);
        foreach (var member in _asked)
        {
            var question = new EventsRequest(0, _request.Limit)
            {
                From = _request.From,
                CopiesOf = [.. member == _node.Self ? _node.Nodes.Keys : _node.Nodes.Keys.Except(_asked)],
            };
            Context.ActorSelection(_node.PathOn(member, ActorNames.Events)).Tell(question);
        }
    }

    private void EndIfComplete()
    {
        if (_replies.Count == _asked.Count && _outages is not null)
            End();
    }

    private void End()
    {
        var events = _replies.SelectMany(reply => reply.Events).Distinct().ToList();
        var answered = _replies.Count == _asked.Count
            ? _asked
            : _replies.Select(reply => reply.AnsweredBy ?? reply.Events.FirstOrDefault()?.Node).OfType<NodeName>();
        var gaps = _node.Nodes.Keys.Except(answered).Select(
            node => new HistoryGap(node, events.Where(e => e.Node == node).Max(e => (DateTimeOffset?)e.At)));
        var history = History.Of(events, _request.Limit);
        _asker.Tell(new EventsReply(history) { Gaps = [.. gaps], Outages = _outages ?? [] }, ActorRefs.NoSender);
        Context.Stop(Self);
    }
}
