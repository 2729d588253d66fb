using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote.Transport;
using AkkaHa.Devices.Network;
using AkkaHa.Devices.Security;
using Google.Protobuf;

namespace AkkaHa.Node.Remoting;

/// <summary>
/// The TCP connections of remoting, with TLS where <c>akkaha.tls</c> is set. They speak as those of Akka.Remote's own transport do, which is not used for two
/// reasons. It gives nobody its sockets, and where 30 % of all packets are lost its streams stand still until nodes are taken for dead. And it ends the actor
/// system when a connection that it opens breaks before both sides know each other: one expired certificate, or a daemon that dies at that moment, would
/// take every node that dials it out of the cluster.
/// </summary>
internal sealed class NodeTransport : Transport, IPeerConnections
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(200);

    /// <summary>For how long nothing comes over a connection that flows: longer than the pauses between heartbeats, shorter than those of what idle connections say.</summary>
    public static readonly TimeSpan FlowPause = TimeSpan.FromSeconds(1);

    /// <summary>In which time the other connections with a peer end by themselves: where its whole actor system ends, each brings word of it.</summary>
    public static readonly TimeSpan LastWordTimeout = TimeSpan.FromMilliseconds(100);

    // A daemon that has just started, on a busy machine, takes long for its first ones.
    private static readonly TimeSpan TlsTimeout = TimeSpan.FromSeconds(5);

    private static readonly ByteString _shuttingDown = new Introduction { Instruction = new Instruction { Command = Command.ShuttingDown } }.ToByteString();

    private const byte TlsHandshake = 22;
    private const byte TlsVersion = 3;

    private readonly ILoggingAdapter _log;
    private readonly ConnectionLog _connections;
    private readonly string _host;
    private readonly TimeSpan _dialTimeout;
    private readonly MutualTls? _tls;
    private readonly TaskCompletionSource<IAssociationEventListener> _listener = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ConcurrentDictionary<Task, NodeAssociation> _open = [];
    private readonly CancellationTokenSource _shutdown = new();

    private readonly Callers _callers = new();
    private Socket? _server;
    private Address? _address;

    /// <summary>Akka.Remote makes it, and finds the class by its name in the configuration.</summary>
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
        if (config.GetString("tls.certificate") is { Length: > 0 } certificate)
        {
            var files = new CertificateFiles(certificate, OrNull(config.GetString("tls.password-file")), OrNull(config.GetString("tls.authority")));
            _tls = new MutualTls(files, [.. config.GetStringList("tls.nodes")], text => _connections.Warn(text, "", text));
        }
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var ip = await Resolve(_host).ConfigureAwait(false);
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
        _callers.Dial(Place(remoteAddress));
        try
        {
            var ip = await Resolve(remoteAddress.Host).ConfigureAwait(false);
            socket = new Socket(ip.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            TcpPatience.Apply(socket);
            using (var dial = Within(_dialTimeout))
                await socket.ConnectAsync(new IPEndPoint(ip, remoteAddress.Port!.Value), dial.Token).ConfigureAwait(false);
            Stream stream = new NetworkStream(socket);
            if (_tls is not null)
            {
                using var introduction = Within(TlsTimeout);
                stream = await _tls.ConnectAsync(stream, remoteAddress.Host, introduction.Token).ConfigureAwait(false);
            }

            return Open(socket, stream, remoteAddress, isDialled: true);
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            socket?.Dispose();
            Tell(remoteAddress, e is AuthenticationException ? "is refused" : "cannot be reached", Text(e), isRefusal: e is AuthenticationException);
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
        var connections = With(peer);
        return connections.Exists(c => System.Scheduler.MonotonicClock - c.HeardAt < FlowPause) && !connections.Exists(c => c.IsHeldUp);
    }

    public void Renew(Address peer)
    {
        var connections = With(peer);
        if (connections.Count == 0)
            return;
        // Told once, not after each of them: whether it helped is known when the peer is heard.
        _connections.Warn(
            $"silent {Place(peer)}",
            "",
            $"{Place(peer)} responds to probes, but its connections have stalled. Reconnecting.");
        connections.ForEach(c => c.Break(TimeSpan.Zero));
    }

    private List<NodeAssociation> With(Address peer) => [.. _open.Values.Where(a => (a.Peer is { } known ? Callers.Place(known) : Place(a.RemoteAddress)) == Place(peer))];

    private async Task AcceptAll(Socket server)
    {
        var listener = await _listener.Task.ConfigureAwait(false);
        try
        {
            while (true)
                _ = Welcome(await server.AcceptAsync(_shutdown.Token).ConfigureAwait(false), listener);
        }
        catch (Exception) when (_shutdown.IsCancellationRequested)
        {
            // The actor system ends.
        }
        catch (SocketException e)
        {
            // Without file descriptors each try fails at once.
            _log.Warning("Failed to accept a connection; retrying: {0}", e.Message);
            System.Scheduler.Advanced.ScheduleOnce(PauseAfterFailure, () => _ = AcceptAll(server));
        }
    }

    private async Task Welcome(Socket socket, IAssociationEventListener listener)
    {
        var from = (IPEndPoint)socket.RemoteEndPoint!;
        try
        {
            TcpPatience.Apply(socket);
            Stream stream = new NetworkStream(socket);
            using (var introduction = Within(TlsTimeout))
            {
                if (await SpeaksTls(socket, introduction.Token).ConfigureAwait(false) != (_tls is not null))
                    throw await Misunderstanding(stream, introduction.Token).ConfigureAwait(false);
                if (_tls is not null)
                    stream = await _tls.AcceptAsync(stream, introduction.Token).ConfigureAwait(false);
            }

            listener.Notify(new InboundAssociation(Open(socket, stream, new Address(SchemeIdentifier, System.Name, from.Address.ToString(), from.Port), isDialled: false)));
        }
        catch (Exception e) when (IsOfConnection(e))
        {
            socket.Dispose();
            // Who is refused tries again and again.
            _connections.Warn($"from {from.Address}", Text(e), $"A connection from {from.Address} was refused: {Text(e)}");
        }
    }

    /// <summary>Whether the side that dialled begins as TLS does. No first message is so long that it would begin in the same way.</summary>
    private static async Task<bool> SpeaksTls(Socket socket, CancellationToken cancellation)
    {
        var start = new byte[2];
        var count = await socket.ReceiveAsync(start, SocketFlags.Peek, cancellation).ConfigureAwait(false);
        return count == 0
            ? throw new IOException("The connection was closed immediately.")
            : start[0] == TlsHandshake && (count == 1 || start[1] == TlsVersion);
    }

    private async Task<AuthenticationException> Misunderstanding(Stream stream, CancellationToken cancellation)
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

    /// <summary>Says what is wrong with a peer that was dialled: to the log once, and to whoever waits for its answer.</summary>
    private void Tell(Address remote, string what, string reason, bool isRefusal)
    {
        _connections.Warn(Place(remote), what, $"{Place(remote)} {what}: {reason} Retrying; success will be logged.");
        System.EventStream.Publish(new ConnectionFailed(remote, reason, isRefusal));
    }

    private static string Place(Address peer) => FormattableString.Invariant($"{peer.Host}:{peer.Port}");

    private NodeAssociation Open(Socket socket, Stream stream, Address remote, bool isDialled)
    {
        var association = new NodeAssociation(_address!, remote, socket, stream, MaximumPayloadBytes, () => System.Scheduler.MonotonicClock)
        {
            // Akka.Remote means to say it, but ends the actor that would. Whoever does not learn it takes the node's next actor system for a stranger.
            Farewell = () => CoordinatedShutdown.Get(System).ShutdownReason is null ? null : _shuttingDown,
            Introduced = peer =>
            {
                if (!_callers.Meet(peer, isDialled))
                    throw new IOException($"{Callers.Place(peer)} has reconnected with a new actor system.");
                _connections.Forget(Callers.Place(peer), $"{Callers.Place(peer)} is reachable again.");
            },
            Refused = isDialled
                ? reason => Tell(remote, "refused the connection", reason, isRefusal: true)
                : reason =>
                    _connections.Warn(
                        $"from {remote.Host}", reason, $"{remote.Host} refused the connection: {reason}"),
        };
        var end = association.Run();
        _open[end] = association;
        end.ContinueWith(ended => Ended(ended, association), TaskScheduler.Default);
        // Accepted just before, it would else stay open for as long as the daemon runs, and its other side would wait for an answer.
        if (_shutdown.IsCancellationRequested)
            association.Close();
        return association;
    }

    /// <summary>
    /// Connections with one actor system end together. Where both sides have dialled, Akka.Remote reads from the peer's connection alone, also after that has ended
    /// and the peer speaks through the other one.
    /// </summary>
    private void Ended(Task end, NodeAssociation association)
    {
        _open.TryRemove(end, out _);
        // Those that were broken have ended the others with them; what is open now is new.
        if (association is { IsBroken: false, Peer: { } peer })
            foreach (var other in _open.Values.Where(a => peer.Equals(a.Peer)))
                other.Break(LastWordTimeout);
    }

    private CancellationTokenSource Within(TimeSpan time)
    {
        var limited = CancellationTokenSource.CreateLinkedTokenSource(_shutdown.Token);
        limited.CancelAfter(time);
        return limited;
    }

    private static string Text(Exception e) => e is OperationCanceledException ? "It did not answer in time." : $"{e.Message.TrimEnd('.')}.";

    private static bool IsOfConnection(Exception e) => e is SocketException or IOException or AuthenticationException or OperationCanceledException or ObjectDisposedException;

    private static string? OrNull(string text) => text.Length == 0 ? null : text;

    private static async Task<IPAddress> Resolve(string host) =>
        IPAddress.TryParse(host, out var address)
            ? address
            : (await Dns.GetHostAddressesAsync(host).ConfigureAwait(false)).OrderBy(a => a.AddressFamily != AddressFamily.InterNetwork).First();
}
