using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>How a resource is moved to another node.</summary>
internal enum MoveKind
{
    /// <summary>It is stopped, and started on the other node.</summary>
    Relocate,

    /// <summary>It is migrated live, or relocated if that is not possible.</summary>
    Migrate,
}

/// <summary>The phases of a live migration.</summary>
internal enum MigrationPhase
{
    /// <summary>The destination waits, paused; the source copies up to the switch-over, and owns the guest.</summary>
    Preparing,

    /// <summary>
    /// The destination owns the guest but may not run it yet. The source must hand over and answer, or be proven dead.
    /// </summary>
    HandingOver,

    /// <summary>The source has released the guest, so the destination may run it.</summary>
    Arriving,

    /// <summary>The destination must kill its copy, and the source resumes its own if it still has one.</summary>
    Aborting,
}

/// <summary>A live migration under way. Both boots stay in may-run until each has answered or is proven dead.</summary>
/// <param name="Source">The session whose guest moves.</param>
/// <param name="Target">The session that receives it.</param>
/// <param name="Phase">The current phase.</param>
/// <param name="Why">The reason, for operators.</param>
internal sealed record Migration(Session Source, Session Target, MigrationPhase Phase, string Why)
{
    /// <summary>Whether the boot is one of the two.</summary>
    public bool Involves(Boot boot) => Source.Boot == boot || Target.Boot == boot;
}
