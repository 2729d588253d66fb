using AkkaHa.Core.Log;
using AkkaHa.Core.Model;

namespace AkkaHa.Core.State.MayRun;

/// <summary>
/// A guest that exited at an unknown time counts as long down, since it may have been started manually in the meantime.
/// </summary>
internal static class UntimedExits
{
    /// <summary>
    /// The boot is dead, possibly without having been declared lost, as after a cluster-wide power cut. Only a clean
    /// leave gives the time at which it stopped the guests that it was moving.
    /// </summary>
    public static ResourceRecord WithBoot(ResourceRecord resource, Boot boot, LogEntry entry) =>
        entry.Command is LeaveNode { At: { } now } && IsUntimedMove(resource, boot) ? resource.Gone(now)
        : IsUntimed(resource, boot) ? resource.LongUnseen()
        : resource;

    /// <summary>The boot was lost at an unknown time.</summary>
    public static ClusterState WithLoss(ClusterState before, ClusterState lost, Boot boot) =>
        before.Resources.Values.Where(resource => IsUntimed(resource, boot))
            .Aggregate(lost, (state, resource) => state.With(state.Resources[resource.Id].LongUnseen()));

    /// <summary>Whether the guest is being moved or stopped, and is down if that boot is.</summary>
    public static bool MoveDependsOn(ResourceRecord resource, Boot boot) => resource.Migration switch
    {
        null => resource.Actual is ActualState.Relocating or ActualState.Stopping && resource.Owner?.Boot == boot,
        { Phase: MigrationPhase.HandingOver } migration => migration.Involves(boot),
        { Phase: MigrationPhase.Arriving } migration => migration.Target.Boot == boot,
        var migration => migration.Source.Boot == boot,
    };

    public static bool IsUntimed(ResourceRecord resource, Boot boot) =>
        (resource.Actual is ActualState.Started or ActualState.Error && resource.Owner?.Boot == boot)
        || IsUntimedMove(resource, boot);

    private static bool IsUntimedMove(ResourceRecord resource, Boot boot) =>
        resource.UnseenSince is null && MoveDependsOn(resource, boot);
}
