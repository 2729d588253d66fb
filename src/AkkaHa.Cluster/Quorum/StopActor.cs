using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Quorum;

/// <summary>Announces an orderly stop of this node's daemon. The reply is a <see cref="StopAnswer"/>.</summary>
/// <param name="Boot">The boot to disarm; null for an arbiter, and after a clean leave.</param>
internal sealed record StopRequest(Boot? Boot) : INoSerializationVerificationNeeded;

/// <summary>Repeats a stop's announcement to the CRM for as long as <see cref="StopAnnouncement"/> requires.</summary>
internal sealed class StopActor : TimedActor
{
    private sealed record CheckDue;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly IActorRef _asker;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private StopAnnouncement _stop;
    private MembershipView _view;

    public StopActor(NodeName self, StopRequest request, MembershipView view, IActorRef replica, IActorRef asker)
    {
        (_stop, _view, _asker) = (new StopAnnouncement(self, request.Boot, Now), view, asker);
        Receive<MembershipView>(next => _view = next);
        Receive<CheckDue>(_ => replica.Tell(ReplicaStatusRequest.Instance));
        Receive<ReplicaStatus>(status => OnStatus(status.Committed));
        Receive<CommandAccepted>(_ => End(StopAnswer.Accepted));
        Receive<CommandRefused>(refused => OnRefused(refused.Reason));
    }

    protected override void PreStart()
    {
        Context.Local(ActorNames.Membership).Tell(WatchMembership.Instance, Self);
        Timers.StartPeriodicTimer("check", new CheckDue(), TimeSpan.Zero, Interval);
    }

    private void OnStatus(ClusterState committed)
    {
        var hasOlderMembers = !_view.MembersBelow(FeatureLevel.Release06).IsEmpty;
        if (_stop.Outcome(committed, _view.Reachable, hasOlderMembers, Now) is { } outcome)
            End(outcome);
        else if (_stop.Request(committed) is { } request)
            Context.Local(ActorNames.CrmCommands).Tell(new Submit(request), Self);
    }

    private void OnRefused(string reason)
    {
        if (reason != _stop.WaitsFor)
            _log.Info("{0}: its daemon waits before it stops: {1}", _stop.Self, reason);
        _stop = _stop with { WaitsFor = reason };
    }

    private void End(StopAnswer outcome)
    {
        _asker.Tell(outcome);
        Context.Stop(Self);
    }
}
