using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Devices.Linux.Network;
using AkkaHa.Node.Settings;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cli.Commands.Doctor;

/// <summary>
/// Checks that the cluster can lose any one node (N+1): its guests must fit on the others, and those must still have
/// quorum.
/// </summary>
internal static class SpareCheck
{
    public static async Task<IReadOnlyList<Finding>> Run(NodeSettings settings)
    {
        var endpoint = NodeEndpoint.Of(settings);
        await using var client = OperatorClient.Start(endpoint);
        try
        {
            var status = await client.Ask(endpoint, StatusRequest.Instance).ConfigureAwait(false);
            if (status.IsStale)
                return [new Finding(true, $"Spare capacity is unknown: {status.WaitsFor}.")];
            var quorum = await client.Ask(endpoint, QuorumRequest.Instance).ConfigureAwait(false);
            var reachable = status.Nodes.Where(n => n.IsReachable).Select(n => n.Name)
                .Except(quorum.Voters.Where(v => !v.IsHeard).Select(v => v.Node)).ToImmutableSortedSet();
            var findings = status.Problems.Where(SilentVotes.IsProblem)
                .Concat(VoteProblems.Of(quorum.Electorate.Voters, settings.Voters, reachable))
                .Select(problem => new Finding(true, $"{problem}.")).ToList();
            findings.AddRange(SpareCapacity.Blocked(status).Select(problem => new Finding(true, problem)));
            foreach (var node in status.Nodes.Where(n => n.IsMember).Select(n => n.Name))
            {
                var plan = await client.Ask(endpoint, new PlanRequest([node])).ConfigureAwait(false);
                if (SpareCapacity.Problem(node, plan) is { } problem)
                    findings.Add(new Finding(true, problem));
            }

            return findings.Count > 0 ? findings : [new Finding(false, "Any one node may fail: its guests fit on the others.")];
        }
        catch (OperatorException e)
        {
            return [new Finding(false, $"Spare capacity was not checked: {e.Message}") { IsOpen = true }];
        }
    }
}
