using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Quorum;

/// <summary>Asks when this node's stopping daemon may exit. The reply is a <see cref="MayDepart"/>.</summary>
/// <param name="IsLogged">Whether the log will record the departure, as a restart lease or a clean leave.</param>
/// <param name="Patience">The longest time that the daemon can wait for other nodes.</param>
internal sealed record DepartureRequest(bool IsLogged, TimeSpan Patience) : INoSerializationVerificationNeeded;

/// <summary>The daemon may exit now.</summary>
/// <param name="Dependents">The nodes that run guests and cannot renew their leases without its vote.</param>
internal sealed record MayDepart(ImmutableSortedSet<NodeName> Dependents) : INoSerializationVerificationNeeded;

/// <summary>Delays the exit of a stopping daemon for as long as <see cref="StoppedDaemon"/> requires.</summary>
internal sealed class DepartureActor : TimedActor
{
    private sealed record CheckDue;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly LocalNode _node;
    private readonly LeaseSettings _settings;
    private readonly IActorRef _replica;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private StoppedDaemon? _daemon;
    private IActorRef _asker = ActorRefs.Nobody;
    private bool _hasLoggedDelay;
    private MembershipView _view = MembershipView.Empty;

    public DepartureActor(LocalNode node, LeaseSettings settings, IActorRef replica)
    {
        (_node, _settings, _replica) = (node, settings, replica);
        Receive<DepartureRequest>(OnRequest);
        Receive<StopRequest>(OnStop);
        Receive<MembershipView>(view => _view = view);
        Receive<CheckDue>(_ => _replica.Tell(ReplicaStatusRequest.Instance));
        Receive<ReplicaStatus>(status => OnStatus(status.Committed));
    }

    // Uses this node's own view: Akka.Cluster marks a member unreachable as soon as any one member cannot reach it.
    protected override void PreStart() =>
        Context.Local(ActorNames.Membership).Tell(WatchMembership.Instance, Self);

    private void OnRequest(DepartureRequest request)
    {
        (_daemon, _asker) = (new StoppedDaemon(_node.Self, request.IsLogged, Now, request.Patience), Sender);
        Timers.StartPeriodicTimer("look", new CheckDue(), TimeSpan.Zero, Interval);
    }

    private void OnStop(StopRequest request)
    {
        var asker = Sender;
        Context.ActorOf(Props.Create(() => new StopActor(_node.Self, request, _view, _replica, asker)));
    }

    private void OnStatus(ClusterState committed)
    {
        if (_daemon is null)
            return;
        (_daemon, var mayGo) = _daemon.Check(committed, _view.Reachable, _settings.RoundTimeout, Now);
        if (mayGo)
        {
            Timers.CancelAll();
            _asker.Tell(new MayDepart(_daemon.Dependents));
            _daemon = null;
        }
        else if (_daemon.IsNeeded && !_hasLoggedDelay)
        {
            _hasLoggedDelay = true;
            _log.Info(
                "{0}: delaying shutdown for up to {1:0} s until another voter is back: without this vote, "
                + "{2} could not renew leases and guests there could be stopped",
                _node.Self, _daemon.Timeout.TotalSeconds, string.Join(", ", _daemon.Dependents));
        }
    }
}
