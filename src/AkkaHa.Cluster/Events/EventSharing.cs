using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>Exchanges events and undelivered alerts with the other nodes. At rest it sends nothing.</summary>
internal sealed class EventSharing(LocalNode node, AlertDesk alerts, IActorContext actor)
{
    private readonly SortedDictionary<NodeName, EventFeed> _feeds = [];

    // Starts from the clock, so that a reply to an earlier actor matches no message of this one.
    private long _number = actor.System.Scheduler.MonotonicClock.Ticks;

    public bool IsBusy => alerts.IsBusy || _feeds.Values.Any(feed => feed.AwaitsReply);

    private TimeSpan Now => actor.System.Scheduler.MonotonicClock;

    public void OnView(MembershipView view)
    {
        var peers = view.Reachable.Except(view.MembersBelow(FeatureLevel.Release06)).Remove(node.Self);
        foreach (var gone in _feeds.Keys.Except(peers).ToList())
            _feeds.Remove(gone);
        foreach (var peer in peers)
            _feeds.TryAdd(peer, new(node.Self));
    }

    public void OnReply(EventsCopied reply, ImmutableList<EventRecord> events) =>
        _feeds.GetValueOrDefault(reply.Node)?.OnReply(reply, events);

    public void Share(ImmutableList<EventRecord> events)
    {
        alerts.TakeOver([.. _feeds.Keys.Append(node.Self).Order()], Now);
        var owed = alerts.Owed;
        foreach (var (peer, feed) in _feeds)
        {
            if (feed.Next(events, owed, alerts.Taken, ++_number, Now) is { } copies)
                Tell(peer, copies);
        }
    }

    public void Tell(NodeName peer, object message)
    {
        if (node.Nodes.ContainsKey(peer))
            actor.ActorSelection(node.PathOn(peer, ActorNames.Events)).Tell(message);
    }
}
