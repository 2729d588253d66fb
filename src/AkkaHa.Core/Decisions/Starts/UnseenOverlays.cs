using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Starts;

/// <summary>
/// Keeps a guest from booting the image below a snapshot that its node could not replicate. A disk that a guest writes
/// is never a backing file, so an overlay that was written since its disks were last known may hold its newest data.
/// </summary>
internal static class UnseenOverlays
{
    public static IEnumerable<StartBlocker> BeforeStart(ClusterState state, Observations seen, ResourceRecord guest)
    {
        var overlays =
            from host in state.Nodes.Values
            let overlay = seen.ReportOf(host)?.Of(guest.Id)?.Overlay
            where overlay is not null && !guest.BackupFiles.Contains(overlay.Path.Split('/')[^1])
            where !(overlay.WrittenAt <= guest.StartedAt || overlay.WrittenAt <= guest.DisksSeenAt)
            select new StartBlocker(BlockerKind.UnseenOverlay, guest.Id) { Detail = overlay.Path };
        return overlays.Take(1);
    }

    /// <summary>
    /// Records the time if the command shows that the guest's disks are up to date in the log. Older overlays then
    /// block no start, such as the remains of a backup or a clone of the stopped guest.
    /// </summary>
    public static IEnumerable<LogCommand> NotesFor(ClusterState state, LogCommand command, DateTimeOffset now)
    {
        var (id, requested) = command switch
        {
            SetResource set => (set.Definition.Id, set.Requested),
            SetRequested set => (set.Id, set.Requested),
            _ => (default(ResourceId?), default(RequestedState?)),
        };
        if (state.FeatureLevel < FeatureLevel.Release06 || id is null
            || state.Resources.GetValueOrDefault(id.Value) is not { Removed: false } guest)
            return [];
        var isDiskChangeFollowed = command is SetResource { Definition: { Driver.IsFollowed: true } read }
            && !read.Disks.SequenceEqual(guest.Definition.Disks);
        var isStartedAgain = requested == RequestedState.Started && IsKnownWhileStopped(state, guest);
        return isDiskChangeFollowed || isStartedAgain ? [new NoteDisks(guest.Id, now)] : [];
    }

    // Only a stop that its node has answered leaves a time. A guest that went down with its host has none.
    private static bool IsKnownWhileStopped(ClusterState state, ResourceRecord guest) =>
        guest is { Requested: RequestedState.Stopped, Actual: ActualState.Stopped }
        && guest.UnseenSince > DateTimeOffset.MinValue
        && (guest.Definition.Driver?.Source is not { } home
            || state.Nodes.GetValueOrDefault(home) is { IsOnline: true });
}
