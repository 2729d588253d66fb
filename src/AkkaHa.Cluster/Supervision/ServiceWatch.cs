using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Supervision;

/// <summary>
/// Periodically checks that this node's services still process messages (<see cref="ServiceSilence{T}"/>), and reports
/// those that hang. Where that helps, the owner of the actor system restarts all services.
/// </summary>
internal sealed class ServiceWatch : TimedActor
{
    private static readonly string _crm = $"/user/{ActorNames.CrmManager}/{ActorNames.CrmSingleton}";
    private static readonly string _lrm = $"/user/{ActorNames.Lrm}/manager";

    private static readonly (WatchedService Kind, string Path)[] _services =
    [
        (WatchedService.Replica, $"/user/{ActorNames.Replica}/replica"),
        (WatchedService.Crm, _crm),
        (WatchedService.Lrm, _lrm),
        (WatchedService.FencingSupervisor, $"{_crm}/fencing"),
        (WatchedService.Fencing, $"{_crm}/fencing/*"),
        (WatchedService.Resource, $"{_lrm}/*"),
    ];

    private sealed record CheckDue;

    private readonly NodeName _self;
    private readonly Action<string> _onStuck;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private ServiceSilence<IActorRef> _silence;

    /// <summary>
    /// <paramref name="limit"/> is how long a service may stay silent. <paramref name="onStuck"/> is called once, with
    /// a sentence about the service that requires the restart.
    /// </summary>
    public ServiceWatch(NodeName self, TimeSpan limit, Action<string> onStuck)
    {
        (_self, _onStuck) = (self, onStuck);
        _silence = new ServiceSilence<IActorRef>(Now, limit);
        Receive<CheckDue>(_ => Check());
        Receive<ActorIdentity>(OnAnswer);
        Receive<Terminated>(m => _silence = _silence.Forget(m.ActorRef));
    }

    protected override void PreStart()
    {
        Check();
        Timers.StartPeriodicTimer("look", new CheckDue(), ServiceSilence.Interval);
    }

    private void OnAnswer(ActorIdentity answer)
    {
        if (answer.Subject is not { } service)
            return;
        (_silence, var isNew) = _silence.Answer(service, (WatchedService)answer.MessageId, Now);
        if (isNew)
            Context.Watch(service);
    }

    private void Check()
    {
        (_silence, var hung) = _silence.Look(Now);
        foreach (var service in hung)
        {
            var text = service.Describe(_self, service.Service.Path.Name);
            _log.Error("{0}", text);
            Context.Local(ActorNames.Events).Tell(new RecordEvent(EventKinds.ServiceStuck, _self.Value, text));
            if (!service.EndsAll)
                continue;
            Timers.CancelAll();
            _onStuck(text);
            return;
        }

        foreach (var (kind, path) in _services)
            Context.ActorSelection(path).Tell(new Identify(kind));
    }
}
