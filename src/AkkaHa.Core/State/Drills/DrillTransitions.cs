using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Core.State.Drills;

/// <summary>Applies the drill commands.</summary>
internal static class DrillTransitions
{
    public static Applied Apply(ClusterState state, LogEntry entry, BeginDrill command)
    {
        if (TargetRefusal(state, command.Kind, command.Node) is { } refusal)
            return new Applied(state, refusal);
        if (state.OpenDrill is { } open)
            return new Applied(
                state,
                $"{command.Node}: a drill is already running on {open.Target} "
                + $"({open.Phase.ToString().ToLowerInvariant()}). Run 'akkaha drill show' to see its progress, "
                + "or 'akkaha drill stop' to stop it.");
        if (!state.IsArmed)
            return new Applied(
                state,
                $"{command.Node}: the cluster is disarmed and would not recover guests. Run 'akkaha arm' first.");
        var hosts = state.HostsNamed(command.Node);
        if (hosts.Find(node => !node.IsOnline) is { } absent)
            return new Applied(state, $"{absent.Name}: it is not online; a drill needs an online node.");
        if (hosts.Find(node => node.IsEvacuated || node.Leaving is not null) is { } leaving)
            return new Applied(
                state, $"{leaving.Name}: it is in maintenance or about to shut down; finish or cancel that first.");
        if (command.Rto <= TimeSpan.Zero)
            return new Applied(state, $"{command.Node}: the recovery time must be longer than 0 s.");
        var drill = new Drill(entry.Index, command.Kind, command.Node, command.At)
        {
            Zone = state.Zones.IsZone(command.Node) ? hosts.ConvertAll(host => new DrillHost(host.Name)) : [],
            PhaseSince = command.At,
            By = command.By,
            Rto = command.Rto,
            RisksAll = command.RisksAll,
            IsForced = command.IsForced,
            AllowsDowntime = command.AllowsDowntime,
            CutsPower = command.CutsPower,
            UsesWatchdog = command.UsesWatchdog,
        };
        var drills = state.Drills.Add(drill);
        if (command.IsScheduled && Find(state, command.Kind, command.Node) is { } schedule)
            state = Replace(state, schedule, schedule with { After = command.At, Skipped = null });
        return state with { Drills = drills.Count > ClusterState.MaxDrills ? drills.RemoveAt(0) : drills };
    }

    public static Applied Apply(ClusterState state, StopDrill command) =>
        state.OpenDrill is not { } drill
            ? new Applied(state, "No drill is running. Run 'akkaha drill list' to see past drills.")
        : drill.Interrupted is not null ? state
        : With(Withdraw(state, drill), drill with { Interrupted = command.Why });

    public static Applied Apply(ClusterState state, ScheduleDrill command)
    {
        var schedule = command.Schedule;
        if (TargetRefusal(state, schedule.Kind, schedule.Node) is { } refusal)
            return new Applied(state, refusal);
        var others = state.DrillSchedules.Where(s => s != Find(state, schedule.Kind, schedule.Node));
        return state with { DrillSchedules = [.. others, schedule] };
    }

    public static Applied Apply(ClusterState state, UnscheduleDrill command) =>
        Find(state, command.Kind, command.Node) is { } schedule
            ? state with { DrillSchedules = state.DrillSchedules.Remove(schedule) }
            : new Applied(
                state,
                $"{command.Node}: no such drill is scheduled. Run 'akkaha drill schedule' to list the schedules.");

    public static Applied Apply(ClusterState state, SkipDrill command) =>
        Find(state, command.Kind, command.Node) is { } schedule && schedule.After < command.At
            ? Replace(state, schedule, schedule with { After = command.At, Skipped = command.Why })
            : new Applied(state, $"{command.Node}: no such drill is due.");

    public static Applied Apply(ClusterState state, LogEntry entry, StepDrill command)
    {
        if (state.OpenDrill is not { } drill || drill.Index != command.Drill || command.Phase < drill.Phase)
            return new Applied(state, FormattableString.Invariant(
                $"The drill of entry {command.Drill} has finished or is past that phase."));
        var next = WithObservations(drill, command);
        if (next.Interrupted is not null)
            state = Withdraw(state, drill);
        if (command.Phase == drill.Phase)
            return With(state, next);
        next = next with { Phase = command.Phase, PhaseSince = command.At };
        switch (command.Phase)
        {
            case DrillPhase.Struck:
                next = next with
                {
                    StruckAt = command.At,
                    StruckIn = entry.Epoch,
                    StruckSession = drill.Zone.IsEmpty ? state.Nodes[drill.Node].Session : null,
                    Zone = drill.Zone.ConvertAll(host => host with { StruckSession = state.Nodes[host.Node].Session }),
                    ConflictsBefore = command.Conflicts,
                    Guests =
                    [
                        .. state.Resources.Values.Where(r => Affects(drill, r))
                            .Select(r => new DrillGuest(r.Id, r.Owner!.Value.Node)),
                    ],
                };
                return After(OnEachHost(state, drill, (now, host) => InjectFault(now, entry, host)), next);
            case DrillPhase.Healing when drill.StruckAt is not null:
                return After(OnEachHost(state, drill, (now, host) => RevertFault(now, entry, host)), next);
            case DrillPhase.Ended:
                return With(state, next with { Conflicts = command.Conflicts - drill.ConflictsBefore });
            case DrillPhase.Preparing or DrillPhase.Healing or DrillPhase.Returning:
                return With(state, next);
            default:
                throw new InvariantViolation($"the drill of {drill.Node} is to come to the unknown phase {command.Phase}");
        }
    }

    private static string? TargetRefusal(ClusterState state, DrillKind kind, NodeName name)
    {
        if (!state.Zones.IsZone(name))
            return state.Nodes.ContainsKey(name) ? null : state.NoSuchHost(name);
        return !Drill.TakesDown(kind) ? $"{name} is a zone: expected the drill power-off, partition or service-stop."
            : state.HostsNamed(name).IsEmpty ? $"Zone {name} has no host that runs guests."
            : null;
    }

    /// <summary>Changes all hosts, or none if one refuses.</summary>
    private static Applied OnEachHost(ClusterState state, Drill drill, Func<ClusterState, Drill, Applied> change)
    {
        var next = state;
        foreach (var host in drill.PerHost())
        {
            var applied = change(next, host);
            if (applied.Refusal is { } refusal)
                return new(state, refusal);
            next = applied.State;
        }

        return next;
    }

    /// <summary>Whether the guest runs on the target node and the fault affects it.</summary>
    private static bool Affects(Drill drill, ResourceRecord resource) =>
        resource is { IsWanted: true, Actual: ActualState.Started, Owner: { } owner } && drill.Hits(owner.Node)
        && drill.Kind switch
        {
            DrillKind.Maintenance or DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage => true,
            DrillKind.Migrate => drill.IsAtStake(resource),
            DrillKind.Crm => false,
            _ => throw new InvariantViolation($"the drill of {drill.Node} is of the unknown kind {drill.Kind}"),
        };

    private static Applied InjectFault(ClusterState state, LogEntry entry, Drill drill) => drill.Kind switch
    {
        DrillKind.Maintenance => MaintenanceTransitions.Apply(state, new SetMaintenance(drill.Node, true)),
        DrillKind.PowerOff when drill.CutsPower => state,
        DrillKind.PowerOff =>
            PowerTransitions.Apply(state, entry, new SwitchPower(drill.Node, On: false, "requested by a drill")),
        // The CRM, placement or the node reads the phase from the state and injects the fault.
        DrillKind.Crm or DrillKind.Migrate or DrillKind.Partition or DrillKind.ServiceStop or DrillKind.Storage => state,
        _ => throw new InvariantViolation($"the drill of {drill.Node} is of the unknown kind {drill.Kind}"),
    };

    private static Applied RevertFault(ClusterState state, LogEntry entry, Drill drill) => drill.Kind switch
    {
        DrillKind.Maintenance => MaintenanceTransitions.Apply(state, new SetMaintenance(drill.Node, false)),
        DrillKind.PowerOff when drill.UsesWatchdog => state,
        // Powers on a node that was fenced. A node that is back, or was never lost, is unchanged.
        DrillKind.PowerOff or DrillKind.Partition or DrillKind.ServiceStop =>
            PowerTransitions.Apply(state, entry, new SwitchPower(drill.Node, On: true, "the drill is over")),
        DrillKind.Crm or DrillKind.Migrate or DrillKind.Storage => state,
        _ => throw new InvariantViolation($"the drill of {drill.Node} is of the unknown kind {drill.Kind}"),
    };

    /// <summary>
    /// Withdraws the power-off of an interrupted drill. It may be that no device can prove the node off. If the node is
    /// alive and runs nothing, its own report then serves as the proof.
    /// </summary>
    private static ClusterState Withdraw(ClusterState state, Drill drill) =>
        drill is { Kind: DrillKind.PowerOff, CutsPower: false, StruckAt: not null, Zone.IsEmpty: true }
        && state.Nodes[drill.Node] is { Condition: NodeCondition.Lost, Power.IsOn: false } node
            ? state.With(node with { Power = null })
            : state;

    private static DrillSchedule? Find(ClusterState state, DrillKind kind, NodeName node) =>
        state.DrillSchedules.Find(s => s.Kind == kind && (s.Node == node || kind == DrillKind.Crm));

    private static ClusterState Replace(ClusterState state, DrillSchedule old, DrillSchedule next) =>
        state with { DrillSchedules = state.DrillSchedules.Replace(old, next) };

    private static Applied After(Applied effect, Drill next) =>
        effect.Refusal is null ? With(effect.State, next) : effect;

    private static Drill WithObservations(Drill drill, StepDrill command)
    {
        var timeline = drill.Timeline.AddRange(command.Moments);
        return drill with
        {
            Timeline = timeline.Count > Drill.MaxMoments
                ? timeline.RemoveRange(Drill.MaxMoments, timeline.Count - Drill.MaxMoments)
                : timeline,
            Guests = [.. drill.Guests.Select(g => command.Recovered.Find(r => r.Id == g.Id) ?? g)],
            Issues = drill.Issues.AddRange(command.Issues),
            Interrupted = drill.Interrupted ?? command.Interrupted,
            RecoveredAt = drill.RecoveredAt ?? command.RecoveredAt,
        };
    }

    private static ClusterState With(ClusterState state, Drill drill) =>
        state with { Drills = state.Drills.SetItem(state.Drills.Count - 1, drill) };
}
