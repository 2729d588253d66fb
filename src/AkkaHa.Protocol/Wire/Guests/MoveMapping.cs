using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>The wire form of migrations and of the orders to their two nodes.</summary>
internal static class MoveMapping
{
    public static IReadOnlyList<Codec> Orders { get; } =
    [
        Order<Order.Receive>(
            "lrm.receive",
            m => m.Definition,
            null,
            w => new Order.Receive(w.Session.FromWire(), w.Definition.FromWire(), w.Token.FromWire())),
        Order<Order.Send>("lrm.send", m => m.ReceivedAs, m => m.Address, ReadSend),
        Order<Order.Complete>(
            "lrm.complete",
            null,
            null,
            w => new Order.Complete(w.Session.FromWire(), ResourceId.Parse(w.Id), w.Token.FromWire())),
        Order<Order.Continue>(
            "lrm.continue",
            m => m.Definition,
            null,
            w => new Order.Continue(w.Session.FromWire(), w.Definition.FromWire(), w.Token.FromWire())),
        Order<Order.Resume>(
            "lrm.resume",
            m => m.RunsAs,
            null,
            w => new Order.Resume(w.Session.FromWire(), ResourceId.Parse(w.Id), w.Token.FromWire())
            {
                RunsAs = w.Definition?.FromWire(),
            }),
        Order<Order.Attest>(
            "lrm.attest",
            null,
            null,
            w => new Order.Attest(w.Session.FromWire(), ResourceId.Parse(w.Id), w.Token.FromWire())),
        Codec.Of<SourceLeft, MoveOrderPb>(
            "lrm.source-left",
            m => new MoveOrderPb { Session = m.Session.ToWire(), Token = m.Token.ToWire(), Id = m.Id.ToString() },
            MoveOrderPb.Parser,
            w => new SourceLeft(w.Session.FromWire(), ResourceId.Parse(w.Id), w.Token.FromWire())),
    ];

    public static MigrationPb ToWire(this Migration migration) => new()
    {
        Source = migration.Source.ToWire(),
        Target = migration.Target.ToWire(),
        Phase = (int)migration.Phase,
        Why = migration.Why,
    };

    public static Migration FromWire(this MigrationPb wire) =>
        new(wire.Source.FromWire(), wire.Target.FromWire(), ModelMapping.Enum<MigrationPhase>(wire.Phase), wire.Why);

    private static Order.Send ReadSend(MoveOrderPb wire) =>
        new(wire.Session.FromWire(), ResourceId.Parse(wire.Id), wire.Token.FromWire(), wire.Address)
        {
            ReceivedAs = wire.Definition?.FromWire(),
            MemoryMib = wire.MemoryMib,
            Target = wire.Target?.FromWire(),
        };

    private static Codec Order<T>(
        string manifest, Func<T, ResourceDefinition?>? definition, Func<T, string>? address, Func<MoveOrderPb, T> read)
        where T : Order => Codec.Of(
            manifest,
            (T m) => new MoveOrderPb
            {
                Session = m.Session.ToWire(),
                Token = m.Token.ToWire(),
                Id = m.Id.ToString(),
                Definition = definition?.Invoke(m)?.ToWire(),
                Address = address?.Invoke(m) ?? "",
                Epoch = m.Epoch.ToWire(),
                Target = (m as Order.Send)?.Target?.ToWire(),
                MemoryMib = (m as Order.Send)?.MemoryMib ?? 0,
            },
            MoveOrderPb.Parser,
            w => read(w) with { Epoch = w.Epoch.FromWire() });
}
