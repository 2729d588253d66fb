using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>The wire form of the larger log commands about resources.</summary>
internal static class ResourceCommandMapping
{
    public static AddResourcePb ToWire(AddResource command) =>
        new()
        {
            Definition = command.Definition.ToWire(),
            Requested = (int)command.Requested,
            Node = command.Node?.Value ?? "",
            AsksTwice = command.AsksTwice,
        };

    public static AddResource FromWire(AddResourcePb wire) =>
        new(wire.Definition.FromWire(), ModelMapping.Enum<RequestedState>(wire.Requested))
        {
            Node = ModelMapping.NodeOrNull(wire.Node),
            AsksTwice = wire.AsksTwice,
        };

    public static SetRequestedPb ToWire(SetRequested command)
    {
        var wire = new SetRequestedPb { Id = command.Id.ToString(), Requested = (int)command.Requested };
        if (command.Until is { } until)
            wire.UntilTicks = until.UtcTicks;
        if (command.StopWithin is { } within)
            wire.StopWithinTicks = within.Ticks;
        if (command.Digest is { } digest)
            wire.Digest = digest;
        return wire;
    }

    public static SetRequested FromWire(SetRequestedPb wire) =>
        new(ResourceId.Parse(wire.Id), ModelMapping.Enum<RequestedState>(wire.Requested))
        {
            Until = TimeMapping.Time(wire.HasUntilTicks, wire.UntilTicks),
            StopWithin = TimeMapping.Duration(wire.HasStopWithinTicks, wire.StopWithinTicks),
            Digest = wire.HasDigest ? wire.Digest : null,
        };

    public static SetResourcePb ToWire(SetResource command)
    {
        var wire = new SetResourcePb { Definition = command.Definition.ToWire() };
        if (command.Requested is { } requested)
            wire.Requested = (int)requested;
        if (command.Until is { } until)
            wire.UntilTicks = until.UtcTicks;
        if (command.StopWithin is { } within)
            wire.StopWithinTicks = within.Ticks;
        if (command.Digest is { } digest)
            wire.Digest = digest;
        return wire;
    }

    public static SetResource FromWire(SetResourcePb wire) => new(wire.Definition.FromWire())
    {
        Requested = wire.HasRequested ? ModelMapping.Enum<RequestedState>(wire.Requested) : null,
        Until = TimeMapping.Time(wire.HasUntilTicks, wire.UntilTicks),
        StopWithin = TimeMapping.Duration(wire.HasStopWithinTicks, wire.StopWithinTicks),
        Digest = wire.HasDigest ? wire.Digest : null,
    };

    public static ConfirmStartPb ToWire(ConfirmStart command)
    {
        var wire = new ConfirmStartPb
        {
            Id = command.Id.ToString(),
            Session = command.Session.ToWire(),
            Token = command.Token.ToWire(),
        };
        wire.AwaitsHealth = command.AwaitsHealth;
        if (command.At is { } at)
            wire.AtTicks = at.UtcTicks;
        return wire;
    }

    // An earlier version would stall on an unknown command. It reads this as the confirmation of a start that was never
    // ordered, which changes nothing.
    public static ConfirmStartPb ToWire(ConfirmHealthy command)
    {
        var wire = ToWire(new ConfirmStart(command.Id, command.Session, Token.None) { At = command.At });
        wire.Healthy = true;
        return wire;
    }

    public static LogCommand FromWire(ConfirmStartPb wire)
    {
        var (id, session) = (ResourceId.Parse(wire.Id), wire.Session.FromWire());
        var at = TimeMapping.Time(wire.HasAtTicks, wire.AtTicks);
        return wire.Healthy && at is { } time
            ? new ConfirmHealthy(id, session, time)
            : new ConfirmStart(id, session, wire.Token.FromWire()) { At = at, AwaitsHealth = wire.AwaitsHealth };
    }

    public static ReleaseGuestPb ToWire(ReleaseGuest command)
    {
        var wire = new ReleaseGuestPb
        {
            Id = command.Id.ToString(),
            Session = command.Session.ToWire(),
            UpTo = command.UpTo.ToWire(),
            Cause = (int)command.Cause,
            Failure = (int)command.Failure,
            MayLiveOn = command.MayLiveOn,
            Early = command.IsEarly,
            Untimed = command.IsUntimed,
            AwaitsWrites = command.AwaitsWrites,
            Doubted = command.WasDoubted,
            MovedByHand = command.IsMovedByHand,
        };
        wire.LostLately.AddRange(command.LostLately.Select(b => b.ToWire()));
        if (command.Reason is not null)
            wire.Reason = command.Reason;
        if (command.At is { } at)
            wire.AtTicks = at.UtcTicks;
        return wire;
    }

    public static ReleaseGuest FromWire(ReleaseGuestPb wire) =>
        new(ResourceId.Parse(wire.Id), wire.Session.FromWire(), wire.UpTo.FromWire(),
            ModelMapping.Enum<ReleaseCause>(wire.Cause), wire.HasReason ? wire.Reason : null)
        {
            Failure = ModelMapping.Enum<FailureCause>(wire.Failure),
            At = TimeMapping.Time(wire.HasAtTicks, wire.AtTicks),
            MayLiveOn = wire.MayLiveOn,
            IsEarly = wire.Early,
            IsUntimed = wire.Untimed,
            AwaitsWrites = wire.AwaitsWrites,
            WasDoubted = wire.Doubted,
            IsMovedByHand = wire.MovedByHand,
            LostLately = [.. wire.LostLately.Select(b => b.FromWire())],
        };

    public static ReleaseUnheardPb ToWire(ReleaseUnheard command)
    {
        var wire = new ReleaseUnheardPb { Id = command.Id.ToString(), AsOf = command.AsOf, MayLiveOn = command.MayLiveOn };
        wire.Sessions.AddRange(command.Sessions.Select(s => s.ToWire()));
        return wire;
    }

    public static ReleaseUnheard FromWire(ReleaseUnheardPb wire) =>
        new(ResourceId.Parse(wire.Id), [.. wire.Sessions.Select(s => s.FromWire())], wire.AsOf) { MayLiveOn = wire.MayLiveOn };
}
