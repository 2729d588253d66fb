using Akka.Actor;
using AkkaHa.Node.Remoting;

namespace AkkaHa.Operator;

/// <summary>Detects a failed connection, so that a request fails with the reason instead of timing out.</summary>
internal sealed class ConnectionWatch : IDisposable
{
    private readonly TaskCompletionSource<string> _reason = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<NodeEndpoint> _actual = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ActorSystem _system;
    private readonly IActorRef _listener;

    public ConnectionWatch(ActorSystem system, NodeEndpoint node)
    {
        _system = system;
        _listener = system.ActorOf(Props.Create(() => new Listener(node, _reason, _actual)));
        system.EventStream.Subscribe(_listener, typeof(PeerHasOtherAddress));
        system.EventStream.Subscribe(_listener, typeof(ConnectionFailed));
    }

    /// <summary>Completes with an error message when the connection fails.</summary>
    public Task<string> Reason => _reason.Task;

    /// <summary>Completes if the node answers only to another address.</summary>
    public Task<NodeEndpoint> ActualEndpoint => _actual.Task;

    public void Dispose() => _system.Stop(_listener);

    private static string Text(NodeEndpoint node, ConnectionFailed failure) =>
        !failure.IsRefusal
            ? $"{node} did not answer: {failure.Reason} Check the address, and that the daemon is running."
            : node.Tls is null
                ? $"{node} refused the connection: {failure.Reason} Specify --tls FILE or --config FILE."
            : $"TLS authentication with {node} failed: {failure.Reason}";

    private sealed class Listener : ReceiveActor
    {
        public Listener(NodeEndpoint node, TaskCompletionSource<string> reason, TaskCompletionSource<NodeEndpoint> actual)
        {
            bool IsNode(Address address) => address.Host == node.Host && address.Port == node.Port;
            Receive<ConnectionFailed>(failure =>
            {
                if (IsNode(failure.Remote))
                    reason.TrySetResult(Text(node, failure));
            });
            Receive<PeerHasOtherAddress>(peer =>
            {
                if (IsNode(peer.Dialed))
                    actual.TrySetResult(node with { Host = peer.Host, Port = peer.Port });
            });
        }
    }
}
