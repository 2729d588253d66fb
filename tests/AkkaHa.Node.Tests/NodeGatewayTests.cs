using Akka.Actor;
using AkkaHa.Cluster;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Node.Tests;

public sealed class NodeGatewayTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private sealed class Echo : ReceiveActor
    {
        public Echo(string name) => Receive<object>(m => m is not QuorumRequest, _ => Sender.Tell(name));
    }

    [Fact]
    public async Task A_request_during_a_restart_of_the_actor_system_is_answered_by_the_next_one()
    {
        var gateway = new NodeGateway();
        var early = gateway.AskAsync(StatusRequest.Instance, Patience, CancellationToken.None);
        using var first = System("first");
        gateway.Open(first);
        Assert.Equal("first", await early);

        gateway.Close();
        var between = gateway.AskAsync(StatusRequest.Instance, Patience, CancellationToken.None);
        Assert.False(between.IsCompleted);
        using var second = System("second");
        gateway.Open(second);
        Assert.Equal("second", await between);
    }

    [Fact]
    public async Task Of_the_requests_that_a_terminating_system_drops_only_queries_are_repeated()
    {
        var gateway = new NodeGateway();
        using var deaf = ActorSystem.Create("deaf");
        gateway.Open(deaf);
        var command = gateway.AskAsync(InitCluster.Instance, Patience, CancellationToken.None);
        var query = gateway.AskAsync(StatusRequest.Instance, Patience, CancellationToken.None);

        gateway.Close();
        using var second = System("second");
        gateway.Open(second);

        Assert.Equal("second", await query);
        Assert.Equal("second", await gateway.AskAsync(InitCluster.Instance, Patience, CancellationToken.None));
        Assert.False(command.IsCompleted);
    }

    [Fact]
    public async Task A_request_to_an_unresponsive_node_times_out_with_an_error()
    {
        var gateway = new NodeGateway();
        await Assert.ThrowsAsync<TimeoutException>(() => gateway.AskAsync(StatusRequest.Instance, TimeSpan.FromMilliseconds(1), CancellationToken.None));
        using var system = System("first");
        gateway.Open(system);
        await Assert.ThrowsAsync<TimeoutException>(() => gateway.AskAsync(QuorumRequest.Instance, TimeSpan.FromMilliseconds(1), CancellationToken.None));
    }

    private static ActorSystem System(string name)
    {
        var system = ActorSystem.Create(name);
        system.ActorOf(Props.Create(() => new Echo(name)), ActorNames.Gateway);
        return system;
    }
}
