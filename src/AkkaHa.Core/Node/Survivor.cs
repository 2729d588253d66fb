using AkkaHa.Core.Model;

namespace AkkaHa.Core.Node;

/// <summary>What is done about a guest of an earlier daemon before the first report.</summary>
public enum SurvivorStep
{
    /// <summary>Nothing more: it is as it shall be.</summary>
    None,

    /// <summary>End its process.</summary>
    Kill,

    /// <summary>Ask the hypervisor where its migration stands.</summary>
    AskStage,

    /// <summary>Give its migration up.</summary>
    CancelMigration,
}

/// <summary>A guest that lived here before this session began, perhaps in the middle of a start or of a migration.</summary>
/// <param name="Guest">What the hypervisor says of it.</param>
/// <param name="Stage">Where its migration away from here stands; null while that is not known.</param>
internal sealed record Survivor(RunningGuest Guest, MigrationStage? Stage = null)
{
    /// <summary>How long the first report waits for a kill. A node that reports nothing is fenced with all its guests, and a guest's command may hang for longer than that takes.</summary>
    public static readonly TimeSpan KillPatience = TimeSpan.FromSeconds(8);

    /// <summary>Whether its migration was given up; <see cref="Stage"/> tells what came of that.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>Whether its process has ended; null if nobody has tried to end it.</summary>
    public bool? IsGone { get; init; }

    /// <summary>
    /// What to do next. Nobody would continue what was spawned and never let run, nor tell what is being copied away to hand over. One that is paused for
    /// another reason, such as an I/O error, is left as it is.
    /// </summary>
    public SurvivorStep Next =>
        Guest.Id is null || IsGone is not null ? SurvivorStep.None
        : Guest.IsUnbegun || HasLeft ? SurvivorStep.Kill
        : Stage is null && !Guest.IsWaiting ? SurvivorStep.AskStage
        : Stage == MigrationStage.Copying && !IsCancelled ? SurvivorStep.CancelMigration
        : SurvivorStep.None;

    /// <summary>Where it stands when nothing more is to be done.</summary>
    public GuestState Stand =>
        Guest.IsUnbegun && IsGone == true ? GuestState.Stopped
        : Guest.IsWaiting ? GuestState.Incoming
        : HasLeft ? GuestState.Departed
        : Stage == MigrationStage.AtSwitchOver ? GuestState.AtSwitchOver
        : GuestState.Running;

    // A guest that arrived once still knows of that migration: only one that is stopped has handed over, or one that completed before it could be cancelled.
    private bool HasLeft => Stage == MigrationStage.Completed && (IsCancelled || (Guest.State == RunState.Stopped && Standstills.MayHaveLeft(Guest.Standstill)));
}
