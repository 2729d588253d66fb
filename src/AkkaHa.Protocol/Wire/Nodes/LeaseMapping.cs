using AkkaHa.Core.Leases;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

/// <summary>The wire form of leases and the self-fence bound.</summary>
internal static class LeaseMapping
{
    public static IReadOnlyList<Codec> Codecs { get; } =
    [
        Codec.Of<LeaseRequest, LeaseRequestPb>(
            "lease.ask",
            m => new LeaseRequestPb { Boot = m.Boot.ToWire(), Number = m.Number },
            LeaseRequestPb.Parser,
            w => new LeaseRequest(w.Boot.FromWire(), w.Number)),
        Codec.Of<LeaseAnswer, LeaseAnswerPb>("lease.answer", ToWire, LeaseAnswerPb.Parser, FromWire),
        Codec.Of<BoundQuestion, BoundQuestionPb>("bound.ask", ToWire, BoundQuestionPb.Parser, FromWire),
        Codec.Of<BoundAnswer, BoundAnswerPb>("bound.answer", ToWire, BoundAnswerPb.Parser, FromWire),
        FreezeMapping.Permit,
        StorageFenceMapping.Registration,
        BootFactMapping.MonitorLost,
    ];

    public static LeaseTermsPb ToWire(this LeaseTerms terms)
    {
        var wire = new LeaseTermsPb
        {
            NodeTtlTicks = terms.NodeTtl.Ticks,
            WatchdogTimeoutTicks = terms.WatchdogTimeout.Ticks,
            Armed = terms.IsArmed,
        };
        if (terms.RestartsAt is { } at)
            wire.RestartsAtTicks = at.Ticks;
        return wire;
    }

    public static LeaseTerms FromWire(this LeaseTermsPb? wire) => wire is null
        ? LeaseTerms.None
        : new LeaseTerms(TimeSpan.FromTicks(wire.NodeTtlTicks), TimeSpan.FromTicks(wire.WatchdogTimeoutTicks), wire.Armed)
        {
            RestartsAt = wire.HasRestartsAtTicks ? TimeSpan.FromTicks(wire.RestartsAtTicks) : null,
        };

    private static LeaseAnswerPb ToWire(LeaseAnswer m)
    {
        var wire = new LeaseAnswerPb
        {
            From = m.From.ToWire(),
            Boot = m.Boot.ToWire(),
            Number = m.Number,
            Refusal = (int)m.Refusal,
            Configuration = m.Configuration?.ToWire(),
            Promised = m.Promised.ToWire(),
            NodeTtlTicks = m.NodeTtl.Ticks,
            KnowsFreeze = true,
            GapEpoch = m.GapEpoch,
            DeniedAsOf = m.DeniedAsOf?.ToWire(),
        };
        wire.Earlier.AddRange(m.Earlier.Select(c => c.ToWire()));
        if (m.RestartsAt is { } at)
            wire.RestartsAtTicks = at.Ticks;
        return wire;
    }

    private static LeaseAnswer FromWire(LeaseAnswerPb w) => new(
        w.From.FromWire(),
        w.Boot.FromWire(),
        w.Number,
        ModelMapping.Enum<LeaseRefusal>(w.Refusal),
        w.Configuration?.FromWire(),
        w.Promised.FromWire())
    {
        Earlier = [.. w.Earlier.Select(c => c.FromWire())],
        NodeTtl = TimeSpan.FromTicks(w.NodeTtlTicks),
        GapEpoch = w.GapEpoch,
        DeniedAsOf = w.DeniedAsOf?.FromWire(),
        RestartsAt = w.HasRestartsAtTicks ? TimeSpan.FromTicks(w.RestartsAtTicks) : null,
    };

    private static BoundQuestionPb ToWire(BoundQuestion m) => new()
    {
        Boot = m.Boot.ToWire(),
        DenialIndex = m.DenialIndex,
        Configuration = new ConfigurationVersionPb { Generation = m.Configuration.Generation, Index = m.Configuration.Index },
        Epoch = m.Epoch.ToWire(),
        CountsStorage = m.CountsStorage,
    };

    private static BoundQuestion FromWire(BoundQuestionPb? w) => w?.Configuration is null
        ? throw ModelMapping.Missing("question")
        : new BoundQuestion(
            w.Boot.FromWire(),
            w.DenialIndex,
            new ConfigurationVersion(w.Configuration.Generation, w.Configuration.Index),
            w.Epoch.FromWire())
        {
            CountsStorage = w.CountsStorage,
        };

    private static BoundAnswerPb ToWire(BoundAnswer m)
    {
        var wire = new BoundAnswerPb { From = m.From.ToWire(), Question = ToWire(m.Question), HasEnded = m.HasEnded };
        if (m.StorageRemaining is { } storage)
            wire.StorageRemainingTicks = storage.Ticks;
        if (m.Remaining is { } remaining)
            wire.RemainingTicks = remaining.Ticks;
        if (m.LeaseLeft is { } lease)
            wire.LeaseLeftTicks = lease.Ticks;
        if (m.Reason is not null)
            wire.Reason = m.Reason;
        return wire;
    }

    private static BoundAnswer FromWire(BoundAnswerPb w) => new(
        w.From.FromWire(),
        FromWire(w.Question),
        TimeMapping.Duration(w.HasRemainingTicks, w.RemainingTicks),
        w.HasReason ? w.Reason : null)
    {
        LeaseLeft = TimeMapping.Duration(w.HasLeaseLeftTicks, w.LeaseLeftTicks),
        StorageRemaining = TimeMapping.Duration(w.HasStorageRemainingTicks, w.StorageRemainingTicks),
        HasEnded = w.HasEnded,
    };

    private static VoterIdentityPb ToWire(this VoterIdentity voter) =>
        new() { Node = voter.Node.Value, Replica = voter.Replica.ToWire(), StartCounter = voter.StartCounter };

    private static VoterIdentity FromWire(this VoterIdentityPb? wire) => wire is null
        ? throw ModelMapping.Missing("voter")
        : new VoterIdentity(ModelMapping.Node(wire.Node), ModelMapping.Uuid(wire.Replica), wire.StartCounter);
}
