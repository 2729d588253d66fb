using Akka.Actor;

namespace AkkaHa.Node.Remoting;

/// <summary>The remoting connections to other nodes.</summary>
internal interface IPeerConnections
{
    bool IsFlowing(Address peer);

    /// <summary>The round trip to a peer if its link is slow; otherwise zero.</summary>
    TimeSpan DelayOf(Address peer);

    /// <summary>Closes all connections to a stalled peer. Akka.Remote reconnects for the next message.</summary>
    void Reconnect(Address peer);
}
