using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using static AkkaHa.Core.Decisions.Placement.DataMismatch;

namespace AkkaHa.Core.Decisions.Placement;

/// <summary>Decides from the nodes' reports which of them have the data with which a guest last ran.</summary>
/// <remarks>
/// If no node has that data, and most agree on other data, an operator has replaced or restored it. That is not assumed
/// for a guest that went down by a failure: all hosts may have booted with an outdated mount.
/// </remarks>
internal sealed class DataFit(ClusterState state, Observations seen)
{
    private readonly Dictionary<string, StorageCopies> _storages = [];

    private List<NodeReport> Reports => field ??= [.. seen.OnlineReports(state)];

    /// <summary>Checks a guest that may not be in the log yet, using only one node's own view of the marks.</summary>
    public static DataMismatch? OfFound(ResourceDefinition guest, IEnumerable<MarkView> marks) =>
        guest.Driver?.Source is { } source
        && marks.FirstOrDefault(view => guest.Storages.Contains(view.Storage) && view.LacksNewestOf(source)) is { } copy
            ? new WritesMissing(copy.Storage, source)
            : null;

    public DataMismatch? Of(ResourceRecord guest, NodeReport host)
    {
        if (guest.Owner?.Node == host.Session.Node)
            return null;
        foreach (var view in host.Marks)
        {
            if (OfStorage(guest, host, view) is { } mismatch)
                return mismatch;
        }

        // A recovery can wait for proof that the disks match. An operator's start or move would be refused instead, so
        // only a known difference counts against it.
        return OfDisks(guest, host, needsProof: guest.Actual == ActualState.Recovery);
    }

    /// <summary>The refusal, and for a guest that no node can start, how to accept the data that there is.</summary>
    public string? Describe(ResourceRecord guest, NodeReport host) => Of(guest, host) switch
    {
        { IsPending: false } mismatch when guest.Owner is null && guest.LastNode is not null
            && Reports.TrueForAll(other => Of(guest, other) is not null) =>
            $"{mismatch.Text}; to accept other data, run 'akkaha set {guest.Id} --state ignored' and then start it",
        var mismatch => mismatch?.Text,
    };

    public DataMismatch? OfStorage(ResourceRecord guest, NodeReport host, MarkView view)
    {
        var (storage, node) = (view.Storage, host.Session.Node);
        var series = guest.Data.Series.GetValueOrDefault(storage);
        var isFirstStart = guest.LastNode is null && view.IsRead && guest.Definition.Storages.Contains(storage);
        if ((series is null && !isFirstStart) || !host.Storages.GetValueOrDefault(storage).IsReachable)
            return null;
        if (!view.IsRead)
            return new MarksUnread(storage, view.Error);
        var copies = CopiesOf(storage);
        var holders = copies.HoldersOf(series);
        if (series is not null && !holders.Contains(node))
        {
            var isReplaced = holders.Count == 0 && copies.AreAgreedBy(guest.LastNode)
                && (!HasFailed(guest) || !view.HasHistoryUpTo(series));
            return isReplaced ? null : new WritesMissing(storage, series.Node);
        }

        // If the storage was copied while the guest was off, both copies have its data. It must start on the one that
        // most hosts use, including its last node.
        if (copies.RivalsOf(node, series) is not [var rival, ..] rivals)
            return null;
        var side = holders.Except(rivals).ToList();
        var prevails = side.Count > rivals.Count && (guest.LastNode is not { } home || side.Contains(home));
        return prevails ? null
            : copies.UnseenBy(node).Contains(rival) ? new StorageSplit(storage, rival)
            : new MarksUnconfirmed(storage, rival);
    }

    public DataMismatch? OfDisks(ResourceRecord guest, NodeReport host, bool needsProof)
    {
        var expected = guest.Data.Disks;
        if (host.Disks.GetValueOrDefault(guest.Id) is not { } found)
            return needsProof && !expected.All.IsEmpty ? new DisksUnchecked() : null;
        if (found.All.Find(disk => Differs(guest, host, disk)) is { } other)
            return new DiskDiffers(other, expected.Find(other.Name));
        var isPending = expected.All.Exists(disk => found.Find(disk.Name)?.Kind == FingerprintKind.Pending);
        return needsProof && isPending ? new DisksUnchecked() : null;
    }

    public bool Differs(ResourceRecord guest, NodeReport host, DiskFingerprint found)
    {
        var expected = guest.Data.Disks.Find(found.Name);
        if (found.Kind is FingerprintKind.Unknown or FingerprintKind.Pending || expected?.Matches(found) == true)
            return false;
        var all = Reports.Select(report => report.Disks.GetValueOrDefault(guest.Id)?.Find(found.Name));
        var mayHaveChanged = host.Session.Node == guest.LastNode && !HasFailed(guest) && found.IdentifiesData;
        if (expected is null)
            return found.Kind == FingerprintKind.Diverted && !mayHaveChanged && all.Contains(null);
        if (!mayHaveChanged)
            return true;

        // A new ISO or seed image under the old name is routine work, and damages no other disk.
        if (found.Kind == FingerprintKind.ReadOnlyDisk)
            return false;
        var compared = all.OfType<DiskFingerprint>().ToList();
        var hosts = state.Nodes.Count - compared.Count(each => each.Kind == FingerprintKind.Unknown);
        return compared.Exists(expected.Matches) || 2 * compared.Count(found.Matches) <= hosts;
    }

    public StorageCopies CopiesOf(string storage) => _storages.TryGetValue(storage, out var copies)
        ? copies
        : _storages[storage] = new StorageCopies(storage, state, seen);

    // The guest went down without an operator's stop, so nobody can have moved its data on purpose.
    private static bool HasFailed(ResourceRecord guest) =>
        guest is { IsWanted: true, IsNewlyWanted: false, Actual: not (ActualState.Started or ActualState.Migrating) };
}
