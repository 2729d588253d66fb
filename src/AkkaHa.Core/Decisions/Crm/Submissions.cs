using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Lifecycle;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Decisions.Starts;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Crm;

/// <summary>
/// Validates operator commands, with the checks that the state machine cannot make from the log alone.
/// </summary>
internal static class Submissions
{
    public static bool IsOperatorCommand(LogCommand command) => command is
        AddResource or RemoveResource or SetRequested or SetResource or ClearError or NoteDisks
        or PutGroup or RemoveGroup or PutAffinity or RemoveAffinity
        or BeginRolling or StopRolling or MuteProblems or SetOptions or BeginShutdown or EndShutdown
        or MoveResource or SetMaintenance or BeginLeave or CancelLeave or SetShutdownPolicy or Thaw
        or ReleaseNode or ReplaceMachine or SetArmed or ApproveFencing or SwitchPower or JudgeDevice
        or BeginDrill or StopDrill or ScheduleDrill or UnscheduleDrill or RestartResource
        or RevokeCertificate or CreateToken or RevokeToken
        or BeginRehearsal or ScheduleRehearsal or UnscheduleRehearsal;

    /// <summary>The definition whose disks a node must inspect before the command can be validated, if any.</summary>
    public static ResourceDefinition? ToInspect(ClusterState projected, LogCommand command) =>
        ((command as AddResource)?.Definition ?? (command as SetResource)?.Definition) is { } definition
        && !DiskRefusals.IsKnown(projected, definition) && DiskRefusals.ToInspect(projected, definition).Any()
            ? definition
            : null;

    public static string? Refusal(
        ClusterState projected, LogCommand command, Observations seen, ManagerSettings settings) => command switch
        {
            _ when FeatureLevels.Refusal(projected, seen, command) is { } refusal => refusal,
            MoveResource or RestartResource or BeginRolling or BeginDrill when projected.Shutdown is not null =>
                $"Nothing was changed: {BeginShutdown.InProgress}. To end that: akkaha cluster shutdown --cancel",
            BeginShutdown c => ShutdownPlans.InputError(c),
            EndShutdown c => ShutdownSteps.CancelRefusal(projected, seen) ?? ClusterStateMachine.Refusal(projected, c),
            AddResource c => NumberRefusal(projected, c.Definition, seen) ?? DiskRefusal(projected, c.Definition, seen)
                ?? ClusterStateMachine.Refusal(projected, c) ?? BindingRefusal(projected, c.Definition, seen),
            // The guest has these disks already. A refusal would let it fail over with those that it had before.
            SetResource c when DriverRefusals.IsUpdate(projected, c) => ClusterStateMachine.Refusal(projected, c),
            SetResource c => DiskRefusal(projected, c.Definition, seen) ?? TimeRefusal(c.Definition.Id, c.Until, seen)
                ?? RequestRefusal(projected, c.Definition.Id, c.Requested) ?? ClusterStateMachine.Refusal(projected, c)
                ?? BindingRefusal(projected, c.Definition, seen),
            SetRequested c => TimeRefusal(c.Id, c.Until, seen) ?? RequestRefusal(projected, c.Id, c.Requested)
                ?? ClusterStateMachine.Refusal(projected, c),
            RemoveResource c => MoveRefusals.OfRelease(projected, c.Id) ?? ClusterStateMachine.Refusal(projected, c),
            MoveResource c => MoveChecks.Refusal(projected, c, seen, settings.Placement)
                ?? Failback.Refusal(projected, c, seen, settings.Placement),
            RestartResource c => MoveChecks.Refusal(projected, c, seen, settings.Placement),
            BeginRolling c => RollingChecks.Refusal(projected, c, seen, settings.Placement),
            BeginDrill c => DrillRefusals.Of(projected, c, seen, settings),
            ScheduleDrill { Schedule: var s } =>
                DrillCalendar.Problem(s.Cron, s.After, s.Window) ?? ClusterStateMachine.Refusal(projected, command),
            ScheduleRehearsal { Schedule: var s } =>
                DrillCalendar.Problem(s.Cron, s.After, s.Window) ?? ClusterStateMachine.Refusal(projected, command),
            BeginRehearsal c => RehearsalChecks.Refusal(projected, c, seen),
            SwitchPower c => PowerRequests.Refusal(projected, c, seen, settings),
            MuteProblems c => c.InputError ?? ClusterStateMachine.Refusal(projected, c),
            CredentialCommand c when c.InputError() is { } error => error,
            RevokeCertificate c =>
                RevocationChecks.Refusal(projected, c, seen) ?? ClusterStateMachine.Refusal(projected, c),
            _ => ClusterStateMachine.Refusal(projected, command),
        };

    /// <summary>
    /// The error on a node without quorum when no CRM has answered. A CRM may have accepted a command before quorum was
    /// lost.
    /// </summary>
    public static string Unanswered(NodeName node, string waitsFor, bool isCommand) =>
        $"{node}: {waitsFor}. Nothing can be changed, started or placed without quorum. "
        + "Run 'akkaha quorum status' for recovery steps."
        + (isCommand ? " The command may already be committed; check 'akkaha status' once quorum is restored." : "");

    /// <summary>
    /// Expands a move to the guests that strict rules tie to it, as one batch. The given command comes last. A
    /// relocation restarts only those of them that cannot migrate live.
    /// </summary>
    public static ImmutableArray<LogCommand> WithUnit(ClusterState projected, LogCommand command, Observations seen)
    {
        if (command is not MoveResource move)
            return [command];
        var target = seen.Reports.GetValueOrDefault(move.Target);
        var others = projected.Affinity.UnitOf(move.Id)
            .Where(id => id != move.Id)
            .Select(
                id => move with { Id = id, Why = $"it is kept together with {move.Id}, which an operator is moving" })
            .Where(other => MoveRefusals.Of(projected, other) is null)
            .Select(other => DriverFit.LiveRefusal(projected.Resources[other.Id], target) is null
                ? other with { Kind = MoveKind.Migrate }
                : other);
        return [.. others, command];
    }

    /// <summary>
    /// Pins a new guest to a machine type and a CPU model that every node has, so that it can migrate anywhere and a
    /// QEMU upgrade changes neither. A guest that is added again keeps its pinned values.
    /// </summary>
    public static LogCommand Pinned(ClusterState projected, LogCommand command, Observations seen)
    {
        if (command is SetResource { Definition.Driver: not { IsFollowed: true } } set
            && projected.Resources.TryGetValue(set.Definition.Id, out var before))
            return set with { Definition = AgentChannels.Pin(before.Definition, set.Definition) };
        if (command is not AddResource add || add.Definition.Driver is { IsFollowed: true })
            return command;
        var definition = add.Definition;
        var known = projected.Resources.TryGetValue(definition.Id, out var resource) && !resource.Removed
            ? resource.Definition.Hardware
            : null;
        var hardware = definition.Hardware;
        var isVersioned = hardware.Machine is { } machine && MachineType.FamilyOf(machine) is null;
        return add with
        {
            Definition = definition with
            {
                Hardware = hardware with
                {
                    AgentChannel = known?.AgentChannel ?? hardware.AgentChannel,
                    Machine = isVersioned ? hardware.Machine
                        : known is not null ? known.Machine
                        : MachineType.Pinned(
                            hardware.Machine,
                            [.. seen.Reports.Values.Select(r => r.Machine).Where(m => m != NodeReport.NoGuests)]),
                    Cpu = hardware.Cpu ?? (known is not null ? known.Cpu : CpuModel.Common(
                        [.. seen.Reports.Values.Select(r => r.Cpu).Where(c => c != NodeReport.NoGuests)])),
                },
            },
        };
    }

    /// <summary>Adds the operator's name to the commands that log it.</summary>
    public static LogCommand Signed(LogCommand command, string by) => command switch
    {
        BeginDrill drill => drill with { By = by },
        BeginRehearsal rehearsal => rehearsal with { By = by },
        CreateToken token => token with { By = by },
        _ => command,
    };

    public static (ImmutableArray<LogCommand> Commands, string? Refusal) Decide(
        ClusterState projected, LogCommand given, Observations seen, ManagerSettings settings)
    {
        if (!IsOperatorCommand(given))
            return ([], $"{given.Describe()} is not an operator command");
        if (InputLimits.Refusal(projected, given) is { } excess)
            return ([], excess);
        if (given is MoveResource move && ForcedStarts.Applies(projected, move))
        {
            var (start, why) = ForcedStarts.Decide(projected, move, seen, settings.Placement);
            why ??= FeatureLevels.Refusal(projected, seen, start!);
            return why is null ? ([start!], null) : ([], why);
        }

        var command = given switch
        {
            BeginShutdown shutdown => ShutdownPlans.Complete(projected, shutdown, seen, settings.StopTimeout),
            BeginRolling rolling => RollingChecks.Complete(projected, rolling, seen),
            BeginDrill drill =>
                DrillPowerCut.WithMethod(drill with { At = seen.Clock, IsScheduled = false }, projected, settings),
            BeginRehearsal rehearsal => rehearsal with { At = seen.Clock, IsScheduled = false },
            ScheduleRehearsal c => new ScheduleRehearsal(c.Schedule with { After = seen.Clock, Skipped = null }),
            StopDrill stop when projected is { OpenDrill: null, Rehearsals.Open: not null } =>
                new StopRehearsal(stop.Why, seen.Clock),
            SetArmed { Armed: true } arming => arming with { Unwatched = Unwatched(projected, seen), AsksTwice = true },
            SwitchPower order => order with { At = seen.Clock },
            NoteDisks { Switch: not null } note => note with { At = seen.Clock },
            MuteProblems mute => mute with { At = seen.Clock },
            RevokeCertificate revocation => revocation with { At = seen.Clock },
            CreateToken token => token with { At = seen.Clock },
            RevokeToken revocation => revocation with { At = seen.Clock },
            ScheduleDrill drill => new ScheduleDrill(drill.Schedule with { After = seen.Clock, Skipped = null }),
            AddResource add => Pinned(projected, add with { AsksTwice = true }, seen),
            SetResource set => Pinned(projected, DriverRefusals.KeepDriver(projected, set), seen),
            _ => given,
        };
        if (DriverRefusals.Of(projected, command, seen) is { } ofDriver)
            return ([], ofDriver);
        if ((Refusal(projected, command, seen, settings) ?? LostNodeRefusal(projected, command)) is { } refusal)
            return ([], refusal);
        var withdrawals = WithdrawnStops.By(command, projected, seen);
        ImmutableArray<LogCommand> commands =
        [
            .. Adoption(projected, command, seen),
            .. withdrawals,
            .. DiskRefusals.Borrowings(projected, command, seen.Disks),
            .. UnseenOverlays.NotesFor(projected, command, seen.Clock),
            .. WithUnit(projected, command, seen),
        ];
        return (commands, null);
    }

    /// <summary>
    /// The log does not track an ignored or disabled guest. Before one releases its disks, it is adopted where it runs,
    /// so that it keeps them until it exits.
    /// </summary>
    private static IEnumerable<LogCommand> Adoption(ClusterState projected, LogCommand command, Observations seen) =>
        ReleasingDisks(projected, command) is { Removed: false, IsAdoptable: true } resource
        && Copies.ManualAdoptions(resource, new NodeViews(projected, seen)) is [var adoption] ? [adoption] : [];

    /// <summary>A lost node cannot report whether such a guest runs there, so its disks must not be released.</summary>
    private static string? LostNodeRefusal(ClusterState projected, LogCommand command) =>
        ReleasingDisks(projected, command) is
        { Removed: false, Owner: null, Requested: RequestedState.Ignored or RequestedState.Disabled } resource
        && projected.Nodes.Values.FirstOrDefault(node =>
            node is { Condition: NodeCondition.Lost, HoldsStrangers: true } && node.DenialIndex > resource.Token.Index)
            is { } lost
            ? $"{resource.Id} keeps its disks for now: it is {resource.Requested.Word()}, so it may have been started "
                + $"on {lost.Name}, which is lost and not proven off. Wait until that node is back or fenced, "
                + $"or make sure that it is off and run: akkaha fence confirm {lost.Name} --i-know-it-is-off"
            : null;

    private static ResourceRecord? ReleasingDisks(ClusterState projected, LogCommand command) => command switch
    {
        RemoveResource c => projected.Resources.GetValueOrDefault(c.Id),
        SetResource c when !DiskRefusals.IsKnown(projected, c.Definition) => projected.Resources.GetValueOrDefault(c.Definition.Id),
        _ => null,
    };

    private static ImmutableSortedSet<ResourceId> Unwatched(ClusterState projected, Observations seen) =>
        [.. from resource in projected.Resources.Values
            where resource.IsWanted && !(resource.Owner is { } owner
                && seen.ReportOf(projected.Nodes[owner.Node])?.Of(resource.Id) is { State: GuestState.Running })
            select resource.Id];

    /// <summary>
    /// The previous guest with this ID may still run. The new one would be mistaken for it, and one of them killed.
    /// </summary>
    private static string? NumberRefusal(ClusterState projected, ResourceDefinition definition, Observations seen)
    {
        if (!projected.Resources.TryGetValue(definition.Id, out var before) || before is not { Removed: true, MayRun.IsEmpty: false })
            return null;
        var disks = DiskUse.Of(before.Running, seen.Disks).ToList();
        return DiskUse.Of(definition, seen.Disks).Any(use => disks.Exists(old => old.Identity.ClashesWith(use.Identity))) ? null
            : $"{definition.Id}: the previous guest with this ID was removed from HA and may still run on "
                + $"{string.Join(", ", before.MayRun.Select(boot => boot.Node).Distinct())}. "
                + "Use another ID, or shut that guest down first.";
    }

    private static string? DiskRefusal(ClusterState projected, ResourceDefinition definition, Observations seen) =>
        StorageRefusals.Of(definition, seen) ?? DiskRefusals.Of(projected, definition, seen.Disks);

    private static string? BindingRefusal(ClusterState projected, ResourceDefinition definition, Observations seen) =>
        StorageRefusals.OfBinding(definition, projected.Resources.GetValueOrDefault(definition.Id), seen.Disks);

    private static string? RequestRefusal(ClusterState projected, ResourceId id, RequestedState? requested) =>
        requested is RequestedState.Ignored or RequestedState.Disabled ? MoveRefusals.OfRelease(projected, id) : null;

    private static string? TimeRefusal(ResourceId id, DateTimeOffset? until, Observations seen) =>
        until <= seen.Clock ? $"{id}: the end time for 'ignored' is in the past; expected a duration above 0." : null;
}
