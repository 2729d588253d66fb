using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Leases;

/// <summary>The life signs of the online nodes that this node cannot reach.</summary>
internal sealed record LifeSignsChanged(ImmutableSortedDictionary<NodeName, LifeSigns> Signs);

/// <summary>Probes the nodes that the CRM cannot reach, and reports the results to it.</summary>
internal sealed class LifeSignActor : TimedActor
{
    private sealed record PollDue;

    private sealed record LinkCheckDue;

    private sealed record Probed(NodeRecord Missed, bool Refuses);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A node that returns at the very end of its grace must be noticed before the next poll.
    private static readonly TimeSpan LinkInterval = TimeSpan.FromMilliseconds(200);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly IActorRef _replica;
    private ImmutableSortedDictionary<NodeName, LifeSigns> _signs =
        ImmutableSortedDictionary<NodeName, LifeSigns>.Empty;
    private ImmutableSortedSet<NodeName> _reached = [];
    private TimeSpan _probedAt;

    public LifeSignActor(
        LocalNode node, FenceDevices fencing, IActorRef replica, IActorRef membership)
    {
        (_node, _fencing, _replica) = (node, fencing, replica);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<PollDue>(_ => Poll());
        Receive<LinkCheckDue>(_ => CheckLinks());
        Receive<Probed>(m => OnProbed(m.Missed, m.Refuses));
        Receive<MembershipView>(view =>
        {
            _reached = view.Reachable;
            Report(_signs.RemoveRange(_reached));
            Poll();
        });
        Receive<ReplicaStatus>(status =>
        {
            foreach (var missed in status.Committed.Nodes.Values.Where(n => n.IsOnline && !_reached.Contains(n.Name)))
                Probe(missed);
        });
    }

    private void Poll()
    {
        if (_reached.IsSupersetOf(_node.Nodes.Keys))
            return;
        _replica.Tell(ReplicaStatusRequest.Instance);
        Timers.StartSingleTimer("poll", new PollDue(), Interval);
    }

    private void Probe(NodeRecord missed) =>
        _fencing.Power.ProbeAsync(missed.Name, Interval / 2, CancellationToken.None)
            .PipeTo(Self, Self, reply => new Probed(missed, Refuses: reply == HostReply.Reset));

    private void OnProbed(NodeRecord missed, bool refuses)
    {
        if (_reached.Contains(missed.Name) || missed.Freeze is not { } terms)
            return;
        _probedAt = Now;
        Timers.StartSingleTimer("links", new LinkCheckDue(), LinkInterval);
        var pulse = _fencing.Heartbeat?.PulseOf(missed.Name, terms) ?? Pulse.Unknown;
        var answers = refuses || _node.IsAnswering(missed.Name);
        Report(_signs.SetItem(missed.Name, _signs.GetValueOrDefault(missed.Name).With(pulse, answers)));
    }

    private void CheckLinks()
    {
        foreach (var (name, signs) in _signs.Where(node => !node.Value.IsDaemonExpected && _node.IsAnswering(node.Key)))
            Report(_signs.SetItem(name, signs.With(signs.Pulse, answers: true)));
        if (Now - _probedAt < Interval)
            Timers.StartSingleTimer("links", new LinkCheckDue(), LinkInterval);
    }

    private void Report(ImmutableSortedDictionary<NodeName, LifeSigns> signs)
    {
        if (!ReferenceEquals(signs, _signs))
            Context.Parent.Tell(new LifeSignsChanged(_signs = signs));
    }
}
