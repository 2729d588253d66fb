using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>
/// Commits the migrations whose target has resumed the guest on <see cref="SourceLeft"/>. This precedes all decisions
/// about nodes: a source that is lost, or that rejoins without the guest, would make the log stop the target's copy.
/// </summary>
internal static class DirectHandOvers
{
    public static IEnumerable<LogCommand> Decide(ClusterState state, Observations seen)
    {
        foreach (var (_, resource) in state.Resources)
        {
            if (IsUndecided(resource) && Next(state, resource, seen) is { } command)
                yield return command;
        }
    }

    /// <summary>
    /// Whether a new session waits for the report of another node, to which it may have handed a guest over. The wait
    /// ends at the latest when that node is lost.
    /// </summary>
    public static bool AwaitsTarget(ClusterState state, NodeReport report, Observations seen) =>
        state.Nodes[report.Session.Node].Session != report.Session
        && state.Resources.Values.Any(resource =>
            IsUndecided(resource) && resource.Migration is { } migration
            && migration.Source.Boot == report.Session.Boot
            && report.Of(resource.Id) is null or { IsReleased: true }
            && state.Nodes[migration.Target.Node].IsOnline && MemberReport(migration.Target.Node, seen) is null);

    // A node's report can arrive before its membership does.
    private static NodeReport? MemberReport(NodeName node, Observations seen) =>
        seen.Members.Contains(node) ? seen.Reports.GetValueOrDefault(node) : null;

    private static bool IsUndecided(ResourceRecord resource) =>
        resource is { Actual: ActualState.Migrating, Migration.Phase: MigrationPhase.Preparing or MigrationPhase.HandingOver };

    private static LogCommand? Next(ClusterState state, ResourceRecord resource, Observations seen)
    {
        var migration = resource.Migration!;
        var (source, target) = (Answer(resource, migration.Source, seen), Answer(resource, migration.Target, seen));
        var hasLeft = source is { IsHandedOver: true, State: GuestState.Sending or GuestState.Departed };
        // A new session has forgotten the message. But a guest that runs only on its target is not worth a restart.
        var hasArrived = target is { IsHandedOver: true, State: GuestState.Starting or GuestState.Running }
            || (target is { State: GuestState.Running }
                && (hasLeft || source is { IsReleased: true, IsMovedByHand: false }));
        if (migration.Phase == MigrationPhase.Preparing)
        {
            var isAlone = (hasLeft || hasArrived) && MigrationSteps.CopyElsewhere(state, resource, seen) is null;
            return isAlone ? new HandOver(resource.Id) : null;
        }

        // The target relays the source's answer, so that the guest does not depend on that node any longer.
        return hasArrived ? new ReleaseGuest(resource.Id, migration.Source, resource.Token, ReleaseCause.Departed, null) : null;
    }

    /// <summary>
    /// A boot's answer to the migration, or its report from a later session, which refuses all earlier orders.
    /// </summary>
    private static GuestReport? Answer(ResourceRecord resource, Session ordered, Observations seen)
    {
        if (MemberReport(ordered.Node, seen) is not { } report)
            return null;
        var guest = report.Of(resource.Id);
        // The hand-over was committed on answers to this migration, so no report from before it is left.
        var isHandingOver = resource.Migration!.Phase == MigrationPhase.HandingOver;
        if (report.Session == ordered)
            return isHandingOver || guest?.Token >= resource.Token ? guest : null;
        return report.Session.Boot == ordered.Boot && report.Session.IsNewerThan(ordered)
            ? guest ?? new GuestReport(resource.Id, resource.Definition.Uuid, GuestState.Stopped, Token.None)
            : null;
    }
}
