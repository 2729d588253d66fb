using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Fencing.Sbd;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// Records events for what this node's sentry reads on its SBD disks. The sentry itself acts on SBD messages, with or
/// without an actor system.
/// </summary>
internal sealed class SentryActor : ReceiveActor
{
    private readonly ISentry _sentry;
    private IDisposable? _watch;
    private bool _isSound = true;

    public SentryActor(NodeName self, ISentry sentry, IActorRef events)
    {
        _sentry = sentry;
        Receive<SbdSight.Ordered>(m => events.Tell(new RecordEvent(
            EventKinds.SbdOrdered, self.Value,
            $"{m.Message.Sender} sent {self} the SBD message '{m.Message.Command.Word()}' on {m.Disk}")));
        Receive<SbdSight.Health>(m =>
        {
            var isSound = m.Problems.Count == 0;
            if (!Sentry.IsNews(_isSound, isSound))
                return;
            _isSound = isSound;
            events.Tell(new RecordEvent(EventKinds.SbdDisks, self.Value, isSound
                ? $"{self} can read all of its SBD disks again"
                : $"{self} can read only {m.Readable} of its SBD disks"
                    + $"{(m.HasMajority ? "" : ", so it cannot be fenced by them")}. {string.Join(" ", m.Problems)}"));
        });
    }

    protected override void PreStart()
    {
        var self = Self;
        _watch = _sentry.Watch(observation => self.Tell(observation));
    }

    protected override void PostStop() => _watch?.Dispose();
}
