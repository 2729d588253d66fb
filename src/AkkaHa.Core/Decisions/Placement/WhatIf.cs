using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Where a resource of a failed node would go. <c>From</c> is null if it already waits for a node.</summary>
internal sealed record PlannedMove(ResourceId Resource, NodeName? From, PlacementDecision Decision)
{
    public ImmutableArray<ResourceId> Displaced { get; init; } = [];
}

/// <summary>
/// What would happen if nodes failed now. The moves include guests that fit nowhere. Without quorum nothing starts.
/// </summary>
internal sealed record FailurePlan(bool KeepsQuorum, ImmutableList<PlannedMove> Moves);

/// <summary>Simulates a failure on a copy of the current state.</summary>
internal static class WhatIf
{
    public static FailurePlan Fail(
        ClusterState state, Observations seen, PlacementSettings settings, ImmutableSortedSet<NodeName> nodes)
    {
        var left = seen with { Members = seen.Members.Except(nodes), Reports = seen.Reports.RemoveRange(nodes) };
        var after = nodes.Aggregate(state with { DisarmedSince = null }, (next, name) => Fence(next, name, seen.Clock));
        after = WithAnswers(after, left);
        var moves =
            from verdict in Plan.Check(after, left, settings)
            where verdict.Guest.Actual is ActualState.Recovery or ActualState.Fence
            let before = state.Resources[verdict.Guest.Id]
            // One that already waits for another node's proof is not affected by this failure.
            where verdict.Placement is not null || before.Actual != ActualState.Fence
            select new PlannedMove(before.Id, before.Owner?.Node, Outcome(verdict)) { Displaced = verdict.Displaced };
        return new FailurePlan(state.Configuration?.IsMajority(left.Reached) == true, [.. moves]);
    }

    // The entries of a real failover, so that the plan cannot differ from one.
    private static ClusterState Fence(ClusterState state, NodeName name, DateTimeOffset now)
    {
        if (state.Nodes.GetValueOrDefault(name)?.Admitted is not { } boot)
            return state;
        var lost = Apply(state, new LoseNode(boot, "planned failure") { At = now, Since = now, HoldsStrangers = true });
        return lost.Nodes[name].ProvableIndex is { } denial
            ? Apply(lost, new ProveBoot(new Proof(boot, ProofKind.Device, "plan", denial)))
            : lost;
    }

    public static ClusterState Apply(ClusterState state, LogCommand command) =>
        ClusterStateMachine.Apply(state, new LogEntry(state.AppliedIndex + 1, Epoch.None, command)).State;

    // Members that are asked for a guest, and report no copy of it now, will answer that they have none.
    private static ClusterState WithAnswers(ClusterState state, Observations seen)
    {
        foreach (var guest in state.Resources.Values.Where(guest => !guest.Unheard.IsEmpty))
        {
            var answering = guest.Unheard.Where(boot => state.Nodes[boot.Node] is { IsOnline: true } node
                && seen.ReportOf(node) is { } report
                && report.Of(guest.Id) is not { IsReleased: false });
            state = state.With(answering.Aggregate(guest, (next, boot) => next.Evidence.Released(boot)));
        }

        return state;
    }

    private static PlacementDecision Outcome(CheckedStart verdict)
    {
        var placement = verdict.Placement ?? new PlacementDecision(verdict.Guest.Id, null, []);
        if (verdict.Blockers.FirstOrDefault(blocker => blocker.Remedy is not null) is { } lasting)
            return placement with { Chosen = null, WaitsFor = lasting.Describe() };
        var delay = verdict.Blockers.FirstOrDefault(b => !b.IsProbeDue && b.Kind != BlockerKind.StartLimit);
        return placement with { WaitsFor = delay?.Text };
    }
}
