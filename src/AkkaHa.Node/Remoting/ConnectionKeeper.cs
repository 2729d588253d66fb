using Akka.Actor;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaHa.Cluster.Membership;

namespace AkkaHa.Node.Remoting;

/// <summary>Has connections made anew that are open and well, but whose messages reach nobody.</summary>
/// <remarks>
/// When a peer comes back as a new actor system and dials while it is being dialled, Akka.Remote ends the actor that waits for the own dial, and keeps the dial.
/// The peer listens to that connection from then on, this side speaks through the other one, and neither ends. The dial that succeeds for nobody becomes a
/// dead letter, the only sign of it.
/// </remarks>
internal sealed class ConnectionKeeper : ReceiveActor
{
    private const string Dialled = "Akka.Remote.EndpointWriter+Handle";

    private readonly Dictionary<Address, DeafConnections> _deaf = [];

    /// <param name="connections">Those of this node.</param>
    public ConnectionKeeper(IPeerConnections connections)
    {
        var log = Context.GetLogger();
        Receive<DeadLetter>(letter =>
        {
            if (letter.Message.GetType() is { FullName: Dialled } type && type.GetProperty("ProtocolHandle")?.GetValue(letter.Message) is AssociationHandle handle)
                handle.Disassociate("the connection is no longer needed", log);
        });
        Receive<MemberStalled>(stalled =>
        {
            var now = Context.System.Scheduler.MonotonicClock;
            var deaf = DeafConnections.Next(_deaf.TryGetValue(stalled.Member, out var before) ? before : null, connections.IsFlowing(stalled.Member), now);
            _deaf[stalled.Member] = deaf;
            if (!deaf.AreLost)
                return;
            _deaf.Remove(stalled.Member);
            connections.Renew(stalled.Member);
        });
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        Context.System.EventStream.Subscribe(Self, typeof(MemberStalled));
    }
}
