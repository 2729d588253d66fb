using AkkaHa.Core.Model;
using AkkaHa.Devices.Linux.Network;

namespace AkkaHa.Devices.Tests.Linux.Network;

[Trait("Tier", "Quick")]
public sealed class ConnectionMonitorTests : ILinkWitness
{
    private string _link = "sound";

    [Theory]
    [InlineData("sound", "x", 0)]
    [InlineData("sound", "xx", 1)]
    [InlineData("sound", "x.x", 0)]
    [InlineData("sound", "xx.", 0)]
    [InlineData("down", "xx", 0)]
    [InlineData("degraded", "xx", 0)]
    public async Task A_node_that_answers_probes_and_fails_two_connections_in_a_row_is_a_problem(
        string link, string attempts, int problems)
    {
        _link = link;
        var peers = new Dictionary<NodeName, ProbeAddress> { [new("b")] = new("b", 4400) };
        var results = new Queue<char>(attempts);
        var monitor = new ConnectionMonitor(new("a"), this, (_, _) => Task.FromResult(results.Dequeue() == 'x'));

        foreach (var _ in attempts)
            await monitor.PollAsync(peers, default);

        Assert.Equal(problems, monitor.Problems.Count(problem => problem.Subject == "b"));
    }

    bool ILinkWitness.Answers(NodeName node) => _link != "down";

    bool ILinkWitness.IsMissing(NodeName node) => _link == "down";

    bool ILinkWitness.IsDegraded(NodeName node) => _link == "degraded";

    TimeSpan ILinkWitness.DelayOf(NodeName node) => TimeSpan.Zero;
}
