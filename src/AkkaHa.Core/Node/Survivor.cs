using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Core.Node;

/// <summary>What to do about a previous daemon's guest before the first report.</summary>
internal enum SurvivorStep
{
    /// <summary>Nothing more.</summary>
    None,

    /// <summary>Kill its process.</summary>
    Kill,

    /// <summary>Ask the hypervisor for its migration's stage.</summary>
    AskStage,

    /// <summary>Abort its migration.</summary>
    CancelMigration,
}

/// <summary>A guest that predates this session, possibly in the middle of a start or a migration.</summary>
/// <param name="Guest">The guest as the hypervisor lists it.</param>
/// <param name="Stage">The stage of its outgoing migration; null while that is unknown.</param>
internal sealed record Survivor(RunningGuest Guest, MigrationStage? Stage = null)
{
    /// <summary>
    /// How long the first report waits for a kill. A guest's command may hang, and a node that does not report is
    /// fenced with all its guests.
    /// </summary>
    public static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(8);

    /// <summary>Whether its migration was aborted. <see cref="Stage"/> is the result.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>Whether its process has exited; null if no kill was attempted.</summary>
    public bool? IsGone { get; init; }

    /// <summary>
    /// The next step. Nothing would resume a copy that was only spawned, or complete an outgoing migration that is
    /// still copying. A guest that is paused for another reason, such as an I/O error, is left as it is. A held guest
    /// cannot be asked.
    /// </summary>
    public SurvivorStep Next =>
        Guest.Id is null || IsGone is not null || Guest.Standstill == Standstill.Held ? SurvivorStep.None
        : Guest.IsUnbegun || HasMigratedAway ? SurvivorStep.Kill
        : Stage is null && !Guest.IsWaiting ? SurvivorStep.AskStage
        : Stage == MigrationStage.Copying && !IsCancelled ? SurvivorStep.CancelMigration
        : SurvivorStep.None;

    /// <summary>The guest's state once no step remains.</summary>
    public GuestState State =>
        Guest.IsUnbegun && IsGone == true ? GuestState.Stopped
        : Guest.IsWaiting ? GuestState.Incoming
        : HasMigratedAway ? GuestState.Departed
        : Stage == MigrationStage.AtSwitchOver ? GuestState.AtSwitchOver
        : GuestState.Running;

    // A guest that arrived by migration also reports it as completed. So it has migrated away only if it is stopped, or
    // if its migration completed before it could be cancelled.
    private bool HasMigratedAway => Stage == MigrationStage.Completed
        && (IsCancelled || (Guest.State == RunState.Stopped && PauseReasons.MayHaveMigratedAway(Guest.Standstill)));
}
