using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;
using Google.Protobuf;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class ShutdownMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<ShutdownQuery, ShutdownQueryPb>(
            "op.shutdown?", m => new() { DryRun = Write(m.DryRun) }, ShutdownQueryPb.Parser, w => new(Read(w.DryRun))),
        Codec.Of<ShutdownStatus, ShutdownStatusPb>(
            "op.shutdown",
            m => new()
            {
                Epoch = m.Epoch.ToWire(),
                Plan = Write(m.Plan),
                ElapsedTicks = m.Elapsed.Ticks,
                FinishedStages = m.FinishedStages,
            },
            ShutdownStatusPb.Parser,
            w => new(w.Epoch.FromWire(), Read(w.Plan), TimeSpan.FromTicks(w.ElapsedTicks), w.FinishedStages)),
    ];

    public static BeginShutdownPb? Write(BeginShutdown? m) => m is null ? null : new()
    {
        WithinTicks = m.Within.Ticks,
        PowersOff = m.PowersOff,
        AtTicks = m.At.UtcTicks,
        Stages = { m.Stages.Select(WriteStage) },
        Boots = { m.Boots.Select(boot => boot.ToWire()) },
    };

    public static BeginShutdown? Read(BeginShutdownPb? w) =>
        w is null ? null : new(TimeSpan.FromTicks(w.WithinTicks), w.PowersOff)
        {
            At = TimeMapping.Time(w.AtTicks),
            Stages = [.. w.Stages.Select(ReadStage)],
            Boots = [.. w.Boots.Select(boot => boot.FromWire())],
        };

    /// <summary>The form in which a host keeps its timetable; empty for none.</summary>
    public static string ToText(LocalShutdown? m) => m is null
        ? ""
        : new LocalShutdownPb { Plan = Write(m.Plan), BeganAtTicks = m.BeganAt.Ticks, FinishedStages = m.FinishedStages }
            .ToByteString().ToBase64();

    /// <summary>Damaged text counts as none: the CRM sends the timetable again.</summary>
    public static LocalShutdown? FromText(string text)
    {
        try
        {
            var w = LocalShutdownPb.Parser.ParseFrom(ByteString.FromBase64(text));
            return Read(w.Plan) is { } plan ? new(plan, TimeSpan.FromTicks(w.BeganAtTicks), w.FinishedStages) : null;
        }
        catch (Exception e) when (e is FormatException or InvalidProtocolBufferException or ArgumentException)
        {
            return null;
        }
    }

    private static ShutdownStagePb WriteStage(ShutdownStage m) => new()
    {
        StartsByTicks = m.StartsBy.Ticks,
        TimeoutTicks = { m.Guests.ToDictionary(guest => $"{guest.Key}", guest => guest.Value.Ticks) },
    };

    private static ShutdownStage ReadStage(ShutdownStagePb w) => new(
        TimeSpan.FromTicks(w.StartsByTicks),
        w.TimeoutTicks.ToImmutableSortedDictionary(g => ResourceId.Parse(g.Key), g => TimeSpan.FromTicks(g.Value)));
}
