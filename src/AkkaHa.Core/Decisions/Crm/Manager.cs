using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Rules;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Decides what the active CRM proposes next, as a pure function of the projected state (the log plus all proposals)
/// and the observations. No decision takes effect before it is committed.
/// </summary>
public static class Manager
{
    /// <summary>
    /// The next proposals; empty if there is nothing to do. Nodes come before resources, and a round changes only one
    /// layer, so that each proposal sees the result of the earlier ones. A command that the state machine would refuse
    /// is never proposed: it would change nothing and be proposed again forever.
    /// </summary>
    /// <remarks>
    /// A CRM whose node cannot reach a majority of the votes decides nothing (S2), even if it can still commit: from a
    /// separate cluster, all other nodes appear lost.
    /// </remarks>
    public static ImmutableList<LogCommand> Decide(ClusterState projected, Observations seen, ManagerSettings settings)
    {
        if (projected.Configuration is not { } configuration || !configuration.IsMajority(seen.Reached))
            return [];
        var arrivals = DirectHandOvers.Decide(projected, seen)
            .Where(command => IsApplicable(projected, command)).ToImmutableList();
        if (!arrivals.IsEmpty)
            return arrivals;
        // Disarmed, it only records what happens and finishes migrations, whose guests would otherwise stay paused.
        if (!projected.IsArmed)
        {
            return [.. Admissions.Decide(projected, seen, settings)
                .Concat(Copies.WhileDisarmed(projected, seen))
                .Concat(ManualMigrations.Decide(projected, seen))
                .Concat(NextStep.WhileDisarmed(projected, seen))
                .Concat(projected.Resources.Values.Where(r => r.Actual == ActualState.Migrating)
                    .Select(r => MigrationSteps.Decide(projected, r, seen)).OfType<LogCommand>())
                .Where(command => IsApplicable(projected, command))];
        }

        if (seen.AreAllUpgraded && !projected.ExemptsHosts)
            return [new EnableExemptions()];
        // Disk writers come first: the report of a node that leaves or is lost is discarded.
        var nodes = EvidenceNotes.Writers(projected, seen)
            .Concat(Proofs(projected, seen))
            .Concat(Admissions.Decide(projected, seen, settings))
            .Concat(Disarming.Decide(projected, seen))
            .Concat(LostNodes.Decide(projected, seen, settings))
            .Concat(StopFailures.Decide(projected, seen, settings))
            .Concat(PowerRequests.Decide(projected, seen, settings))
            .Where(command => IsApplicable(projected, command))
            .ToImmutableList();
        if (!nodes.IsEmpty)
            return nodes;
        var findings = Copies.Decide(projected, seen).Concat(ManualMigrations.Decide(projected, seen))
            .Where(command => IsApplicable(projected, command)).ToImmutableList();
        if (!findings.IsEmpty)
            return findings;
        var views = new NodeViews(projected, seen);
        var steps = ImmutableList.CreateBuilder<LogCommand>();
        foreach (var (_, resource) in projected.Resources)
        {
            // ReleaseUnheard was just checked against the same state. Rechecking thousands would double the cost.
            if (NextStep.Decide(projected, resource, seen, views) is { } step
                && (step is ReleaseUnheard || IsApplicable(projected, step)))
                steps.Add(step);
        }

        if (steps.Count > 0)
            return steps.ToImmutable();
        // Guests that are down come before misplaced ones. Each layer sees the load that the previous one adds.
        var starts = Plan.Starts(projected, seen, settings.Placement)
            .Where(command => IsApplicable(projected, command)).ToImmutableList();
        if (!starts.IsEmpty)
            return starts;
        var stranded = StorageFailures.Decide(projected, seen, settings.Placement)
            .Concat<LogCommand>(StorageFailures.StuckStarts(projected, seen, settings.Placement))
            .Where(command => IsApplicable(projected, command)).ToImmutableList();
        if (!stranded.IsEmpty)
            return stranded;
        var evacuation = Evacuation.Decide(projected, seen, settings.Placement)
            .Where(command => IsApplicable(projected, command)).ToImmutableList();
        if (!evacuation.IsEmpty)
            return evacuation;
        var repair = RuleRepair.Decide(projected, seen, settings.Placement)
            .Where(command => IsApplicable(projected, command)).ToImmutableList<LogCommand>();
        if (!repair.IsEmpty)
            return repair;
        var failback = Failback.Decide(projected, seen, settings.Placement)
            .Where(command => IsApplicable(projected, command)).ToImmutableList<LogCommand>();
        return !failback.IsEmpty ? failback : [.. DrillSteps.Decide(projected, seen, settings)];
    }

    /// <summary>Whether the state machine would accept the command in this state.</summary>
    public static bool IsApplicable(ClusterState projected, LogCommand command) =>
        ClusterStateMachine.Refusal(projected, command) is null;

    private static IEnumerable<LogCommand> Proofs(ClusterState state, Observations seen) =>
        from proof in seen.Proofs
        where state.Nodes.TryGetValue(proof.Boot.Node, out var node) && node.ProvableIndex == proof.DenialIndex
        select new ProveBoot(proof);
}
