using System.Collections.Immutable;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State.Drills;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Operator;

/// <summary>The messages of rehearsals, between nodes and for operators.</summary>
internal static class RehearsalCodecs
{
    public static IReadOnlyList<Codec> All { get; } =
    [
        Codec.Of<RehearsalJob, RehearsalJobPb>("rehearsal.job", Write, RehearsalJobPb.Parser, Read),
        Codec.Of<RehearsalProgress, RehearsalProgressPb>("rehearsal.progress", Write, RehearsalProgressPb.Parser, Read),
        Codec.Of<CancelRehearsalJob, RehearsalIdPb>(
            "rehearsal.cancel", m => Write(m.Id), RehearsalIdPb.Parser, w => new(Read(w))),
        Codec.Of<RehearsalQuery, RehearsalQueryPb>("op.rehearsals?", _ => new(), RehearsalQueryPb.Parser, _ => new()),
        Codec.Of<RehearsalReply, RehearsalBookPb>(
            "op.rehearsals",
            m => RehearsalMapping.Write(new RehearsalBook { Runs = m.Runs, Schedules = m.Schedules }),
            RehearsalBookPb.Parser,
            w => ReplyOf(RehearsalMapping.Read(w))),
        Codec.Of<RecoveryQuery, GuestChoicePb>(
            "op.recovery?",
            m => new() { Guest = $"{m.Guest}" },
            GuestChoicePb.Parser,
            w => new(RehearsalMapping.GuestOrAll(w.Guest))),
        Codec.Of<RecoveryReply, RecoveryReplyPb>(
            "op.recovery",
            m => new() { Guests = { m.Guests.Select(Write) } },
            RecoveryReplyPb.Parser,
            w => new([.. w.Guests.Select(Read)])),
        Codec.Of<ScreenshotRequest, ScreenshotRequestPb>(
            "op.screenshot?",
            m => new() { Id = Write(m.Id), Node = m.Node.Value },
            ScreenshotRequestPb.Parser,
            w => new(Read(RehearsalMapping.Given(w.Id)), ModelMapping.Node(w.Node))),
        Codec.Of<ScreenshotReply, ScreenshotPb>(
            "op.screenshot", m => new() { Png = ByteString.CopyFrom(m.Png) }, ScreenshotPb.Parser, w =>
                new([.. w.Png])),
    ];

    private static RehearsalReply ReplyOf(RehearsalBook book) => new(book.Runs, book.Schedules);

    private static RehearsalJobPb Write(RehearsalJob m) => new()
    {
        Run = m.Run,
        Guest = m.Guest.ToWire(),
        Role = (int)m.Role,
        TimeoutTicks = m.BootTimeout.Ticks,
        Disks = Write(m.Disks),
    };

    private static RehearsalJob Read(RehearsalJobPb w) =>
        new(w.Run, w.Guest.FromWire(), ModelMapping.Enum<RehearsalRole>(w.Role), new(w.TimeoutTicks), Read(w.Disks));

    private static RehearsalProgressPb Write(RehearsalProgress m) => new()
    {
        Id = Write(m.Id),
        Role = (int)m.Role,
        Disks = Write(m.Disks),
        Outcome = m.Outcome is null ? null : RehearsalMapping.Write(m.Outcome),
    };

    private static RehearsalProgress Read(RehearsalProgressPb w) => new(
        Read(RehearsalMapping.Given(w.Id)),
        ModelMapping.Enum<RehearsalRole>(w.Role),
        Read(w.Disks),
        w.Outcome is null ? null : RehearsalMapping.Read(w.Outcome));

    private static RecoveryEstimatePb Write(RecoveryEstimate m) => new()
    {
        Guest = $"{m.Guest}",
        Name = m.Name,
        Result = m.Result is null ? null : RehearsalMapping.Write(m.Result),
        Outdated = m.IsOutdated,
    };

    private static RecoveryEstimate Read(RecoveryEstimatePb w) =>
        new(ResourceId.Parse(w.Guest), w.Name, w.Result is null ? null : RehearsalMapping.Read(w.Result), w.Outdated);

    private static RehearsalIdPb Write(RehearsalId m) => new() { Run = m.Run, Guest = $"{m.Guest}" };

    private static RehearsalId Read(RehearsalIdPb w) => new(w.Run, ResourceId.Parse(w.Guest));

    private static DiskExportPb? Write(DiskExport? m) =>
        m is null ? null : new() { Host = m.Host, Port = m.Port, Sizes = { m.Sizes }, Agent = m.HasAgent };

    private static DiskExport? Read(DiskExportPb? w) =>
        w is null ? null : new(w.Host, w.Port, w.Sizes.ToImmutableSortedDictionary(StringComparer.Ordinal), w.Agent);
}
