using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests;

public sealed class OperatorClientTests
{
    private static readonly Submit _stop = new(new SetRequested(ResourceId.Vm(100), RequestedState.Stopped));

    [Fact]
    public async Task A_command_is_repeated_only_while_the_CRM_lacks_its_authority()
    {
        var inactive = new CommandRefused("no CRM") { IsCrmInactive = true };
        var unknown = new CommandRefused("late") { MayBeCommitted = true };
        await using var gateway = new Gateway(new([inactive, new CommandAccepted(7), unknown]));
        await using var client = new OperatorClient(gateway);

        Assert.Equal(7, (await client.Ask(null!, _stop)).Index);
        Assert.Equal("late", (await Assert.ThrowsAsync<OperatorException>(() => client.Ask(null!, _stop))).Message);
    }

    private sealed class Gateway(Queue<object> answers) : IGatewayConnection
    {
        public Task<object> Ask(NodeEndpoint node, object message, TimeSpan timeout) =>
            Task.FromResult(answers.Dequeue());

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
