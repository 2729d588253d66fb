using AkkaHa.Core.Membership;
using AkkaHa.Core.Model.Protection;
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

            if (findings.Count == 0)
                findings.Add(new Finding(false, "Any one node may fail: its guests fit on the others."));
            return [.. findings, .. OfZones(settings, status)];
        }
        catch (OperatorException e)
        {
            return [new Finding(false, $"Spare capacity was not checked: {e.Message}") { IsOpen = true }];
        }
    }

    internal static IEnumerable<Finding> OfZones(NodeSettings settings, StatusReply status)
    {
        var votes = ZoneVotes.Advice(settings.Zones, settings.Voters, settings.Arbiters).ToDictionary();
        foreach (var zone in settings.Zones.Members.Keys)
        {
            var stranded = status.Resources
                .FindAll(guest => guest.Verdict is { IsWaived: false, Zone.State: ProtectionState.Unprotected }
                    && guest.Verdict.Zone.Name == zone);
            yield return votes.TryGetValue(zone, out var advice) ? new(true, advice)
                : stranded.IsEmpty ? new(false, $"Zone {zone} may fail, if the shared storage survives.")
                : new(true, $"If zone {zone} fails, {string.Join(", ", stranded.Select(guest => guest.Id))} would stay "
                    + $"down. Run 'akkaha plan --fail {zone}' for the reason.");
        }
    }
}
