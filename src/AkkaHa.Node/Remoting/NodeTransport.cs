using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaHa.Cluster;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Devices.Linux.Security;
using Google.Protobuf;

namespace AkkaHa.Node.Remoting;

/// <summary>The TCP transport for Akka.Remote, with TLS if <c>akkaha.tls</c> is set.</summary>
/// <remarks>
/// It is wire-compatible with Akka.Remote's own transport, which has two problems. That one does not expose its
/// sockets, and at 30 % packet loss its streams stall until nodes are declared dead. It also terminates the actor
/// system when an outbound connection breaks before the handshake: one expired certificate, or a daemon dying at that
/// moment, would take every node that dials it out of the cluster.
/// </remarks>
internal sealed class NodeTransport : Transport, IPeerConnections
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The longest silence on a flowing connection: above the heartbeat interval, but below the keepalive interval of
    /// an idle connection.
    /// </summary>
    public static readonly TimeSpan FlowPause = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long a peer's other connections get to close by themselves. If its actor system is terminating, each of them
    /// delivers a notice.
    /// </summary>
    public static readonly TimeSpan CloseGrace = TimeSpan.FromMilliseconds(100);

    // The first handshakes of a newly started daemon are slow on a busy host.
    private static readonly TimeSpan TlsTimeout = TimeSpan.FromSeconds(5);

    private static readonly ByteString _shuttingDown =
        new Introduction { Instruction = new Instruction { Command = Command.ShuttingDown } }.ToByteString();

    private const byte TlsHandshake = 22;
    private const byte TlsVersion = 3;

    private readonly ILoggingAdapter _log;
    private readonly ConnectionLog _connections;
    private readonly string _host;
    private readonly TimeSpan _dialTimeout;
    private readonly MutualTls? _tls;
    private readonly NodeContext? _node;
    private readonly TaskCompletionSource<IAssociationEventListener> _listener =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<Task, NodeAssociation> _open = [];
    private readonly CancellationTokenSource _shutdown = new();

    private readonly Callers _callers = new();
    private Socket? _server;
    private Address? _address;

    /// <summary>Called by Akka.Remote, which finds the class name in the configuration.</summary>
    /// <exception cref="InvalidOperationException">The certificate cannot be used.</exception>
    public NodeTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = config.GetByteSize("maximum-frame-size", null)!.Value;
        _log = Logging.GetLogger(system, this);
        _connections = new ConnectionLog(_log, () => system.Scheduler.MonotonicClock);
        _host = config.GetString("hostname");
        _dialTimeout = config.GetTimeSpan("dial-timeout");
        _node = system.Settings.Setup.Get<NodeSetup>() is { HasValue: true } setup ? setup.Value.Node : null;
        if (config.GetString("tls.certificate") is { Length: > 0 } certificate)
        {
            var files = new CertificateFiles(
                certificate, OrNull(config.GetString("tls.password-file")), OrNull(config.GetString("tls.authority")));
            var access = system.Settings.Setup.Get<AccessListSetup>();
            _tls = new(files, [.. config.GetStringList("tls.nodes")], text => _connections.Warn(text, "", text))
            {
                Access = access.HasValue ? access.Value.List : null,
            };
        }
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var ip = await NodeAddresses.ResolveAsync(_host).ConfigureAwait(false);
        _server = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        _server.Bind(new IPEndPoint(ip, Config.GetInt("port")));
        _server.Listen(Config.GetInt("backlog"));
        _address = new Address(SchemeIdentifier, System.Name, _host, ((IPEndPoint)_server.LocalEndPoint!).Port);
        _ = AcceptAll(_server);
        ((ExtendedActorSystem)System).SystemActorOf(Props.Create(() => new ConnectionKeeper(this)), "connections");
        return (_address, _listener);
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        Socket? socket = null;
        _callers.Dial(AddressOf(remoteAddress));
        try
        {
            var ip = await NodeAddresses.ResolveAsync(remoteAddress.Host).ConfigureAwait(false);
            socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            var delay = DelayOf(remoteAddress);
            TcpTuning.Apply(socket, delay);
            using (var dial = Within(_dialTimeout + (2 * delay)))
                await socket.ConnectAsync(new IPEndPoint(ip, remoteAddress.Port!.Value), dial.Token).ConfigureAwait(false);
            Stream stream = new NetworkStream(socket);
            if (_tls is not null)
            {
                using var handshake = Within(TlsTimeout + (2 * delay));
                stream = await _tls.ConnectAsync(stream, remoteAddress.Host, handshake.Token, remoteAddress.Port.Value)
                    .ConfigureAwait(false);
            }

            return Open(socket, stream, remoteAddress, isOutbound: true);
        }
        catch (Exception e) when (IsConnectionError(e))
        {
            socket?.Dispose();
            var isRefusal = e is AuthenticationException;
            ReportFailure(remoteAddress, isRefusal ? "is refused" : "cannot be reached", Text(e), isRefusal);
            throw new InvalidAssociationException($"{remoteAddress} cannot be reached: {Text(e)}", e);
        }
    }

    public override async Task<bool> Shutdown()
    {
        await _shutdown.CancelAsync().ConfigureAwait(false);
        _server?.Dispose();
        foreach (var association in _open.Values)
            association.Close();
        await Task.WhenAll(_open.Keys).ConfigureAwait(false);
        return true;
    }

    public bool IsFlowing(Address peer)
    {
        var connections = ConnectionsTo(peer);
        var isReceiving = connections.Exists(c => System.Scheduler.MonotonicClock - c.ReceivedAt < FlowPause);
        return isReceiving && !connections.Exists(c => c.IsBlocked);
    }

    public TimeSpan DelayOf(Address peer) => DelayOf(peer.Host, peer.Port);

    public void Reconnect(Address peer)
    {
        var connections = ConnectionsTo(peer);
        if (connections.Count == 0)
            return;
        // Logged once, not for every attempt: only the peer's next heartbeat shows whether reconnecting helped.
        _connections.Warn(
            $"silent {AddressOf(peer)}",
            "",
            $"{AddressOf(peer)} responds to probes, but its connections have stalled. Reconnecting.");
        connections.ForEach(c => c.Abort(TimeSpan.Zero));
    }

    private List<NodeAssociation> ConnectionsTo(Address peer) =>
        [.. _open.Values.Where(a =>
            (a.Peer is { } known ? Callers.AddressOf(known) : AddressOf(a.RemoteAddress)) == AddressOf(peer))];

    private async Task AcceptAll(Socket server)
    {
        var listener = await _listener.Task.ConfigureAwait(false);
        try
        {
            while (true)
                _ = Accept(await server.AcceptAsync(_shutdown.Token).ConfigureAwait(false), listener);
        }
        catch (Exception) when (_shutdown.IsCancellationRequested)
        {
            // The actor system is terminating.
        }
        catch (SocketException e)
        {
            // Pause, because every attempt fails at once when file descriptors run out.
            _log.Warning("Failed to accept a connection; retrying: {0}", e.Message);
            System.Scheduler.Advanced.ScheduleOnce(PauseAfterFailure, () => _ = AcceptAll(server));
        }
    }

    private async Task Accept(Socket socket, IAssociationEventListener listener)
    {
        var from = (IPEndPoint)socket.RemoteEndPoint!;
        try
        {
            // Nodes usually share one port number. The handshake names the peer later.
            var delay = DelayOf(HostText.Bracketed(from.Address.ToString()), _address!.Port);
            TcpTuning.Apply(socket, delay);
            Stream stream = new NetworkStream(socket);
            using (var handshake = Within(TlsTimeout + (2 * delay)))
            {
                if (await SpeaksTls(socket, handshake.Token).ConfigureAwait(false) is not { } speaksTls)
                {
                    // Other nodes probe the port once a minute.
                    socket.Dispose();
                    return;
                }

                if (speaksTls != (_tls is not null))
                    throw await RefuseTlsMismatch(stream, handshake.Token).ConfigureAwait(false);
                if (_tls is not null)
                    stream = await _tls.AcceptAsync(stream, handshake.Token).ConfigureAwait(false);
            }

            var remote = new Address(SchemeIdentifier, System.Name, from.Address.ToString(), from.Port);
            listener.Notify(new InboundAssociation(Open(socket, stream, remote, isOutbound: false)));
        }
        catch (Exception e) when (IsConnectionError(e))
        {
            socket.Dispose();
            // A refused peer keeps retrying, so repetitions are not logged.
            _connections.Warn($"from {from.Address}", Text(e), $"A connection from {from.Address} was refused: {Text(e)}");
        }
    }

    /// <summary>
    /// Whether the peer begins a TLS handshake. No plaintext first message is long enough for its length prefix to look
    /// the same. Null if it closes the connection without a word.
    /// </summary>
    private static async Task<bool?> SpeaksTls(Socket socket, CancellationToken cancellation)
    {
        var start = new byte[2];
        var count = await socket.ReceiveAsync(start, SocketFlags.Peek, cancellation).ConfigureAwait(false);
        return count == 0 ? null : start[0] == TlsHandshake && (count == 1 || start[1] == TlsVersion);
    }

    private async Task<AuthenticationException> RefuseTlsMismatch(Stream stream, CancellationToken cancellation)
    {
        var reason = _tls is not null
            ? "This cluster requires a certificate, but none was presented: "
                + "akkaha.tls is not set on the connecting side."
            : "This node does not use certificates: its akkaha.tls is not set.";
        await RefusalNote.SendAsync(stream, reason, cancellation).ConfigureAwait(false);
        return new AuthenticationException(
            _tls is not null
                ? "The peer presented no certificate; akkaha.tls is not set there."
                : "The peer presented a certificate, but akkaha.tls is not set here.");
    }

    /// <summary>Reports a failed dial: once in the log, and every time on the event stream.</summary>
    private void ReportFailure(Address remote, string what, string reason, bool isRefusal)
    {
        _connections.Warn(AddressOf(remote), what, $"{AddressOf(remote)} {what}: {reason} Retrying; success will be logged.");
        System.EventStream.Publish(new ConnectionFailed(remote, reason, isRefusal));
    }

    // An operator's client has no link probes.
    private TimeSpan DelayOf(string? host, int? port) =>
        _node is { Witness: { } witness }
        && _node.NodeAt(new Address($"akka.{SchemeIdentifier}", System.Name, host, port)) is { } name
            ? witness.DelayOf(name)
            : TimeSpan.Zero;

    private static string AddressOf(Address peer) => FormattableString.Invariant($"{peer.Host}:{peer.Port}");

    private NodeAssociation Open(Socket socket, Stream stream, Address remote, bool isOutbound)
    {
        var association = new NodeAssociation(
            _address!, remote, socket, stream, MaximumPayloadBytes, () => System.Scheduler.MonotonicClock)
        {
            // Akka.Remote stops the actor that should send this notice. A peer that misses it does not recognize the
            // node's next actor system.
            ClosingMessage = () => CoordinatedShutdown.Get(System).ShutdownReason is null ? null : _shuttingDown,
            DelayOf = peer => DelayOf(peer.Origin?.Host, (int?)peer.Origin?.Port),
            HandshakeReceived = peer =>
            {
                if (!_callers.AcceptHandshake(peer, isOutbound))
                    throw new IOException($"{Callers.AddressOf(peer)} has reconnected with a new actor system.");
                _connections.Forget(Callers.AddressOf(peer), $"{Callers.AddressOf(peer)} is reachable again.");
                if (isOutbound && peer.Origin is { } origin && Callers.AddressOf(peer) != AddressOf(remote))
                    System.EventStream.Publish(new PeerHasOtherAddress(remote, origin.Host, (int)origin.Port));
            },
            Refused = isOutbound
                ? reason => ReportFailure(remote, "refused the connection", reason, isRefusal: true)
                : reason =>
                    _connections.Warn(
                        $"from {remote.Host}", reason, $"{remote.Host} refused the connection: {reason}"),
        };
        var revocation = _tls?.Watch(stream, association.Close);
        var end = association.Run();
        _open[end] = association;
        end.ContinueWith(_ => revocation?.Dispose(), TaskScheduler.Default);
        end.ContinueWith(ended => OnClosed(ended, association), TaskScheduler.Default);
        // A connection accepted just before the shutdown would otherwise stay open and leave its peer waiting.
        if (_shutdown.IsCancellationRequested)
            association.Close();
        return association;
    }

    /// <summary>
    /// Closes the other connections to the same actor system. If both sides have dialed, Akka.Remote reads only from
    /// the inbound connection, even after that has closed and the peer writes to the other one.
    /// </summary>
    private void OnClosed(Task end, NodeAssociation association)
    {
        _open.TryRemove(end, out _);
        // An aborted connection was closed together with the others, so any that are open now are new.
        if (association is { IsAborted: false, Peer: { } peer })
            foreach (var other in _open.Values.Where(a => peer.Equals(a.Peer)))
                other.Abort(CloseGrace);
    }

    private CancellationTokenSource Within(TimeSpan time)
    {
        var limited = CancellationTokenSource.CreateLinkedTokenSource(_shutdown.Token);
        limited.CancelAfter(time);
        return limited;
    }

    private static string Text(Exception e) =>
        e is OperationCanceledException ? "It did not answer in time." : $"{e.Message.TrimEnd('.')}.";

    private static bool IsConnectionError(Exception e) =>
        e is SocketException or IOException or AuthenticationException or OperationCanceledException
            or ObjectDisposedException;

    private static string? OrNull(string text) => text.Length == 0 ? null : text;
}
