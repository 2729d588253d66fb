using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>Whether a guest has ended at a time that nobody knows. It counts as long down then: somebody may have started it by hand.</summary>
internal static class UnseenEnds
{
    /// <summary>Whether it ended with a boot that is proven dead and was never taken for lost, as when all nodes were without power.</summary>
    public static bool IsOfDeadBoot(ClusterState state, ResourceRecord resource, Boot boot)
    {
        // A boot that leaves cleanly has just ended what it was moving.
        var hasLeftCleanly = state.Nodes[boot.Node].Proof is { Kind: ProofKind.CleanLeave } proof && proof.Boot == boot;
        return (resource.Actual == ActualState.Started && resource.Owner?.Boot == boot) || (IsUntimedMove(resource, boot) && !hasLeftCleanly);
    }

    /// <summary>Whether it ended in a move while the daemon was away, whose first report no longer shows it running.</summary>
    public static bool IsInReport(ResourceRecord resource, NodeReport report) =>
        report.FindsCopies && report.Of(resource.Id)?.State != GuestState.Departed && IsUntimedMove(resource, report.Session.Boot);

    /// <summary>Whether it is being moved or stopped, and is down without that boot.</summary>
    public static bool IsMovedThrough(ResourceRecord resource, Boot boot) => resource.Migration switch
    {
        null => resource.Actual is ActualState.Relocating or ActualState.Stopping && resource.Owner?.Boot == boot,
        { Phase: MigrationPhase.HandingOver } migration => migration.Involves(boot),
        { Phase: MigrationPhase.Arriving } migration => migration.Target.Boot == boot,
        var migration => migration.Source.Boot == boot,
    };

    private static bool IsUntimedMove(ResourceRecord resource, Boot boot) => resource.UnseenSince is null && IsMovedThrough(resource, boot);
}
