using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>The wire form of the messages that find and adopt unmanaged guests.</summary>
internal static class FoundGuestMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<FoundGuestsRequest, FoundGuestsRequestPb>(
            "op.guests?",
            _ => new FoundGuestsRequestPb(),
            FoundGuestsRequestPb.Parser,
            _ => FoundGuestsRequest.Instance),
        Codec.Of<FoundGuestsReport, FoundGuestsReportPb>(
            "op.guests",
            m => new FoundGuestsReportPb
            {
                Nodes = { m.Nodes.Select(ToWire) },
                Silent = { m.Silent.Select(n => n.Value) },
            },
            FoundGuestsReportPb.Parser,
            w => new FoundGuestsReport([.. w.Nodes.Select(FromWire)], [.. w.Silent.Select(ModelMapping.Node)])),
        Codec.Of<OwnGuestsRequest, OwnGuestsRequestPb>(
            "lrm.guests?", _ => new OwnGuestsRequestPb(), OwnGuestsRequestPb.Parser, _ => OwnGuestsRequest.Instance),
        Codec.Of<OwnGuests, OwnGuestsPb>("lrm.guests", ToWire, OwnGuestsPb.Parser, FromWire),
        Codec.Of<HandOverRequest, HandOverRequestPb>(
            "lrm.hand-over?", m => new HandOverRequestPb { Guest = m.Guest.ToWire(), Step = (int)m.Step }, HandOverRequestPb.Parser,
            w => new HandOverRequest(ModelMapping.Uuid(w.Guest), ModelMapping.Enum<HandOverStep>(w.Step))),
        Codec.Of<HandOverReply, HandOverReplyPb>("lrm.hand-over", ToWire, HandOverReplyPb.Parser, w => new HandOverReply(
            ModelMapping.Uuid(w.Guest),
            ModelMapping.Enum<HandOverStep>(w.Step),
            new HandOverOutcome(w.HasProblem ? w.Problem : null, w.WasAutomatic)
            {
                Guest = w.Definition?.FromWire(),
            })),
        Codec.Of<ReleaseRequest, ReleaseRequestPb>(
            "lrm.release?", m => new ReleaseRequestPb { Id = m.Id.ToString() }, ReleaseRequestPb.Parser,
            w => new ReleaseRequest(ResourceId.Parse(w.Id))),
        Codec.Of<ReleaseReply, ReleaseReplyPb>(
            "lrm.release", _ => new ReleaseReplyPb(), ReleaseReplyPb.Parser, _ => new ReleaseReply()),
        Codec.Of<ReadinessRequest, ReadinessRequestPb>(
            "op.readiness?", m => new ReadinessRequestPb { Guests = { m.Guests.Select(g => g.ToWire()) } },
            ReadinessRequestPb.Parser, w => new ReadinessRequest([.. w.Guests.Select(g => g.FromWire())])),
        Codec.Of<NodeReadiness, NodeReadinessPb>("lrm.readiness", ToWire, NodeReadinessPb.Parser, FromWire),
        Codec.Of<ReadinessReport, ReadinessReportPb>(
            "op.readiness",
            m => new() { Nodes = { m.Nodes.Select(ToWire) }, Silent = { m.Silent.Select(n => n.Value) } },
            ReadinessReportPb.Parser,
            w => new ReadinessReport([.. w.Nodes.Select(FromWire)], [.. w.Silent.Select(ModelMapping.Node)])),
    ];

    private static NodeReadinessPb ToWire(NodeReadiness answer) => new()
    {
        Node = answer.Node.Value,
        CannotRun = { answer.CannotRun.ToDictionary(guest => guest.Key.ToString(), guest => guest.Value) },
    };

    private static NodeReadiness FromWire(NodeReadinessPb wire) => new(
        ModelMapping.Node(wire.Node),
        wire.CannotRun.ToImmutableSortedDictionary(guest => ResourceId.Parse(guest.Key), guest => guest.Value));

    private static OwnGuestsPb ToWire(OwnGuests guests) =>
        new() { Node = guests.Node.Value, Guests = { guests.Guests.Select(ToWire) }, KnowsDrivers = true };

    private static OwnGuests FromWire(OwnGuestsPb wire) =>
        new(ModelMapping.Node(wire.Node), [.. wire.Guests.Select(FromWire)]);

    private static FoundGuestPb ToWire(FoundGuest guest)
    {
        var wire = new FoundGuestPb
        {
            Name = guest.Name,
            Definition = guest.Definition.ToWire(),
            HasId = guest.HasId,
            Partial = guest.IsPartial,
            Exemption = guest.Exemption ?? "",
            Installer = guest.IsInstaller,
            Losses = { guest.Losses },
        };
        wire.Off = guest.IsOff;
        wire.Changes.AddRange(guest.Changes);
        if (guest.Obstacle is { } obstacle)
            wire.Obstacle = obstacle;
        return wire;
    }

    private static FoundGuest FromWire(FoundGuestPb wire) => new(wire.Name, wire.Definition.FromWire())
    {
        HasId = wire.HasId,
        IsPartial = wire.Partial,
        IsOff = wire.Off,
        Exemption = wire.Exemption.Length > 0 ? wire.Exemption : null,
        IsInstaller = wire.Installer,
        Changes = [.. wire.Changes],
        Losses = [.. wire.Losses],
        Obstacle = wire.HasObstacle ? wire.Obstacle : null,
    };

    private static HandOverReplyPb ToWire(HandOverReply reply)
    {
        var wire = new HandOverReplyPb
        {
            Guest = reply.Guest.ToWire(),
            Step = (int)reply.Step,
            WasAutomatic = reply.Outcome.WasAutomatic,
        };
        wire.Definition = reply.Outcome.Guest?.ToWire();
        if (reply.Outcome.Problem is { } problem)
            wire.Problem = problem;
        return wire;
    }
}
