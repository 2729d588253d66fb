using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Operator;

internal static class OutageMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<OutageQuery, OutageQueryPb>("op.outages?", _ => new(), OutageQueryPb.Parser, _ => new()),
        Codec.Of<OutageReply, OutageReplyPb>(
            "op.outages",
            m => new() { Outages = { m.Outages.Select(Write) } },
            OutageReplyPb.Parser,
            w => new([.. w.Outages.Select(Read)])),
    ];

    public static OutagePb Write(Outage m)
    {
        var wire = new OutagePb
        {
            Id = m.Id,
            Cause = (int)m.Cause,
            Node = m.Node.Value,
            BeganTicks = m.BeganAt.UtcTicks,
            DetectedTicks = m.DetectedAt.UtcTicks,
            Boot = m.Boot?.ToWire(),
            Reason = m.Reason,
            ProvenBy = m.Proof?.By ?? "",
            ProvenTicks = m.Proof?.At.UtcTicks ?? 0,
            EndedTicks = m.EndedAt?.UtcTicks ?? 0,
            BackTicks = m.BackAt?.UtcTicks ?? 0,
            Guests = { m.Guests.Values.Select(Write) },
            Quiet = m.IsQuiet,
            Alerted = (int)m.Alerted,
        };
        if (m.Drill is { } drill)
            wire.Drill = drill;
        if (m.Proof is { } proof)
            wire.Proof = (int)proof.Kind;
        return wire;
    }

    public static Outage Read(OutagePb w) =>
        new(w.Id, ModelMapping.Enum<OutageCause>(w.Cause), ModelMapping.Node(w.Node), TimeMapping.Time(w.BeganTicks))
        {
            DetectedAt = TimeMapping.Time(w.DetectedTicks),
            Boot = w.Boot?.FromWire(),
            Reason = w.Reason,
            Drill = w.HasDrill ? w.Drill : null,
            Proof = w.HasProof
                ? new(ModelMapping.Enum<ProofKind>(w.Proof), w.ProvenBy, TimeMapping.Time(w.ProvenTicks))
                : null,
            EndedAt = Time(w.EndedTicks),
            BackAt = Time(w.BackTicks),
            Guests = w.Guests.Select(Read).ToImmutableSortedDictionary(guest => guest.Id, guest => guest),
            IsQuiet = w.Quiet,
            Alerted = ModelMapping.Enum<OutageStage>(w.Alerted),
        };

    private static OutageGuestPb Write(OutageGuest m) => new()
    {
        Id = $"{m.Id}",
        Name = m.Name,
        State = (int)m.State,
        To = m.To?.Value ?? "",
        RunsTicks = m.RunsAt?.UtcTicks ?? 0,
    };

    private static OutageGuest Read(OutageGuestPb w) => new(ResourceId.Parse(w.Id), w.Name)
    {
        State = ModelMapping.Enum<GuestOutcome>(w.State),
        To = ModelMapping.NodeOrNull(w.To),
        RunsAt = Time(w.RunsTicks),
    };

    private static DateTimeOffset? Time(long ticks) => TimeMapping.Time(ticks != 0, ticks);
}
