using System.Collections.Immutable;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Protection;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Answers operators' questions about resources and placement from the committed state.</summary>
internal static class PlacementAnswers
{
    public static object Of(ResourceQuery query, ClusterState state)
    {
        var resources = state.Resources.Values.Where(r => !r.Removed && (query.Id is null || r.Id == query.Id)).ToList();
        if (query.DriverDigest is { } known)
        {
            resources.RemoveAll(resource => resource.Definition.Driver is null && !query.IncludesAll);
            var digest = DefinitionDuties.Digest(resources);
            return new ResourceReply(digest == known ? [] : [.. resources], [], [])
            {
                Digest = digest,
                Hosts = state.Nodes.Values.ToImmutableSortedDictionary(node => node.Name, HostStates.Of),
            };
        }

        return query.Id is { } id && resources.Count == 0
            ? Unknown(id)
            : new ResourceReply([.. resources], [.. state.Groups.Values], [.. state.Affinity]);
    }

    public static object Of(
        ExplainRequest request, ClusterState state, Observations observed, PlacementSettings settings,
        VerdictSource verdicts)
    {
        if (Explain.Of(state, observed, settings, request.Id) is not { } explanation)
            return Unknown(request.Id);
        var decision = explanation.Decision;
        // The status truncates a long reason, so the explanation gives it in full.
        var remarks = string.Join("; ", StatusReport.Remarks(explanation.Resource, state, observed, explanation.Blockers)
            .Where(remark => !explanation.Standing.Contains(remark, StringComparison.Ordinal)));
        var standing = remarks.Length == 0 ? explanation.Standing : $"{explanation.Standing}: {remarks}";
        return new ExplainReply(
            request.Id, standing, decision.Why, explanation.Rules,
            [
                .. decision.Candidates.Select(c => new ExplainedNode(
                    c.Node,
                    c.Refusal
                        ?? (c.Rank.HasFailedRehearsal ? "its rehearsal failed there, so it is the last choice" : null)
                        ?? (c.Rank.Failed > 0 ? "a start failed there recently, so other nodes are preferred" : ""),
                    c.Rank.Priority < Rank.OutOfGroup ? c.Rank.Priority : null, c.Running, c.FreeMemoryMib,
                    explanation.Resource.Owner?.Node == c.Node, decision.Chosen?.Node == c.Node)),
            ])
        {
            Verdict = verdicts.OfEachNode(observed).FirstOrDefault(verdict => verdict.Id == request.Id),
        };
    }

    public static object Of(PlanRequest request, ClusterState state, Verdicts verdicts)
    {
        var unknown = request.Fail.Where(n => !state.KnowsNode(n) && !state.Zones.IsZone(n)).ToList();
        if (unknown.Count > 0 || request.Fail.IsEmpty)
        {
            return new CommandRefused(
                $"{(unknown.Count > 0 ? $"{string.Join(", ", unknown)} is not a cluster node" : "no node given")}; "
                + $"expected one or more of {string.Join(", ", state.Nodes.Keys)}"
                + (state.Zones.IsEmpty ? "." : $", or of the zones {string.Join(", ", state.Zones.Members.Keys)}."))
            { IsInputWrong = true };
        }

        var plan = verdicts.If(request.Fail);
        return new PlanReply(
            plan.KeepsQuorum, plan.Moves.ConvertAll(move => new PlannedResource(move.Verdict, move.Why)));
    }

    private static CommandRefused Unknown(ResourceId id) =>
        new($"{id}: there is no such resource. See 'akkaha resource list'.") { IsInputWrong = true };
}
