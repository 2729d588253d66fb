using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Resources;

namespace AkkaHa.Core.Decisions.Storages;

/// <summary>
/// Keeps each guest's <see cref="GuestData"/> up to date with its node, unless that node has lost the guest's data.
/// </summary>
internal static class DataNotes
{
    public static IEnumerable<NoteData> Decide(ClusterState state, Observations seen)
    {
        var hosts = seen.OnlineReports(state).Where(report => !report.Marks.IsEmpty || !report.Disks.IsEmpty)
            .ToDictionary(report => report.Session.Node);
        if (hosts.Count == 0)
            yield break;
        var fit = new DataFit(state, seen);
        foreach (var (id, guest) in state.Resources)
        {
            if (guest is { Requested: RequestedState.Ignored, Owner: null } or { Removed: true })
                continue;
            if (guest.LastNode is { } node && hosts.TryGetValue(node, out var home)
                && DataOn(home, guest, fit) is var data && data != guest.Data)
                yield return new NoteData(id, data);
        }
    }

    private static GuestData DataOn(NodeReport home, ResourceRecord guest, DataFit fit)
    {
        var (series, disks) = guest.Data;
        if (home.Disks.GetValueOrDefault(guest.Id) is { } found && found != disks)
            disks = found with { All = [.. found.All.Select(Accepted).OfType<DiskFingerprint>()] };
        foreach (var view in home.Marks)
        {
            var (storage, known) = (view.Storage, series.GetValueOrDefault(view.Storage));
            if (!guest.Running.AllDisks.Any(disk => disk.Storage == storage)
                && !disks.All.Exists(disk => disk.Storage == storage))
                series = series.Remove(storage);
            else if (view.Own is { } own && own != known && (HasArrived(known) || HasData(view)))
                series = series.SetItem(storage, own);
        }

        var isSame = series == guest.Data.Series && disks == guest.Data.Disks;
        return isSame ? guest.Data : guest.Data with { Series = series, Disks = disks };

        DiskFingerprint? Accepted(DiskFingerprint disk) =>
            disk.IdentifiesData && !fit.Differs(guest, home, disk) ? disk : guest.Data.Disks.Find(disk.Name);

        // Whatever it was started on, as while HA was disarmed, now has its newest writes.
        bool HasArrived(MarkSeries? known) => guest.Actual == ActualState.Started && known?.Node != home.Session.Node;

        // A guest that waits for its recovery writes nothing, and its node may have come back with an old copy.
        bool HasData(MarkView view) => guest.Actual is not (ActualState.Fence or ActualState.Recovery)
            && home.Storages.GetValueOrDefault(view.Storage).IsReachable && fit.OfStorage(guest, home, view) is null;
    }
}
