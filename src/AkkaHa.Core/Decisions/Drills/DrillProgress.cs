using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Core.Decisions.Drills;

/// <summary>Observes a drill's fault and recovery. Each event is recorded once, whichever CRM sees it.</summary>
internal static class DrillProgress
{
    public const string NodeLost = "node-lost";
    public const string FenceConfirmed = "fence-confirmed";
    public const string ReplicaUsed = "replica-used";

    /// <summary>The step that records the new events, without changing the phase.</summary>
    public static StepDrill NewEvents(ClusterState state, Drill drill, Observations seen)
    {
        var step = new StepDrill(drill.Index, drill.Phase, seen.Clock);
        if (drill.StruckAt is null)
            return step;
        ImmutableList<DrillGuest> recovered =
            [.. drill.Guests.Where(g => g.RunsAt is null)
                .Select(g => Recovered(state, drill, g, seen)).OfType<DrillGuest>()];
        var moments = drill.PerHost()
            .SelectMany(host => Moments(state.Nodes[host.Node], host, seen).Concat(LostWrites(state, host, seen)))
            .Where(m => !drill.Timeline.Exists(known => known.Event == m.Event && known.Subject == m.Subject))
            .Concat(recovered.Select(
                g => new DrillMoment(g.RunsAt!.Value, "resource-started", g.Id.ToString(), $"{g.Id} runs on {g.To}")))
            .OrderBy(m => m.At);
        return step with { Moments = [.. moments], Recovered = recovered };
    }

    public static bool IsBack(NodeRecord node, Drill drill, Observations seen) =>
        node.IsOnline && seen.Reached.Contains(node.Name) && drill.Kind switch
        {
            DrillKind.Maintenance or DrillKind.Migrate => true,
            DrillKind.Storage => seen.ReportOf(node)?.Storages.Values.All(s => s.IsUp) == true,
            // A new session shows that the fault is over. If the fault never reached the node, its session stays the
            // same, so wait until the fault's duration has passed.
            DrillKind.Crm or DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop =>
                drill.StruckAt is not { } struck || node.Session != drill.StruckSession
                || seen.Clock - struck > drill.Lasts || seen.DrillProblem?.Drill == drill.Index,
            _ => throw new InvariantViolation($"the drill of {drill.Node} is of the unknown kind {drill.Kind}"),
        };

    /// <summary>
    /// Whether an affected guest runs safe from the fault. One that is migrating back counts until the hand-over.
    /// </summary>
    public static bool HasRecovered(ResourceRecord resource, Drill drill) =>
        (resource.Actual == ActualState.Started || resource.Migration?.Phase == MigrationPhase.Preparing)
        && resource.Owner is { } owner
        && (!drill.Hits(owner.Node) || (drill.EmptiesNode && resource.StartedAt > drill.StruckAt));

    /// <summary>Guests also recover by a heartbeat or a watchdog, which says nothing about the fence devices.</summary>
    public static IEnumerable<string> FenceIssues(ClusterState state, Drill drill)
    {
        var node = state.Nodes[drill.Node];
        var wasPoweredOff = node.Admitted != drill.StruckSession?.Boot
            || node is { IsOnline: false, Proof.Kind: ProofKind.Device };
        if (drill is { Kind: DrillKind.PowerOff, UsesWatchdog: false } && !wasPoweredOff)
            yield return $"no fence device has proven {node.Name} off; see 'akkaha fence test {node.Name}'";
    }

    /// <summary>Time proves a node dead whether or not its watchdog works. Only a new boot shows that it does.</summary>
    public static IEnumerable<string> WatchdogIssues(ClusterState state, Drill drill)
    {
        if (drill is { UsesWatchdog: true, Interrupted: null } && state.Nodes[drill.Node] is { IsOnline: true } node
            && node.Admitted == drill.StruckSession?.Boot)
            yield return $"the watchdog of {node.Name} did not reset it, so a hang there could run guests twice; "
                + "check its driver and the firmware's settings";
    }

    /// <summary>
    /// Reports a drill that moved no guest to another node, since it has tested nothing. A CRM drill is exempt.
    /// </summary>
    public static IEnumerable<string> IdleIssues(Drill drill, StepDrill last)
    {
        var hasMoved = drill.Guests.Concat(last.Recovered).Any(guest => guest.To is { } to && !drill.Hits(to));
        if (hasMoved || drill is not { Kind: not DrillKind.Crm, Interrupted: null, Issues.IsEmpty: true })
            yield break;
        yield return drill.Guests.IsEmpty
            ? $"nothing failed over: no guest was left on {drill.Target}. "
                + "Add a canary with --canary, or use --guests all"
            : $"nothing failed over: the guests were started on {drill.Target} again";
    }

    private static IEnumerable<DrillMoment> Moments(NodeRecord node, Drill drill, Observations seen)
    {
        if (drill.Kind == DrillKind.Crm && seen.Epoch != drill.StruckIn)
            yield return new DrillMoment(seen.Clock, "crm-active", seen.Epoch.Node.Value, $"the CRM on {seen.Epoch.Node} leads");
        if (!drill.TakesNodeDown)
            yield break;
        if (node.Condition != NodeCondition.Online)
            yield return new DrillMoment(
                seen.Clock, NodeLost, node.Name.Value, $"{node.Name} is declared lost; its guests wait for fencing");
        if (node is { Condition: NodeCondition.Offline, Proof: { } proof })
            yield return new DrillMoment(
                seen.Clock, FenceConfirmed, node.Name.Value, $"{node.Name} is proven off by {proof.By}");
        if (drill.Phase >= DrillPhase.Healing && IsBack(node, drill, seen))
            yield return new DrillMoment(seen.Clock, "node-admitted", node.Name.Value, $"{node.Name} may run guests again");
    }

    // A node reports a replica only until it has taken the guest.
    private static IEnumerable<DrillMoment> LostWrites(ClusterState state, Drill drill, Observations seen) =>
        from guest in drill.TakesNodeDown && !state.Nodes[drill.Node].IsOnline ? drill.Guests : []
        let target = state.Resources.GetValueOrDefault(guest.Id)?.Owner?.Node
        where guest.From == drill.Node && guest.RunsAt is null && target is not null && target != drill.Node
        let replica = DiskReplica.Of(guest.Id, seen.Reports.GetValueOrDefault(target.Value))
        where replica is not null
        let lastWrite = drill.Timeline.Find(moment => moment.Event == NodeLost)?.At ?? seen.Clock
        let lost = lastWrite - replica.SyncedAt
        select new DrillMoment(seen.Clock, ReplicaUsed, guest.Id.ToString(), DrillTexts.Loss(guest.Id, replica, lost));

    private static DrillGuest? Recovered(ClusterState state, Drill drill, DrillGuest guest, Observations seen)
    {
        if (!state.Resources.TryGetValue(guest.Id, out var resource) || !HasRecovered(resource, drill))
            return null;
        if (CanaryDuties.AwaitedWriters(state, drill, seen).Any(canary => canary.Id == guest.Id))
            return null;
        var started = resource.StartedAt > drill.StruckAt ? resource.StartedAt : seen.Clock;
        var wrote = CanaryDuties.FirstWrite(drill, guest.Id, seen)?.At;
        return guest with { To = resource.Owner!.Value.Node, RunsAt = wrote ?? started };
    }
}
