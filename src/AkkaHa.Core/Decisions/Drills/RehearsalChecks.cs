using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>Decides whether and where a guest may be rehearsed. A rehearsal yields to everything else.</summary>
internal static class RehearsalChecks
{
    public static string? Refusal(ClusterState state, BeginRehearsal begin, Observations seen) =>
        ClusterStateMachine.Refusal(state, begin)
        ?? (ClusterObstacle(state, seen) is { } why ? $"Nothing was rehearsed: {why}. See 'akkaha status'." : null);

    public static string? ClusterObstacle(ClusterState state, Observations seen)
    {
        if (state.Nodes.Values.FirstOrDefault(node => MayBeFailing(node, seen)) is { } failing)
            return $"{failing.Name} does not answer";
        return state switch
        {
            { IsArmed: false } => "the cluster is disarmed",
            { Shutdown: not null } => BeginShutdown.InProgress,
            { OpenDrill: not null } => "a drill is running",
            { Rolling.IsActive: true } => "rolling maintenance is running",
            _ => null,
        };
    }

    /// <summary>The start or move that one of the nodes is busy with; null if there is none.</summary>
    public static string? Activity(ClusterState state, params NodeName[] nodes) => (
        from guest in state.Resources.Values
        where guest.Actual is ActualState.Starting or ActualState.Migrating or ActualState.Relocating
        where nodes.Any(guest.Occupies)
        select $"{guest.Id} is {guest.Actual.Word()}").FirstOrDefault();

    /// <summary>The node for a running guest's copy, and why it cannot take one now.</summary>
    public static (NodeName? Node, string? Refusal) Target(
        ClusterState state, Observations seen, PlacementSettings settings, ResourceRecord guest, NodeName? wanted)
    {
        var home = guest.Owner!.Value.Node;
        if (wanted == home)
            return (null, $"it runs on {home} itself");
        wanted ??= FailoverForecast.Of(state, new PlacementRound(state, seen, settings))
            .FirstOrDefault(forecast => forecast.Id == guest.Id)?.Target;

        // A node that lacks something for the guest is still asked, so that the rehearsal fails with the reason.
        var reports = DriverFit.WithoutDoubts(seen).Reports.ToImmutableSortedDictionary(
            each => each.Key, each => each.Value with { CannotRun = each.Value.CannotRun.Clear() });
        var round = new PlacementRound(state, seen with { Reports = reports }, settings);
        var target = round.Choose(guest).Candidates
            .Find(each => each.Node != home && (wanted is null || each.Node == wanted));
        if (target is null)
            return (null, "there is no other node");
        // A rule that keeps it together with other guests is no obstacle, since those would fail over too.
        var hasRoom = target.Obstacle is Obstacle.None or Obstacle.Together;
        return (target.Node, hasRoom ? null : $"{target.Node} cannot take a copy: {target.Refusal}");
    }

    private static bool MayBeFailing(NodeRecord node, Observations seen) =>
        node.Condition == NodeCondition.Lost || (node.IsOnline && !seen.Reached.Contains(node.Name));
}
