using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaHa.Cluster.Membership;

namespace AkkaHa.Node.Remoting;

/// <summary>
/// Closes connections that look healthy but whose messages reach no actor, so that they are reopened.
/// </summary>
/// <remarks>
/// When a restarted peer dials in while this node is dialing it, Akka.Remote stops the actor that waits for the
/// outbound dial, but not the dial. The peer then reads from that connection while this node writes to the other, and
/// neither is closed. The only symptom is the dial's result arriving as a dead letter.
/// </remarks>
internal sealed class ConnectionKeeper : ReceiveActor
{
    private const string DialResultType = "Akka.Remote.EndpointWriter+Handle";

    private readonly Dictionary<Address, StalledConnections> _stalls = [];

    public ConnectionKeeper(IPeerConnections connections)
    {
        var log = Context.GetLogger();
        Receive<DeadLetter>(letter =>
        {
            if (letter.Message.GetType() is { FullName: DialResultType } type
                && type.GetProperty("ProtocolHandle")?.GetValue(letter.Message) is AssociationHandle handle)
                handle.Disassociate("the connection is no longer needed", log);
        });
        Receive<MemberStalled>(stalled =>
        {
            var now = Context.System.Scheduler.MonotonicClock;
            var stall = StalledConnections.Next(
                _stalls.TryGetValue(stalled.Member, out var before) ? before : null,
                connections.IsFlowing(stalled.Member), now);
            _stalls[stalled.Member] = stall;
            if (!stall.NeedReconnect || stall.MayCatchUp(connections.DelayOf(stalled.Member)))
                return;
            _stalls.Remove(stalled.Member);
            connections.Reconnect(stalled.Member);
        });
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        Context.System.EventStream.Subscribe(Self, typeof(MemberStalled));
    }
}
