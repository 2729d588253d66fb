using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using AkkaHa.Devices.Linux.Security;
using AkkaHa.Node.Remoting;
using AkkaHa.Node.Settings;

namespace AkkaHa.Node.Tests.Remoting;

public sealed class NodeTransportTests : IAsyncLifetime
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(30);

    private readonly string _folder = Directory.CreateTempSubdirectory("akkaha-transport-").FullName;
    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(s => s.Terminate()));
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_of_every_size_arrive_whole_and_in_order(bool isEncrypted)
    {
        var here = Start("pve1", isEncrypted);
        var there = Start("pve2", isEncrypted);
        var sizes = Enumerable.Range(0, 2000).Append(9_000_000).Append(1);

        var answers = await Task.WhenAll(sizes.Select(size => EchoOf(here, there).Ask<string>(new string('x', size), _patience)));

        Assert.Equal(sizes, answers.Select(a => a.Length));
    }

    [Fact]
    public async Task The_transport_is_wire_compatible_with_that_of_Akka()
    {
        var here = Start("pve1", isEncrypted: false);
        var there = Start("pve2", isEncrypted: false, """akka.remote.dot-netty.tcp.transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote" """);

        Assert.Equal("hello", await EchoOf(here, there).Ask<string>("hello", _patience));
        Assert.Equal("hello", await EchoOf(there, here).Ask<string>("hello", _patience));
    }

    [Fact]
    public async Task A_peer_that_disconnects_during_the_handshake_affects_no_other_connection()
    {
        var here = Start("pve1", isEncrypted: true);
        using var dying = new TcpListener(IPAddress.Loopback, 0);
        dying.Start();
        var failed = Failure(here);

        here.ActorSelection($"akka.tcp://pve3@{dying.LocalEndpoint}/user/echo").Tell("hello");
        (await dying.AcceptTcpClientAsync()).Dispose();

        Assert.Contains("pve3", (await failed).ToString(), StringComparison.Ordinal);
        Assert.Equal("hello", await EchoOf(here, Start("pve2", isEncrypted: true)).Ask<string>("hello", _patience));
    }

    [Fact]
    public async Task A_peer_without_a_certificate_gets_no_answer()
    {
        var node = Start("pve1", isEncrypted: true);
        var stranger = Start("stranger", isEncrypted: false);
        var failed = Failure(stranger);

        EchoOf(stranger, node).Tell("hello");

        Assert.Contains("pve1", (await failed).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nodes_with_expired_certificates_still_communicate()
    {
        var here = Start("pve1", isEncrypted: true, isOver: true);
        var there = Start("pve2", isEncrypted: true, isOver: true);

        Assert.Equal("hello", await EchoOf(here, there).Ask<string>("hello", _patience));
        Assert.Equal("hello", await EchoOf(there, here).Ask<string>("hello", _patience));
    }

    [Theory]
    [InlineData("alice", true, true, "The certificate 'CN=alice' is valid from")]
    [InlineData("alice", false, true, "akkaha.tls is not set on the connecting side")]
    [InlineData("alice", true, false, "The peer did not present a certificate. Is akkaha.tls set there?")]
    public async Task A_refused_peer_receives_the_reason(string name, bool hasCertificate, bool isAsked, string reason)
    {
        var node = Start("pve1", isEncrypted: isAsked);
        var refused = Start(name, isEncrypted: hasCertificate, isOver: true);
        var failure = Next<ConnectionFailed>(refused);

        EchoOf(refused, node).Tell("hello");

        Assert.Contains(reason, (await failure).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_absent_peer_is_logged_once_without_a_stack_trace()
    {
        var here = Start("pve1", isEncrypted: false, "akka { loglevel = INFO, log-dead-letters = off }");
        var gone = Start("pve2", isEncrypted: false);
        var echo = EchoOf(here, gone);
        var gonePlace = $"{AddressOf(gone).Host}:{AddressOf(gone).Port}";
        await gone.Terminate();
        var told = new ConcurrentQueue<string>();
        here.EventStream.Subscribe(here.ActorOf(Props.Create(() => new Listener(gonePlace, told))), typeof(LogEvent));

        for (var i = 0; i < 5; i++)
        {
            var tried = Next<ConnectionFailed>(here);
            while (!tried.IsCompleted)
            {
                echo.Tell("hello");
                await Task.WhenAny(tried, Task.Delay(20));
            }
        }

        Assert.Contains(
            "cannot be reached: Connection refused. Retrying", Assert.Single(told), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_returning_node_is_reconnected()
    {
        var here = Start("pve1", isEncrypted: true);
        var before = Start("pve2", isEncrypted: true);
        var port = AddressOf(before).Port!.Value;
        Assert.Equal("hello", await EchoOf(here, before).Ask<string>("hello", _patience));

        await before.Terminate();
        var after = Start("pve2", isEncrypted: true, port: port);

        Assert.Equal("hello", await EchoOf(after, here).Ask<string>("hello", _patience));
        Assert.Equal("hello", await EchoOf(here, after).Ask<string>("hello", _patience));
    }

    private static Task<AssociationErrorEvent> Failure(ActorSystem system) => Next<AssociationErrorEvent>(system);

    private static Task<T> Next<T>(ActorSystem system)
    {
        var seen = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Observer<T>(seen))), typeof(T));
        return seen.Task.WaitAsync(_patience);
    }

    private static Address AddressOf(ActorSystem system) => ((ExtendedActorSystem)system).Provider.DefaultAddress;

    private static ActorSelection EchoOf(ActorSystem from, ActorSystem to) => from.ActorSelection($"{AddressOf(to)}/user/echo");

    private ActorSystem Start(string name, bool isEncrypted, string settings = "", int port = 0, bool isOver = false)
    {
        var config = ConfigurationFactory.ParseString(settings)
            .WithFallback("akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote, remote.retry-gate-closed-for = 100ms }")
            .WithFallback(RemotingConfiguration.Of("127.0.0.1", port, isEncrypted ? Certificate(name, isOver) : null, "pve1", "pve2", "pve3"));
        var system = ActorSystem.Create(name, BootstrapSetup.Create().WithConfig(config).And(QuietRemoting.Setup));
        _systems.Add(system);
        system.ActorOf(Props.Create(() => new Echo()), "echo");
        return system;
    }

    private TlsSettings Certificate(string name, bool isOver)
    {
        var authority = new CertificateAuthority(Path.Combine(_folder, "ca"), TimeProvider.System);
        if (!File.Exists(authority.CertificateFile))
            authority.Create("test", TimeSpan.FromDays(1));
        var file = Path.Combine(_folder, $"{name}.p12");
        if (!File.Exists(file))
            authority.Issue(name, [], file, null, isOver ? TimeSpan.FromMinutes(-30) : TimeSpan.FromDays(1));
        return new TlsSettings(file, null, authority.CertificateFile);
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }

    private sealed class Observer<T> : ReceiveActor
    {
        public Observer(TaskCompletionSource<T> seen) => Receive<T>(happened => seen.TrySetResult(happened));
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(string about, ConcurrentQueue<string> told)
        {
            // As loggers do.
            var filter = QuietRemoting.Setup.CreateEvaluator();
            Receive<LogEvent>(line => line.LogLevel() > LogLevel.DebugLevel && filter.ShouldTryKeepMessage(line, out var text) && text.Contains(about, StringComparison.Ordinal), line => told.Enqueue(line.ToString()));
        }
    }
}
