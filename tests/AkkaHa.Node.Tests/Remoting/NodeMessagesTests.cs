using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Fsm;
using Akka.Persistence.Serialization;
using AkkaHa.Protocol;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Tests.Remoting;

/// <summary>Akka.NET's own messages still arrive, although nodes accept no message that names a type.</summary>
public sealed class NodeMessagesTests : IAsyncLifetime
{
    private const string Text = """
        akka {
          loglevel = WARNING, stdout-loglevel = OFF, loggers = []
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          persistence.journal.plugin = "akka.persistence.journal.inmem"
          cluster { gossip-interval = 100ms, leader-actions-interval = 100ms, pub-sub.gossip-interval = 100ms, downing-provider-class = "" }
          coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off }
        }
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(120);

    private readonly ActorSystem _a = Start();
    private readonly ActorSystem _b = Start();
    private readonly ConcurrentQueue<string> _warnings = new();

    public async Task InitializeAsync()
    {
        foreach (var system in new[] { _a, _b })
        {
            var listener = system.ActorOf(c => c.Receive<LogEvent>((warning, _) => _warnings.Enqueue(warning.ToString()!)));
            system.EventStream.Subscribe(listener, typeof(Warning));
            system.EventStream.Subscribe(listener, typeof(Error));
            await Akka.Cluster.Cluster.Get(system).JoinAsync(Akka.Cluster.Cluster.Get(_a).SelfAddress).WaitAsync(_patience);
        }
    }

    public Task DisposeAsync() => Task.WhenAll(_a.Terminate(), _b.Terminate());

    [Fact]
    public async Task A_singleton_is_found_and_handed_over()
    {
        foreach (var system in new[] { _a, _b })
            system.ActorOf(ClusterSingletonManager.Props(Props.Create<Echo>(), PoisonPill.Instance, ClusterSingletonManagerSettings.Create(system)), "one");
        var proxy = _b.ActorOf(ClusterSingletonProxy.Props("/user/one", ClusterSingletonProxySettings.Create(_b)));
        Assert.Equal(Akka.Cluster.Cluster.Get(_a).SelfAddress, (await Ask(proxy)).Path.Address);

        await Akka.Cluster.Cluster.Get(_a).LeaveAsync().WaitAsync(_patience);

        Assert.Equal("one", (await Ask(proxy)).Path.Parent.Name);
        AssertNothingWasRefused();
    }

    [Fact]
    public async Task Published_messages_and_client_requests_arrive()
    {
        var echo = _b.ActorOf(Props.Create<Echo>(), "echo");
        var mediator = DistributedPubSub.Get(_b).Mediator;
        await mediator.Ask<SubscribeAck>(new Subscribe("topic", echo), _patience);
        ClusterClientReceptionist.Get(_b).RegisterService(echo);
        using var stranger = Start();
        var receptionist = new RootActorPath(Akka.Cluster.Cluster.Get(_a).SelfAddress) / "system" / "receptionist";
        ClusterClientReceptionist.Get(_a);
        var client = stranger.ActorOf(ClusterClient.Props(ClusterClientSettings.Create(stranger).WithInitialContacts(ImmutableHashSet.Create(receptionist))));

        Assert.Equal("echo", (await Ask(DistributedPubSub.Get(_a).Mediator, new Publish("topic", StatusRequest.Instance))).Path.Name);
        Assert.NotNull(await Ask(client, new ClusterClient.Send("/user/echo", StatusRequest.Instance)));
        AssertNothingWasRefused();
        await stranger.Terminate();
    }

    [Fact]
    public void Persistence_envelopes_round_trip()
    {
        Persistence.Instance.Apply(_a);
        var persistent = new Persistent(StatusRequest.Instance, 1, "id");

        Assert.Equal(StatusRequest.Instance, Back(persistent).Payload);
        Assert.Equal(StatusRequest.Instance, ((IImmutableList<IPersistentRepresentation>)Back(new AtomicWrite(persistent)).Payload)[0].Payload);
        Assert.Equal(StatusRequest.Instance, Back(new Snapshot(StatusRequest.Instance)).Data);
        Assert.Equal(7, Back(new AtLeastOnceDeliverySnapshot(7, [])).CurrentDeliveryId);
        Assert.Equal("state", Back(new PersistentFSM.StateChangeEvent("state", null)).StateIdentifier);
    }

    // Each node registers the publisher and client messages at startup, because others may send them first.
    private static ActorSystem Start() => ActorSystem.Create("nodes", ConfigurationFactory.ParseString(Text)
        .WithFallback(ConfigurationFactory.ParseString(AkkaHaSerializer.Configuration))
        .WithFallback(DistributedPubSub.DefaultConfig())
        .WithFallback(ClusterClientReceptionist.DefaultConfig()));

    /// <summary>Retries until there is a reply, because locations must be gossiped first.</summary>
    private static async Task<IActorRef> Ask(IActorRef actor, object? message = null)
    {
        using var patience = new CancellationTokenSource(_patience);
        while (true)
        {
            try
            {
                return (await actor.Ask<ActorIdentity>(message ?? StatusRequest.Instance, TimeSpan.FromSeconds(1), patience.Token)).Subject;
            }
            catch (AskTimeoutException)
            {
                // Retried.
            }
        }
    }

    private T Back<T>(T message)
    {
        var serializer = _a.Serialization.FindSerializerFor(message);
        return (T)_a.Serialization.Deserialize(serializer.ToBinary(message), serializer.Identifier, Akka.Serialization.Serialization.ManifestFor(serializer, message));
    }

    private void AssertNothingWasRefused() => Assert.DoesNotContain(_warnings, warning => warning.Contains("serializ", StringComparison.OrdinalIgnoreCase));

    private sealed class Echo : ReceiveActor
    {
        public Echo() => Receive<StatusRequest>(_ => Sender.Tell(new ActorIdentity(null, Self)));
    }
}
