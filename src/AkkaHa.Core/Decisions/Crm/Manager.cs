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
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Decides what the active CRM proposes next, as a pure function of the projected state (the log plus all proposals)
/// and the observations. No decision takes effect before it is committed.
/// </summary>
internal static class Manager
{
    private static readonly Stage HandOvers = new(
        "hand-overs", (state, seen, _) => DirectHandOvers.Decide(state, seen));

    private static readonly Stage Level = new("feature level", (state, seen, _) => FeatureLevels.Raise(state, seen));

    private static readonly Stage Audit = new(
        "audit",
        (state, seen, _) => Copies.Decide(state, seen),
        (state, seen, _) => PastCopies.KilledOnReturn(state, seen),
        (state, seen, _) => ManualMigrations.Decide(state, seen),
        (state, seen, _) => PausedStarts.Decide(state, seen));

    private static readonly Stage Lifecycle = new("lifecycle", NextSteps) { IsUnchecked = true };

    private static readonly Stage Data = new("data", (state, seen, _) => DataNotes.Decide(state, seen));

    private static readonly Stage Usage = new("usage", (state, seen, _) => UsageNotes.Decide(state, seen));

    private static readonly Stage Shutdown = new("shutdown", ShutdownSteps.Decide);

    /// <summary>The stages in order. Guests that are down come before misplaced ones.</summary>
    internal static readonly ImmutableArray<Stage> Stages =
    [
        HandOvers,
        Level,
        new("exemptions", Exemptions) { IsUnchecked = true },
        new("initial policy", InitialPolicy),
        new("zones", Zones),
        new(
            "nodes",
            // Disk writers come first: the report of a node that leaves or is lost is discarded.
            (state, seen, _) => EvidenceNotes.Writers(state, seen),
            Proofs,
            Admissions.Decide,
            (state, seen, _) => Disarming.Decide(state, seen),
            LostNodes.Decide,
            StopFailures.Decide,
            PowerRequests.Decide),
        Audit,
        Lifecycle,
        new("starts", (state, seen, settings) => Plan.Starts(state, seen, settings.Placement)),
        Data,
        new(
            "storage failures",
            (state, seen, settings) => StorageFailures.Decide(state, seen, settings.Placement),
            (state, seen, _) => FailingWrites.Decide(state, seen),
            (state, seen, settings) => StorageFailures.StuckStarts(state, seen, settings.Placement)),
        new("evacuation", (state, seen, settings) => Evacuation.Decide(state, seen, settings.Placement)),
        new("uplink repair", (state, seen, settings) => UplinkRepair.Decide(state, seen, settings.Placement)),
        new("rule repair", (state, seen, settings) => RuleRepair.Decide(state, seen, settings.Placement)),
        new("failback", (state, seen, settings) => Failback.Decide(state, seen, settings.Placement)),
        new(
            "boot facts",
            (state, seen, _) => StorageReleases.Registrations(state, seen),
            (state, seen, _) => PanicNotices.Withdrawals(state, seen),
            (state, seen, _) => Quarantine.Releases(state, seen.Clock)),
        new("stopped rolling", (state, _, _) => StoppedRolling.Decide(state)),
        new("drills", DrillSteps.Decide) { IsUnchecked = true },
        Usage,
    ];

    /// <summary>
    /// Disarmed, it only records what happens and finishes migrations, whose guests would otherwise stay paused.
    /// </summary>
    internal static readonly ImmutableArray<Stage> DisarmedStages =
    [
        HandOvers,
        Level,
        new(
            "records",
            Admissions.Decide,
            (state, seen, _) => Copies.WhileDisarmed(state, seen),
            (state, seen, _) => ManualMigrations.Decide(state, seen),
            (state, seen, _) => NextStep.WhileDisarmed(state, seen),
            Migrations),
        Data,
        Shutdown,
    ];

    /// <summary>During a cluster shutdown nothing is started or moved.</summary>
    private static readonly ImmutableArray<Stage> ShutdownStages =
    [
        HandOvers,
        Level,
        new(
            "nodes",
            (state, seen, _) => EvidenceNotes.Writers(state, seen),
            Proofs,
            Admissions.Decide,
            (state, seen, _) => Disarming.Decide(state, seen),
            (state, seen, settings) => LostNodes.Decide(state, seen, settings)
                .Concat(PowerRequests.Decide(state, seen, settings))
                .Where(command => ShutdownSteps.Allows(state, command, seen))),
        Audit,
        Lifecycle,
        Shutdown,
    ];

    internal delegate IEnumerable<LogCommand> Decision(ClusterState state, Observations seen, ManagerSettings settings);

    /// <summary>
    /// The next proposals; empty if there is nothing to do. Nodes come before resources, and a round ends with the
    /// first stage that proposes anything, so that each stage sees the result of the earlier ones. A command that the
    /// state machine would refuse is never proposed: it would change nothing and be proposed again forever.
    /// </summary>
    /// <remarks>
    /// A CRM whose node cannot reach a majority of the votes decides nothing, even if it can still commit: from a
    /// separate cluster, all other nodes appear lost.
    /// </remarks>
    public static ImmutableList<LogCommand> Decide(ClusterState projected, Observations seen, ManagerSettings settings)
    {
        if (projected.Configuration is not { } configuration || !configuration.IsMajority(seen.Reached))
            return [];
        foreach (var stage in !projected.IsArmed ? DisarmedStages : projected.Shutdown is null ? Stages : ShutdownStages)
        {
            if (stage.Decide(projected, seen, settings) is { IsEmpty: false } commands)
                return commands;
        }

        return [];
    }

    /// <summary>Whether the state machine would accept the command in this state.</summary>
    public static bool IsApplicable(ClusterState projected, LogCommand command) =>
        ClusterStateMachine.Refusal(projected, command) is null;

    private static IEnumerable<LogCommand> Exemptions(ClusterState state, Observations seen, ManagerSettings _) =>
        state.ExemptsHosts ? [] : [new EnableExemptions()];

    // Only before the first admission, so that it never overrides an operator or changes an upgraded cluster.
    private static IEnumerable<LogCommand> InitialPolicy(
        ClusterState state, Observations seen, ManagerSettings settings) =>
        state.Nodes.IsEmpty && state.ShutdownPolicy != settings.InitialShutdownPolicy
            ? [new SetShutdownPolicy(settings.InitialShutdownPolicy)]
            : [];

    // A drill ends with the zones that it began with.
    private static IEnumerable<LogCommand> Zones(ClusterState state, Observations seen, ManagerSettings settings) =>
        state.Zones.Equals(settings.Zones) || state.OpenDrill is not null ? [] : [new SetZones(settings.Zones)];

    private static IEnumerable<LogCommand> Proofs(ClusterState state, Observations seen, ManagerSettings _) =>
        from proof in seen.Proofs
        where state.Nodes.TryGetValue(proof.Boot.Node, out var node) && node.ProvableIndex == proof.DenialIndex
        select new ProveBoot(proof);

    private static IEnumerable<LogCommand> NextSteps(ClusterState state, Observations seen, ManagerSettings settings)
    {
        var views = new NodeViews(state, seen);
        foreach (var (_, resource) in state.Resources)
        {
            // ReleaseUnheard was just checked against the same state. Rechecking thousands would double the cost.
            if (NextStep.Decide(state, resource, seen, views) is { } step
                && (step is ReleaseUnheard || IsApplicable(state, step)))
                yield return step;
        }
    }

    private static IEnumerable<LogCommand> Migrations(ClusterState state, Observations seen, ManagerSettings _) =>
        state.Resources.Values.Where(r => r.Actual == ActualState.Migrating)
            .Select(r => MigrationSteps.Decide(state, r, seen)).OfType<LogCommand>();

    /// <summary>Decisions that see the same state, and whose commands are proposed together.</summary>
    internal sealed record Stage(string Name, params Decision[] Decisions)
    {
        /// <summary>Whether its commands are proposed as they are, without asking the state machine.</summary>
        public bool IsUnchecked { get; init; }

        public ImmutableList<LogCommand> Decide(ClusterState state, Observations seen, ManagerSettings settings)
        {
            ImmutableList<LogCommand>.Builder? commands = null;
            foreach (var decide in Decisions)
            {
                foreach (var command in decide(state, seen, settings))
                {
                    if (FeatureLevels.Allows(state, seen, command) && (IsUnchecked || IsApplicable(state, command)))
                        (commands ??= ImmutableList.CreateBuilder<LogCommand>()).Add(command);
                }
            }

            return commands?.ToImmutable() ?? [];
        }
    }
}
