using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Configuration;
using Akka.Delivery;
using AkkaHa.Protocol;
using Google.Protobuf.WellKnownTypes;
using Status = Akka.Actor.Status;

namespace AkkaHa.Node.Tests.Remoting;

/// <summary>
/// A plain Akka.NET system sends an AkkaHa node messages that name types for the receiver to instantiate.
/// </summary>
public sealed class NamedTypesTests : IAsyncLifetime
{
    private const string Remoting = """
        akka {
          loglevel = OFF, stdout-loglevel = OFF
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
          coordinated-shutdown { exit-clr = off, run-by-clr-shutdown-hook = off }
        }
        """;

    private const string Last = "a text is known to both";

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(60);

    private readonly ActorSystem _node = ActorSystem.Create("node", ConfigurationFactory.ParseString(Remoting).WithFallback(ConfigurationFactory.ParseString(AkkaHaSerializer.Configuration)));
    private readonly ActorSystem _stranger = ActorSystem.Create("stranger", Remoting);
    private readonly ConcurrentQueue<object> _received = new();

    private Address Address => ((ExtendedActorSystem)_node).Provider.DefaultAddress;

    public Task InitializeAsync()
    {
        _node.ActorOf(c => c.ReceiveAny((message, context) =>
        {
            _received.Enqueue(message);
            if (message is Last)
                context.Sender.Tell(message);
        }), "door");
        return Task.CompletedTask;
    }

    public Task DisposeAsync() => Task.WhenAll(_node.Terminate(), _stranger.Terminate());

    [Fact]
    public async Task Messages_that_name_a_type_are_not_deserialized()
    {
        var selection = _stranger.ActorSelection(new RootActorPath(Address) / "user" / "door");
        var door = await selection.ResolveOne(_patience);
        var trap = new Trap { Text = "x" };
        var made = Trap.Made;

        door.Tell(trap);
        door.Tell(new Timestamp());
        door.Tell(new Status.Failure(new InvalidOperationException("x")));
        door.Tell(new Status.Success(trap));
        door.Tell(new Identify(trap));
        door.Tell(new ProducerController.RegisterConsumer<Trap>(door));
        selection.Tell(trap);
        await door.Ask<string>(Last, _patience);

        Assert.Equal(made, Trap.Made);
        Assert.Equal([Last], _received);
    }

    [Fact]
    public async Task No_actor_is_deployed_remotely()
    {
        var deployed = _stranger.ActorOf(Props.Create<Trap.Actor>().WithDeploy(new Deploy(new RemoteScope(Address))), "deployed");

        // The deploy order was sent before this request, on the same connection.
        var answer = await _stranger.ActorSelection(deployed.Path).Ask<ActorIdentity>(new Identify(1), _patience);

        Assert.Null(answer.Subject);
        Assert.Equal(0, Trap.Actor.Made);
    }

    [Fact]
    public void No_serializer_accepts_a_type_name_as_a_manifest()
    {
        var name = $"{typeof(Trap).FullName}, {typeof(Trap).Assembly.GetName().Name}";

        Assert.All([0, 1, 2, 3, 4, 5, 6, 16, 17, 22, 36, AkkaHaSerializer.Id], serializer =>
        {
            var failure = Assert.ThrowsAny<Exception>(() => _node.Serialization.Deserialize("{}"u8.ToArray(), serializer, name));
            Assert.Contains(name, failure.Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_message_without_a_wire_format_is_not_sent() =>
        Assert.Throws<System.Runtime.Serialization.SerializationException>(() => _node.Serialization.FindSerializerFor(new Trap()).ToBinary(new Trap()));

    private sealed class Trap
    {
        private static int _made;

        public Trap() => Interlocked.Increment(ref _made);

        public static int Made => _made;

        public string Text { get; set; } = "";

        public sealed class Actor : UntypedActor
        {
            private static int _actorsMade;

            public Actor() => Interlocked.Increment(ref _actorsMade);

            public static int Made => _actorsMade;

            protected override void OnReceive(object message)
            {
            }
        }
    }
}
