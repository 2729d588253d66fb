using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Core.State.Drills;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Core.State.MayRun;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.State;

/// <summary>
/// The feature level of each log command and stored field. An older replica would stall at such a command, and would
/// drop such a field.
/// </summary>
internal static class RequiredLevels
{
    public static FeatureLevel Of(LogCommand command) => command switch
    {
        AddResource add => Of(add.Definition),
        SetResource set => Of(set.Definition),

        NoteDisks or NoteSavedMemory => FeatureLevel.Release06,

        NoteData { Data.Disks.BoundBecause: not null } => FeatureLevel.Release06,
        ConfirmStorageFence { NotesCopy: true } => FeatureLevel.Release06,

        StopDaemon => FeatureLevel.Release06,

        NoteBorrower or NoteData or ReleaseGuest { AwaitsWrites: true } or SetFreezeTerms { Terms.Holds: true }
            or BeginDrill { UsesWatchdog: true } => FeatureLevel.Release05,

        NoteCopy { AwaitsRun: true } or WithdrawStop or DismissRolling or LeaveStorage { AreWritesFailing: true } =>
            FeatureLevel.Release04,

        CredentialCommand or SetCephIdentities or SetEventLogMark => FeatureLevel.Release04,

        MuteProblems or SetOptions or BeginShutdown or EndShutdown or RehearsalCommand or SetNfsClients or SetNfsFailure
            or BeginDrill { CutsPower: true } => FeatureLevel.Release03,

        EnableExemptions or ConfirmStorageFence or CommitConfig or AddNode or RemoveNode
            or BeginRolling or AdvanceRolling or StopRolling => FeatureLevel.Release02,

        // Other freeze terms follow the lease protocol, in which every voter has already confirmed that it can freeze.
        _ => FeatureLevel.Release01,
    };

    /// <summary>
    /// The level that the log has reached. Releases before 0.4.0 recorded none, but a voter that could not read the
    /// commands which they committed has stalled already.
    /// </summary>
    public static FeatureLevel ReachedBy(ClusterState state) =>
        state.RecordedLevel >= FeatureLevel.Release03 ? state.RecordedLevel
        : HasRelease03Commands(state) ? FeatureLevel.Release03
        : state.ExemptsHosts ? FeatureLevel.Release02
        : state.RecordedLevel;

    private static FeatureLevel Of(ResourceDefinition guest) => guest switch
    {
        { Rpo: not null } => FeatureLevel.Release04,
        { StartTimeout: null, StopTimeout: null, Priority: 0, IsExpendable: false } => FeatureLevel.Release01,
        _ => FeatureLevel.Release03,
    };

    private static bool HasRelease03Commands(ClusterState state) =>
        state.Shutdown is not null
        || !state.Mutes.IsEmpty
        || state.Options != ClusterOptions.Default
        || state.Rehearsals is not { Runs.IsEmpty: true, Schedules.IsEmpty: true }
        || state.Nodes.Values.Any(node => !node.NfsClients.IsEmpty);
}
