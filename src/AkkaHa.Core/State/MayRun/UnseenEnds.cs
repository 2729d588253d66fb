using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State;

/// <summary>A guest that has ended at a time that nobody knows counts as long down: somebody may have started it by hand.</summary>
internal static class UnseenEnds
{
    /// <summary>
    /// The boot is dead. It may never have been taken for lost, as when all nodes were without power. Only one that leaves cleanly tells when it has ended what it was moving.
    /// </summary>
    public static ResourceRecord WithBoot(ResourceRecord resource, Boot boot, LogEntry entry) =>
        entry.Command is LeaveNode { At: { } now } && IsUntimedMove(resource, boot) ? resource.Gone(now)
        : IsUntimed(resource, boot) ? resource.LongUnseen()
        : resource;

    /// <summary>The boot is lost, and nobody knows since when.</summary>
    public static ClusterState WithLoss(ClusterState before, ClusterState lost, Boot boot) =>
        before.Resources.Values.Where(resource => IsUntimed(resource, boot)).Aggregate(lost, (state, resource) => state.With(state.Resources[resource.Id].LongUnseen()));

    /// <summary>The first report of a daemon no longer shows the guest running.</summary>
    public static ResourceRecord WithReport(ResourceRecord resource, NodeReport report) =>
        report.FindsCopies && report.Of(resource.Id)?.State != GuestState.Departed && IsUntimed(resource, report.Session.Boot) ? resource.LongUnseen() : resource;

    /// <summary>Whether it is being moved or stopped, and is down without that boot.</summary>
    public static bool IsMovedThrough(ResourceRecord resource, Boot boot) => resource.Migration switch
    {
        null => resource.Actual is ActualState.Relocating or ActualState.Stopping && resource.Owner?.Boot == boot,
        { Phase: MigrationPhase.HandingOver } migration => migration.Involves(boot),
        { Phase: MigrationPhase.Arriving } migration => migration.Target.Boot == boot,
        var migration => migration.Source.Boot == boot,
    };

    private static bool IsUntimed(ResourceRecord resource, Boot boot) =>
        (resource.Actual is ActualState.Started or ActualState.Error && resource.Owner?.Boot == boot) || IsUntimedMove(resource, boot);

    private static bool IsUntimedMove(ResourceRecord resource, Boot boot) => resource.UnseenSince is null && IsMovedThrough(resource, boot);
}
