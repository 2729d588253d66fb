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
    private readonly NodeContext _node;
    private IDisposable? _watch;
    private bool _isSound = true;

    public SentryActor(NodeContext node, IActorRef events)
    {
        _node = node;
        Receive<SbdSight.Ordered>(m => events.Tell(new RecordEvent(
            EventKinds.SbdOrdered, node.Self.Value,
            $"{m.Message.Sender} sent {node.Self} the SBD message '{m.Message.Command.Word()}' on {m.Disk}")));
        Receive<SbdSight.Health>(m =>
        {
            var isSound = m.Problems.Count == 0;
            if (!Sentry.IsNews(_isSound, isSound))
                return;
            _isSound = isSound;
            events.Tell(new RecordEvent(EventKinds.SbdDisks, node.Self.Value, isSound
                ? $"{node.Self} can read all of its SBD disks again"
                : $"{node.Self} can read only {m.Readable} of its SBD disks"
                    + $"{(m.HasMajority ? "" : ", so it cannot be fenced by them")}. {string.Join(" ", m.Problems)}"));
        });
    }

    /// <inheritdoc />
    protected override void PreStart()
    {
        var self = Self;
        _watch = _node.Sentry?.Watch(observation => self.Tell(observation));
    }

    /// <inheritdoc />
    protected override void PostStop() => _watch?.Dispose();
}
