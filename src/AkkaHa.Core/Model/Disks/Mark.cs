using System.Collections.Immutable;

namespace AkkaHa.Core.Model.Disks;

/// <summary>
/// A node's unbroken sequence of writes to one storage. It ends with the daemon, or when the node no longer finds its
/// last write. A series therefore advances on only one copy of a storage.
/// </summary>
/// <param name="Node">The writer.</param>
/// <param name="Number">Higher than that of the node's earlier series.</param>
internal sealed record MarkSeries(NodeName Node, long Number);

/// <summary>How far a series has advanced.</summary>
internal sealed record Mark(MarkSeries Series, long Count);

/// <summary>How a series on a node's storage compares with its highest known count. Reports have the numbers.</summary>
internal enum MarkAge
{
    Missing = 0,

    Outdated = 1,

    /// <summary>It lacks no more than a file server loses with its write cache.</summary>
    Recent = 2,

    Current = 3,
}

internal sealed record SeenSeries(MarkSeries Series, MarkAge Age);

/// <summary>The marks that a node finds on a storage. It has no counts, so it is constant while all is well.</summary>
/// <param name="Storage">The storage.</param>
/// <param name="IsRead">Whether the node has read them since the storage came up.</param>
/// <param name="Own">The series that it writes; null if it has none.</param>
/// <param name="All">Every series that it knows of, each node's oldest first.</param>
/// <param name="Error">Why it last failed to read or write; empty if it did not.</param>
internal sealed record MarkView(
    string Storage, bool IsRead, MarkSeries? Own, ImmutableList<SeenSeries> All, string Error = "")
{
    /// <summary>How many series of each node a storage keeps.</summary>
    public const int KeptSeries = 8;

    public MarkAge AgeOf(MarkSeries series)
    {
        if (All.Find(each => each.Series == series) is { } known)
            return known.Age;

        // A restored state log can name a series that has been dropped since.
        var later = StoredBy(series.Node).Where(each => each.Series.Number > series.Number).ToList();
        return later.Count >= KeptSeries ? later[0].Age : MarkAge.Missing;
    }

    /// <summary>Whether the storage has marks from that series' time or before, as an old copy does.</summary>
    public bool HasHistoryUpTo(MarkSeries series) =>
        StoredBy(series.Node).Any(each => each.Series.Number <= series.Number);

    public bool SeesWritesOf(MarkView other) => other.Own is null || AgeOf(other.Own) == MarkAge.Current;

    public bool LacksNewestOf(NodeName node) =>
        All.FindLast(each => each.Series.Node == node) is { Age: MarkAge.Missing or MarkAge.Outdated };

    public bool Equals(MarkView? other) =>
        other is not null && (Storage, IsRead, Own, Error) == (other.Storage, other.IsRead, other.Own, other.Error)
        && All.SequenceEqual(other.All);

    public override int GetHashCode() => HashCode.Combine(Storage, Own);

    private IEnumerable<SeenSeries> StoredBy(NodeName node) =>
        All.Where(each => each.Series.Node == node && each.Age != MarkAge.Missing);
}
