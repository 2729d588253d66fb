using System.Collections.Immutable;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Moves;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Outages;
using AkkaHa.Core.State.Resources;
using AkkaHa.Core.State.Rules;

namespace AkkaHa.Core.State;

/// <summary>
/// Applies log entries to the cluster state. It is total and deterministic: replicas that apply the same entries hold
/// the same state, and an entry that does not fit is refused rather than half applied.
/// </summary>
internal static class ClusterStateMachine
{
    /// <summary>Applies the next entry.</summary>
    /// <exception cref="InvariantViolation">Entries were lost or applied twice.</exception>
    public static Applied Apply(ClusterState state, LogEntry entry)
    {
        if (entry.Index != state.AppliedIndex + 1)
            throw new InvariantViolation($"entry {entry.Index} does not follow the applied entry {state.AppliedIndex}");
        var applied = entry.Command switch
        {
            NoOp => state,
            Genesis c => state with
            {
                ClusterId = c.ClusterId,
                Configuration = new Configuration(1, entry.Index, c.Voters) { ClusterId = c.ClusterId },
            },
            SetConfiguration c => Apply(state, entry, c),
            MarkRestore c => AfterLogGap(state with { WasRestored = true }, entry, off: [], c.VoidsOrders, c.Disarms),
            AdmitBoot c => NodeTransitions.Apply(state, entry, c),
            OpenSession c => NodeTransitions.Apply(state, entry, c),
            LoseNode c => NodeTransitions.Apply(state, entry, c),
            LeaveNode c => NodeTransitions.Apply(state, entry, c),
            RecordIncident c => AuditTransitions.Apply(state, entry, c),
            StartFence c => NodeTransitions.Apply(state, entry, c),
            ProveBoot c => NodeTransitions.Apply(state, entry, c),
            SwitchPower c => PowerTransitions.Apply(state, entry, c),
            NoticePower c => PowerTransitions.Apply(state, entry, c),
            EndPower c => PowerTransitions.Apply(state, c),
            ApproveFencing c => NodeTransitions.Apply(state, c),
            JudgeDevice c => NodeTransitions.Apply(state, c),
            CondemnNode c => NodeTransitions.Apply(state, c),
            PardonNode c => NodeTransitions.Apply(state, c),
            RearmBoot c => NodeTransitions.Apply(state, entry, c),
            StopDaemon c => c.Apply(state, entry),
            SetFreezeTerms c => c.Apply(state, entry),
            ConfirmStorageFence c => c.Apply(state, entry),
            CommitConfig c => c.Apply(state),
            SetZones c => state with { Zones = c.Zones },
            AddNode c => c.Apply(state),
            RemoveNode c => c.Apply(state),
            AddResource c => OperatorTransitions.Apply(state, entry, c),
            RemoveResource c => RehearsalBook.Forget(OperatorTransitions.Apply(state, c), c.Id),
            SetRequested c => OperatorTransitions.Apply(state, entry, c),
            SetResource c => OperatorTransitions.Apply(state, entry, c),
            ClearError c => OperatorTransitions.Apply(state, entry, c),
            PlaceStart c => ResourceTransitions.Apply(state, entry, c),
            ConfirmStart c => ResourceTransitions.Apply(state, c),
            ConfirmHealthy c => RecoveryTransitions.Apply(state, c),
            OrderStop c => ResourceTransitions.Apply(state, entry, c),
            WithdrawStop c => c.Apply(state, entry),
            RestartResource c => c.Apply(state, entry),
            DismissRolling => DismissRolling.Apply(state),
            ReleaseGuest c => Releases.Apply(state, entry, c),
            ReleaseUnheard c => Releases.Apply(state, entry, c),
            AdoptGuest c => ResourceTransitions.Apply(state, entry, c),
            ParkResource c => ResourceTransitions.Apply(state, c),
            RetryError c => ResourceTransitions.Apply(state, c),
            EndRequest c => ResourceTransitions.Apply(state, entry, c),
            BeginWait c => ResourceTransitions.Apply(state, c),
            SeekGuest c => AuditTransitions.Apply(state, entry, c),
            RaiseFeatureLevel c => c.Apply(state),
            EnableExemptions => GuardedHosts.Reset(state) with { ExemptsHosts = true },
            NoteDiskWriter c => AuditTransitions.Apply(state, c),
            NoteBorrower c => c.Apply(state),
            NoteData c => c.Apply(state),
            NoteDisks c => c.Apply(state, entry),
            NoteSavedMemory c => c.Apply(state),
            StartOnNode c => c.Apply(state),
            MarkPausedSource c => AuditTransitions.Apply(state, c),
            NoteDeparture c => AuditTransitions.Apply(state, c),
            NoteCopy c => AuditTransitions.Apply(state, entry, c),
            AcknowledgeGuard c => GuardedHosts.Apply(state, c),
            PutGroup c => RuleTransitions.Apply(state, c),
            RemoveGroup c => RuleTransitions.Apply(state, c),
            PutAffinity c => RuleTransitions.Apply(state, c),
            RemoveAffinity c => RuleTransitions.Apply(state, c),
            MoveResource c => MoveTransitions.Apply(state, entry, c),
            HandOver c => MoveTransitions.Apply(state, entry, c),
            AbortMigration c => MoveTransitions.Apply(state, entry, c),
            LeaveStorage c => StorageTransitions.Apply(state, entry, c),
            DeclareSplit c => AuditTransitions.Apply(state, entry, c),
            SetMaintenance c => MaintenanceTransitions.Apply(state, c),
            BeginRolling c => c.Apply(state, entry),
            AdvanceRolling c => c.Apply(state, entry),
            StopRolling c => c.Apply(state),
            BeginLeave c => MaintenanceTransitions.Apply(state, c),
            CancelLeave c => MaintenanceTransitions.Apply(state, c),
            SetShutdownPolicy c => MaintenanceTransitions.Apply(state, c),
            MuteProblems c => c.Apply(state),
            NoteAlert c => c.Apply(state),
            SetOptions c => c.Apply(state),
            NoteFollowed c => state with { Followed = c.Followed },
            BeginShutdown c => c.Apply(state),
            EndShutdown c => c.Apply(state),
            SetNfsClients c => c.Apply(state),
            SetNfsFailure c => c.Apply(state),
            SetCephIdentities c => c.Apply(state),
            SetEventLogMark c => c.Apply(state),
            Thaw c => MaintenanceTransitions.Apply(state, c),
            ForgetReturn c => MaintenanceTransitions.Apply(state, c),
            ReleaseNode c => MaintenanceTransitions.Apply(state, c),
            ReplaceMachine c => MaintenanceTransitions.Apply(state, c),
            SetArmed c => MaintenanceTransitions.Apply(state, entry, c),
            BeginDrill c => DrillTransitions.Apply(state, entry, c),
            StepDrill c => DrillTransitions.Apply(state, entry, c),
            StopDrill c => DrillTransitions.Apply(state, c),
            ScheduleDrill c => DrillTransitions.Apply(state, c),
            UnscheduleDrill c => DrillTransitions.Apply(state, c),
            SkipDrill c => DrillTransitions.Apply(state, c),
            RehearsalCommand c => c.Apply(state, entry),
            CredentialCommand c => c.Apply(state, entry),
            _ => throw new InvariantViolation($"the state machine does not know the command {entry.Command.GetType().Name}"),
        };
        var next = applied.Refusal is null ? OutageTransitions.After(entry, state, applied.State) : applied.State;
        return applied with { State = next with { AppliedIndex = entry.Index } };
    }

    public static string? Refusal(ClusterState state, LogCommand command) => command switch
    {
        // These come by the thousand, so they are checked without building a new state.
        PlaceStart c => ResourceTransitions.Refusal(state, c),
        ConfirmStart c => ResourceTransitions.Refusal(state, c),
        ConfirmHealthy c => RecoveryTransitions.Refusal(state, c),
        OrderStop c => ResourceTransitions.Refusal(state, c),
        ReleaseGuest c => Releases.Refusal(state, c),
        ReleaseUnheard c => Releases.Refusal(state, c),
        AdoptGuest c => ResourceTransitions.Refusal(state, c),
        _ => Apply(state, new LogEntry(state.AppliedIndex + 1, Epoch.None, command)).Refusal,
    };

    private static ClusterState Apply(ClusterState state, LogEntry entry, SetConfiguration command)
    {
        var before = state.Configuration;
        var next = state with
        {
            Configuration = new Configuration(command.Generation, entry.Index, command.Voters) { ClusterId = state.ClusterId },
            LeftOut = state.LeftOut.Except(command.Voters.Keys),
            Roster = state.Roster with { Joining = state.Roster.Joining.Except(command.Voters.Keys) },
        };
        if (before is null || command.Generation == before.Generation)
            return next;
        ImmutableSortedSet<NodeName> excluded =
        [
            .. before.Voters.Keys.Except(command.Voters.Keys)
                .Where(node => command.Dead.IsEmpty || command.Dead.Contains(node)),
        ];
        return AfterLogGap(next with { LeftOut = next.LeftOut.Union(excluded) }, entry, excluded, command.VoidsOrders, command.Disarms);
    }

    private static ClusterState AfterLogGap(
        ClusterState state, LogEntry entry, ImmutableSortedSet<NodeName> off, bool voidsOrders, bool disarms)
    {
        // An old log must not reboot nodes, or shut them down.
        state = new EndShutdown(IsCancelled: true).Apply(state).State;
        state = new StopRolling("the state log was restored, or quorum was forced").Apply(state).State;
        // The missing entries may have withdrawn acknowledgements.
        state = GuardedHosts.Reset(state);
        // They may also have added a removed node again.
        state = state with { Roster = state.Roster with { Removed = [], Joining = [] }, GapEpoch = entry.Epoch.Number };
        var unverified = MayRunTransitions.AfterLogGap(voidsOrders ? StaleOrders.Void(state, entry, off) : state, entry.Index, off);
        if (!disarms)
            return unverified;
        var disarm = new SetArmed(false, "--disarm was given, since the state log may lack later commands");
        return MaintenanceTransitions.Apply(unverified, entry, disarm).State;
    }
}
