using AkkaHa.Cli.Commands.Host;
using AkkaHa.Core.Model;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands.Host;

public sealed class IssuerClockTests
{
    [Theory]
    [InlineData(0.0, 0.0, true)]
    [InlineData(0.0, 9000.0, true)]
    [InlineData(null, null, true)]
    [InlineData(-9000.0, -9000.0, false)]
    [InlineData(-9000.0, null, false)]
    public async Task A_command_issues_unless_the_answering_nodes_disagree(double? hours2, double? hours3, bool issues)
    {
        Dictionary<NodeName, double?> ahead = new() { [new("n1")] = 0, [new("n2")] = hours2, [new("n3")] = hours3 };
        Task<object> Ask(NodeName node) => ahead[node] is { } hours
            ? Task.FromResult<object>(new SigningRequest([], []) { Clock = DateTimeOffset.UtcNow.AddHours(hours) })
            : Task.FromException<object>(new TimeoutException());

        var refusal = await Record.ExceptionAsync(() => IssuerClock.CheckAsync(ahead.Keys, Ask, TimeProvider.System));

        Assert.Equal(issues ? null : typeof(OperatorException), refusal?.GetType());
    }
}
