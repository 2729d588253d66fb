using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Protection;

/// <summary>A guest's failover target, and the reason why it could not start there or anywhere.</summary>
internal sealed record CheckedTarget(FailoverTarget Forecast, Answer? Refusal);

/// <summary>
/// Asks placement and the start check about a failure that has not happened. This is the expensive part of a verdict,
/// so its result is kept until the state or a report changes.
/// </summary>
internal sealed class TargetCheck(ClusterState state, Observations seen, PlacementSettings settings)
{
    // A refusal names every node, so thousands of them would make the status huge.
    private const int MostExplained = 50;

    private readonly PlacementRound _round = new(state, seen, settings);
    private readonly ILookup<NodeName, ResourceRecord> _expendable = RoomFinder.ExpendableIn(state);
    private readonly BorrowedDisks _borrowed = new(state);
    private readonly WhatIf _replay = new(state, seen);
    private int _explained;

    /// <summary>The target of each guest if only its own node failed (N+1).</summary>
    public Dictionary<ResourceId, CheckedTarget> OfEachNode() => FailoverForecast.GuestsByNode(state)
        .SelectMany(node => Check([node.Key], [.. node], explainsChoice: false))
        .ToDictionary(target => target.Forecast.Id);

    /// <summary>The target of each guest in a zone if that zone failed.</summary>
    public Dictionary<ResourceId, CheckedTarget> OfEachZone() => (
        from zone in state.Zones.Members.Values
        let guests = FailoverForecast.GuestsByNode(state).Where(node => zone.Contains(node.Key)).SelectMany(g => g)
        from target in Check(zone, [.. guests], explainsChoice: false)
        select target).ToDictionary(target => target.Forecast.Id);

    /// <summary>The targets if all of these nodes failed at once. Waiting guests compete for the room.</summary>
    public IEnumerable<CheckedTarget> If(ImmutableSortedSet<NodeName> failed)
    {
        var waiting = state.Resources.Values.Where(
            guest => guest is { IsWanted: true, Actual: ActualState.Recovery, Owner: null });
        var down = FailoverForecast.GuestsByNode(state).Where(node => failed.Contains(node.Key)).SelectMany(g => g);
        return Check(failed, [.. down, .. waiting], explainsChoice: true);
    }

    private IEnumerable<CheckedTarget> Check(
        ImmutableSortedSet<NodeName> failed, List<ResourceRecord> guests, bool explainsChoice)
    {
        var blockers = _replay.Blockers(failed, guests);
        var explains = explainsChoice ? Explains.All : Explains.Refusals;
        foreach (var target in FailoverForecast.Place(state, _round, _expendable, failed, guests, explains))
        {
            var guest = state.Resources[target.Id];
            var found = blockers.GetValueOrDefault(guest.Id);
            var unread = found is { Kind: BlockerKind.PowerUnknown } ? found.Host : null;
            var blocker = (unread is null ? found : null) ?? _borrowed.BeforeFailover(guest);
            var refusal = target.Target is not { } node ? WithoutTarget(target.Decision!, failed, explainsChoice)
                : blocker is not null ? new(Reasons.Blocked, TimeSpan.Zero, blocker.Describe())
                : FaultOn(node, guest) ?? (unread is { } host ? Unread(host) : null);
            yield return new(explainsChoice ? target : target with { Decision = null }, refusal);
        }
    }

    private static Answer Unread(NodeName host) => new(
        Reasons.PowerUnread,
        null,
        $"a late start would wait for {host} if that has power again, since no start guard there lists the guest");

    // Placement takes such a node as a last resort, which is no promise.
    private Answer? FaultOn(NodeName node, ResourceRecord guest)
    {
        var report = seen.Reports[node];
        Answer There(Reason reason, string fault) => new(reason, TimeSpan.Zero, $"it would restart on {node}, {fault}");

        if (state.Rehearsals.DoesNotBoot(guest.Id))
            return new(Reasons.RehearsalFailed, TimeSpan.Zero, "it did not boot in its last rehearsal");
        if (state.Rehearsals.HasFailed(guest.Id, node))
            return There(Reasons.RehearsalFailed, "where its rehearsal failed");
        if (report.DeadUplinks.TryGetValue(guest.Id, out var link))
            return There(Reasons.NoUplink, $"where {link} has no uplink");
        if (report.IsHypervisorDown)
            return There(Reasons.NoStandby, "whose hypervisor does not work");
        return report.Standby.Unjudged.TryGetValue(guest.Id, out var names)
            ? There(Reasons.UnknownSetting, $"but AkkaHa cannot judge its {names} (remove that, or upgrade AkkaHa)")
            : null;
    }

    // The node that comes closest to taking the guest decides which question fails.
    private Answer WithoutTarget(PlacementDecision decision, ImmutableSortedSet<NodeName> failed, bool isExplained)
    {
        var others = decision.Candidates.FindAll(candidate => !failed.Contains(candidate.Node));
        var reason = others.Select(candidate => ReasonOf(candidate, state.Resources[decision.Resource]))
            .OrderByDescending(each => each.IsPending).ThenByDescending(each => each.Question)
            .FirstOrDefault(Reasons.NoStandby);
        var named = isExplained || _explained++ < MostExplained ? others : [];
        var text = $"no other node can run it{string.Concat(named.Select(c => $"; {c.Node}: {c.Refusal}"))}";
        return new(reason, TimeSpan.Zero, text);
    }

    private Reason ReasonOf(Candidate candidate, ResourceRecord guest) => candidate.Obstacle switch
    {
        Obstacle.Silent => Reasons.StandbyAwaited,
        Obstacle.Lost or Obstacle.Offline or Obstacle.NotMember or Obstacle.Unreachable or Obstacle.Maintenance
            or Obstacle.Leaving or Obstacle.Condemned or Obstacle.Drill => Reasons.NoStandby,
        _ when seen.Reports[candidate.Node].ProofFor(guest.Definition) is { Failure: not null } => Reasons.NoStandby,
        _ when candidate.IsComparing => Reasons.Comparing,
        Obstacle.Memory or Obstacle.Cpus or Obstacle.Claim or Obstacle.Apart or Obstacle.Together
            or Obstacle.Restricted => Reasons.NoRoom,
        _ => Reasons.CannotStart,
    };
}
