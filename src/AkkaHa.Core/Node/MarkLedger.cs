using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;

namespace AkkaHa.Core.Node;

/// <summary>The result of one access to a storage's marks.</summary>
/// <param name="Found">The marks of all nodes.</param>
/// <param name="Written">The mark that this node has written, if any.</param>
/// <param name="Error">Why its write failed; otherwise empty.</param>
internal sealed record MarkReading(ImmutableList<Mark> Found, Mark? Written, string Error = "");

/// <summary>What a node knows of the marks of one cluster, by storage.</summary>
internal sealed record MarkMemory(Guid Cluster, ImmutableSortedDictionary<string, MarkLedger> Ledgers)
{
    public static MarkMemory Empty { get; } =
        new(Guid.Empty, ImmutableSortedDictionary.Create<string, MarkLedger>(StringComparer.Ordinal));

    public MarkLedger Of(string storage) => Ledgers.GetValueOrDefault(storage) ?? new MarkLedger();

    public MarkMemory With(string storage, Func<MarkLedger, MarkLedger> change) =>
        this with { Ledgers = Ledgers.SetItem(storage, change(Of(storage))) };
}

/// <summary>
/// Compares the marks that a node reads on a storage with those that it hears of over the network. A copy of a storage
/// has the same files and ids as the original, but the other nodes' marks do not advance on it.
/// </summary>
internal sealed record MarkLedger
{
    /// <summary>How often a node advances its mark. The limits below are counted in these steps.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // A reader is up to one interval behind a writer, and a client's cache or a slow call can add another.
    private const int UsualLag = 2;

    // An 'async' export acknowledges writes that Linux keeps in memory for about 35 s.
    private const int CachedWrites = 12;

    /// <summary>The highest count of each series that any node has written or read.</summary>
    public ImmutableList<Mark> Known => [.. Highest.Select(each => new Mark(each.Key, each.Value))];

    /// <summary>The series that were seen to advance elsewhere. No lost cache explains their gap.</summary>
    public ImmutableList<MarkSeries> Missed { get; private init; } = [];

    public bool IsRead => Found is not null;

    // This daemon's last mark, while the storage has it.
    private Mark? Own { get; init; }

    private ImmutableDictionary<MarkSeries, long> Highest { get; init; } = ImmutableDictionary<MarkSeries, long>.Empty;

    private ImmutableDictionary<MarkSeries, long>? Found { get; init; }

    private string Error { get; init; } = "";

    /// <summary>This node's marks after its next write, the new one last.</summary>
    /// <param name="stored">Its marks as the storage has them.</param>
    /// <param name="self">This node.</param>
    /// <param name="now">Keeps the numbers of series unique if the node has forgotten its earlier ones.</param>
    public ImmutableList<Mark> Advance(ImmutableList<Mark> stored, NodeName self, DateTimeOffset now)
    {
        if (Own is not null && stored is [.., var last] && last.Series == Own.Series && last.Count >= Own.Count)
            return stored.SetItem(stored.Count - 1, last with { Count = last.Count + 1 });
        var number = Known.Concat(stored).Where(mark => mark.Series.Node == self)
            .Select(mark => mark.Series.Number + 1).Append(now.ToUnixTimeMilliseconds()).Max();
        return [.. stored.TakeLast(MarkView.KeptSeries - 1), new Mark(new MarkSeries(self, number), 1)];
    }

    public MarkLedger After(MarkReading reading)
    {
        var found = reading.Found.DistinctBy(mark => mark.Series)
            .ToImmutableDictionary(mark => mark.Series, mark => mark.Count);
        var hasOwn = Own is not null && CountOf(Own.Series, found) >= Own.Count;
        var next = this with
        {
            Highest = Merged(reading.Found),
            Found = found,
            Own = reading.Written ?? (hasOwn ? Own : null),
            Error = reading.Error,
        };
        return next with { Missed = Missed.FindAll(series => next.LagOf(series) > UsualLag) };
    }

    /// <summary>The last reading stays: a dead client can block the marks on its server during a failover.</summary>
    public MarkLedger AfterFailure(string error) => this with { Error = error };

    /// <summary>An outage may end with another mount or server.</summary>
    public MarkLedger AfterOutage() => this with { Found = null, Error = "" };

    /// <summary>Takes in what another node knows.</summary>
    /// <param name="marks">Its <see cref="Known"/> marks.</param>
    /// <param name="advanced">The series that it has just advanced, if any.</param>
    public MarkLedger Heard(ImmutableList<Mark> marks, MarkSeries? advanced)
    {
        var next = this with { Highest = Merged(marks) };
        var isMissed = advanced is not null && next.LagOf(advanced) > UsualLag && !Missed.Contains(advanced);
        return isMissed ? next with { Missed = Missed.Add(advanced!) } : next;
    }

    public MarkView View(string storage)
    {
        var all = Highest.Keys.Union(Found?.Keys ?? []).OrderBy(series => series.Node).ThenBy(series => series.Number)
            .Select(series => new SeenSeries(series, AgeOf(series)));
        return Found is null
            ? new(storage, IsRead: false, Own: null, [], Error)
            : new(storage, IsRead: true, Own?.Series, [.. all], Error);
    }

    private static long CountOf(MarkSeries series, ImmutableDictionary<MarkSeries, long>? counts) =>
        counts?.GetValueOrDefault(series) ?? 0;

    private long LagOf(MarkSeries series) => CountOf(series, Highest) - CountOf(series, Found);

    private MarkAge AgeOf(MarkSeries series) => LagOf(series) switch
    {
        _ when CountOf(series, Found) == 0 => MarkAge.Missing,
        <= UsualLag => MarkAge.Current,
        <= CachedWrites when !Missed.Contains(series) => MarkAge.Recent,
        _ => MarkAge.Outdated,
    };

    private ImmutableDictionary<MarkSeries, long> Merged(IEnumerable<Mark> marks)
    {
        var merged = Highest;
        foreach (var (series, count) in marks)
        {
            if (count > CountOf(series, merged))
                merged = merged.SetItem(series, count);
        }

        var dropped = merged.Keys.GroupBy(series => series.Node)
            .SelectMany(ofNode => ofNode.OrderByDescending(series => series.Number).Skip(MarkView.KeptSeries));
        return merged.Count == Highest.Count ? merged : merged.RemoveRange(dropped);
    }
}
