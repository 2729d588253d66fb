using AkkaHa.Cli.Commands.Cluster;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Tests.Commands.Cluster;

public sealed class VoteWarningTests
{
    [Theory]
    [InlineData(3, 3, "pve1", "leaves no spare vote. If pve2 or pve3 fails")]
    [InlineData(4, 4, "pve1", "leaves no spare vote")]
    [InlineData(5, 4, "pve1", "leaves no spare vote")]
    [InlineData(3, 2, "pve1", "loses quorum. First")]
    [InlineData(5, 5, "pve1", null)]
    [InlineData(3, 3, "pve4", null)]
    public void Maintenance_says_what_switching_the_host_off_does_to_the_votes(
        int voters, int present, string host, string? expected)
    {
        var names = Enumerable.Range(1, voters).Select(number => new NodeName($"pve{number}")).ToList();
        var status = new QuorumStatus
        {
            AnsweredBy = names[0],
            Electorate = new Electorate(ConfigurationVersion.None, [.. names]),
            Voters = [.. names.Select((name, index) => new VoterStatus(name, index < present, false, ""))],
        };

        var warning = MaintenanceCommands.VoteWarning(status, new(host));

        Assert.Equal(expected is null, warning is null);
        Assert.Contains(expected ?? "", warning ?? "", StringComparison.Ordinal);
    }
}
