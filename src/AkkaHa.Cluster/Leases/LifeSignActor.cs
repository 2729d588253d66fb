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
internal sealed class LifeSignActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly NodeContext _node;
    private readonly IActorRef _replica;
    private ImmutableSortedDictionary<NodeName, LifeSigns> _signs =
        ImmutableSortedDictionary<NodeName, LifeSigns>.Empty;
    private ImmutableSortedSet<NodeName> _reached = [];

    public LifeSignActor(NodeContext node, IActorRef replica, IActorRef membership)
    {
        (_node, _replica) = (node, replica);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<Step>(step => step.Run());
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

    public ITimerScheduler Timers { get; set; } = null!;

    private void Poll()
    {
        if (_reached.IsSupersetOf(_node.Nodes.Keys))
            return;
        _replica.Tell(ReplicaStatusRequest.Instance);
        Timers.StartSingleTimer("poll", new Step(Poll), Interval);
    }

    private void Probe(NodeRecord missed) =>
        _node.ProbeHostAsync(missed.Name, Interval / 2, CancellationToken.None)
            .PipeTo(Self, Self, reply => new Step(() => OnProbed(missed, refuses: reply == HostReply.Reset)));

    private void OnProbed(NodeRecord missed, bool refuses)
    {
        if (_reached.Contains(missed.Name) || missed.Freeze is not { } terms)
            return;
        var pulse = _node.Heartbeat?.PulseOf(missed.Name, terms) ?? Pulse.Unknown;
        var answers = refuses || _node.IsAnswering(missed.Name);
        Report(_signs.SetItem(missed.Name, _signs.GetValueOrDefault(missed.Name).With(pulse, answers)));
    }

    private void Report(ImmutableSortedDictionary<NodeName, LifeSigns> signs)
    {
        if (!ReferenceEquals(signs, _signs))
            Context.Parent.Tell(new LifeSignsChanged(_signs = signs));
    }
}
