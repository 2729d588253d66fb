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
            var findings = ProblemCheck.Findings(status, ProblemCheck.OfVotes.Contains).ToList();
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
