using Akka.Actor;
using Akka.Configuration;
using Akka.Remote;
using AkkaHa.Cluster.Membership;
using AkkaHa.Node.Remoting;

namespace AkkaHa.Node.Tests.Remoting;

/// <summary>Connections that stay open but deliver no messages. They would get two healthy nodes fenced.</summary>
public sealed class ConnectionKeeperTests : IAsyncLifetime
{
    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(30);

    private readonly ActorSystem _node = ActorSystem.Create(
        "pve1",
        ConfigurationFactory.ParseString("akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote, remote.retry-gate-closed-for = 100ms }")
            .WithFallback(RemotingConfiguration.Of("127.0.0.1", 0, null)));

    private readonly StagedPeer _peer = new();

    private Address Node => ((ExtendedActorSystem)_node).Provider.DefaultAddress;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _node.Terminate();
        _peer.Dispose();
    }

    [Fact]
    public async Task A_dial_that_succeeds_after_the_peer_has_dialled_as_a_new_system_ends_with_the_peers_connection()
    {
        (await _peer.Dial(Node, uid: 1)).Dispose();
        Repeat(_node.ActorSelection($"{_peer.Address}/user/echo"), "hello");
        using var late = await _peer.Accept().WaitAsync(_patience);
        var isTaken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _node.EventStream.Subscribe(_node.ActorOf(Props.Create(() => new Observer(isTaken))), typeof(AssociatedEvent));

        using var current = await _peer.Dial(Node, uid: 2).WaitAsync(_patience);
        await isTaken.Task.WaitAsync(_patience);
        await _peer.Introduce(late, uid: 2);

        await Task.WhenAll(StagedPeer.EndOf(late), StagedPeer.EndOf(current)).WaitAsync(_patience);
        using var next = await _peer.Accept().WaitAsync(_patience);
    }

    [Fact]
    public async Task A_peer_that_restarts_during_a_dial_is_not_quarantined_for_its_old_incarnation()
    {
        Repeat(_node.ActorSelection($"{_peer.Address}/user/echo"), "hello");
        using var late = await _peer.Accept().WaitAsync(_patience);
        (await _peer.Dial(Node, uid: 1)).Dispose();

        await _peer.Introduce(late, uid: 2);
        using var next = await _peer.Accept().WaitAsync(_patience);
        await _peer.Introduce(next, uid: 2);

        // A payload, and not a control message such as a quarantine notice.
        Assert.Null(Introduction.Parser.ParseFrom(await StagedPeer.Read(next).WaitAsync(_patience)).Instruction);
    }

    [Fact]
    public async Task Connections_with_one_actor_system_end_together()
    {
        var first = await _peer.Dial(Node, uid: 1);
        using var second = await _peer.Dial(Node, uid: 1);

        first.Dispose();

        await StagedPeer.EndOf(second).WaitAsync(_patience);
    }

    [Fact]
    public async Task Connections_to_a_silent_member_are_closed_while_its_node_answers_probes()
    {
        using var deaf = await _peer.Dial(Node, uid: 1);

        Repeat(_node.ActorSelection("/system/connections"), new MemberStalled(_peer.Address));

        await StagedPeer.EndOf(deaf).WaitAsync(_patience);
    }

    [Fact]
    public async Task A_terminating_node_announces_it_on_every_connection()
    {
        // Akka.Remote sends the notice itself on some connections.
        var peers = Enumerable.Range(0, 20).Select(_ => new StagedPeer()).ToList();
        var connections = await Task.WhenAll(peers.Select(p => p.Dial(Node, uid: 1)));

        var end = _node.Terminate();
        var last = await Task.WhenAll(connections.Select(StagedPeer.Read)).WaitAsync(_patience);
        connections.ToList().ForEach(c => c.Dispose());
        peers.ForEach(p => p.Dispose());
        await end;

        Assert.All(last, message => Assert.Equal(Command.ShuttingDown, Introduction.Parser.ParseFrom(message).Instruction.Command));
    }

    /// <summary>Repeats the message until the node terminates.</summary>
    private void Repeat(ICanTell receiver, object message) =>
        _node.Scheduler.ScheduleTellRepeatedly(TimeSpan.Zero, TimeSpan.FromMilliseconds(50), receiver, message, ActorRefs.NoSender);

    private sealed class Observer : ReceiveActor
    {
        public Observer(TaskCompletionSource seen) => Receive<AssociatedEvent>(e => e.IsInbound, _ => seen.TrySetResult());
    }
}
