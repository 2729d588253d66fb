using System.Collections.Immutable;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Protocol.Wire.Guests;

internal static class DataMapping
{
    public static Codec Marks { get; } = Codec.Of<KnownMarks, KnownMarksPb>(
        "storage.marks",
        m => new KnownMarksPb
        {
            Cluster = m.Cluster.ToWire(),
            Storage = m.Storage,
            Marks = { m.Marks.Select(mark => new MarkPb { Series = Write(mark.Series), Count = mark.Count }) },
            Advanced = Write(m.Advanced),
        },
        KnownMarksPb.Parser,
        w => new KnownMarks(
            ModelMapping.Uuid(w.Cluster),
            w.Storage,
            [.. w.Marks.Select(mark => new Mark(Read(mark.Series), mark.Count))],
            w.Advanced is null ? null : Read(w.Advanced)));

    public static MarkViewPb Write(MarkView view) => new()
    {
        Storage = view.Storage,
        Read = view.IsRead,
        Own = Write(view.Own),
        All = { view.All.Select(each => new SeenSeriesPb { Series = Write(each.Series), Age = (int)each.Age }) },
        Error = view.Error,
    };

    public static MarkView Read(MarkViewPb wire) => new(
        wire.Storage,
        wire.Read,
        wire.Own is null ? null : Read(wire.Own),
        [.. wire.All.Select(each => new SeenSeries(Read(each.Series), (MarkAge)each.Age))],
        wire.Error);

    public static GuestDisksPb Write(GuestDisks disks) =>
        new() { All = { disks.All.Select(Write) }, BoundBecause = disks.BoundBecause ?? "" };

    public static GuestDisks Read(GuestDisksPb? wire) => wire is null ? GuestDisks.None : new(
        [.. wire.All.Select(d => new DiskFingerprint(d.Name, (FingerprintKind)d.Kind, d.Value, d.Storage))])
    {
        BoundBecause = wire.BoundBecause == "" ? null : wire.BoundBecause,
    };

    public static GuestDataPb? Write(GuestData data) => data == GuestData.Unknown ? null : new()
    {
        Series = { data.Series.ToDictionary(each => each.Key, each => Write(each.Value)) },
        Disks = Write(data.Disks),
        NeededMemoryMib = data.NeededMemoryMib ?? 0,
        RanAtTicks = data.RanAt?.UtcTicks ?? 0,
    };

    public static GuestData Read(GuestDataPb? wire) => wire is null ? GuestData.Unknown : new(
        wire.Series.ToImmutableSortedDictionary(each => each.Key, each => Read(each.Value), StringComparer.Ordinal),
        Read(wire.Disks))
    {
        NeededMemoryMib = wire.NeededMemoryMib > 0 ? wire.NeededMemoryMib : null,
        RanAt = TimeMapping.Time(wire.RanAtTicks != 0, wire.RanAtTicks),
    };

    private static DiskFingerprintPb Write(DiskFingerprint disk) =>
        new() { Name = disk.Name, Kind = (int)disk.Kind, Value = disk.Value, Storage = disk.Storage };

    private static MarkSeriesPb? Write(MarkSeries? series) =>
        series is null ? null : new() { Node = series.Node.Value, Number = series.Number };

    private static MarkSeries Read(MarkSeriesPb? wire) =>
        wire is null ? throw ModelMapping.Missing("series") : new(ModelMapping.Node(wire.Node), wire.Number);
}
