using System.Collections.Immutable;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Formation;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

/// <summary>The wire form of orders, disk holder questions and cluster formation.</summary>
internal static class NodeMapping
{
    public static DiskHolderQuestionPb ToWire(this DiskHolderQuestion question) =>
        new() { Guest = question.Guest.ToString(), Boot = question.Boot.ToWire(), Disk = question.Disk };

    public static DiskHolderQuestion FromWire(this DiskHolderQuestionPb? wire) =>
        wire is null
            ? throw ModelMapping.Missing("question")
            : new DiskHolderQuestion(ResourceId.Parse(wire.Guest), wire.Boot.FromWire(), wire.Disk);

    public static OrderPb ToWire(this Order order)
    {
        var wire = new OrderPb
        {
            Session = order.Session.ToWire(),
            Token = order.Token.ToWire(),
            Id = order.Id.ToString(),
            Epoch = order.Epoch.ToWire(),
        };
        if (order is Order.Start start)
            (wire.Start, wire.IsConfirmation, wire.ClaimsDisks) =
                (start.Definition.ToWire(), start.IsConfirmation, start.ClaimsDisks);
        wire.MayRestoreMemory = order is Order.Start { MayRestoreMemory: true };
        wire.StopIsRepeated = order is Order.Stop { IsRepeated: true };
        wire.IsPowerOff = order is Order.Stop { IsPowerOff: true };
        if (order is Order.Stop { Within: { } within })
            wire.StopWithinTicks = within.Ticks;
        if (order is Order.Stop { KillTimeout: { } killTimeout })
            wire.KillTimeoutTicks = killTimeout.Ticks;
        wire.MemoryMib = (order as Order.Stop)?.MemoryMib ?? 0;
        wire.LostStorage = (order as Order.Stop)?.LostStorage ?? "";
        return wire;
    }

    public static Order FromWire(this OrderPb wire) => OrderOf(wire) with { Epoch = wire.Epoch.FromWire() };

    private static Order OrderOf(OrderPb wire) => wire.Start is { } start
        ? new Order.Start(wire.Session.FromWire(), start.FromWire(), wire.Token.FromWire())
        {
            IsConfirmation = wire.IsConfirmation,
            ClaimsDisks = wire.ClaimsDisks,
            MayRestoreMemory = wire.MayRestoreMemory,
        }
        : new Order.Stop(wire.Session.FromWire(), ResourceId.Parse(wire.Id), wire.Token.FromWire())
        {
            Within = TimeMapping.Duration(wire.HasStopWithinTicks, wire.StopWithinTicks),
            IsRepeated = wire.StopIsRepeated,
            IsPowerOff = wire.IsPowerOff,
            MemoryMib = wire.MemoryMib,
            KillTimeout = TimeMapping.Duration(wire.HasKillTimeoutTicks, wire.KillTimeoutTicks),
            LostStorage = wire.LostStorage is "" ? null : wire.LostStorage,
        };

    public static FormationQuestionPb ToWire(this FormationQuestion m) =>
        new()
        {
            Node = m.Node.Value,
            Incarnation = m.Incarnation,
            Electorate = m.Electorate?.ToWire(),
            Committed = m.Committed?.ToWire(),
        };

    public static FormationQuestion FromWire(this FormationQuestionPb m) =>
        new(ModelMapping.Node(m.Node), m.Incarnation) { Electorate = m.Electorate?.FromWire(), Committed = m.Committed?.FromWire() };

    public static FormationAnswerPb ToWire(this FormationAnswer m)
    {
        var wire = new FormationAnswerPb
        {
            Node = m.Node.Value,
            Incarnation = m.Incarnation,
            Standing = (int)m.Standing,
            Generation = m.Generation,
            Electorate = m.Electorate?.ToWire(),
            Committed = m.Committed?.ToWire(),
            HasNoVote = m.HasNoVote,
            IsDamaged = m.IsDamaged,
            YourReplica = m.YourReplica.ToWire(),
        };
        foreach (var (key, value) in m.Agreement.Values)
            wire.Settings.Add(key, value);
        return wire;
    }

    public static FormationAnswer FromWire(this FormationAnswerPb m) =>
        new(ModelMapping.Node(m.Node), m.Incarnation, ModelMapping.Enum<FormationStanding>(m.Standing), m.Generation)
        {
            Electorate = m.Electorate?.FromWire(),
            Committed = m.Committed?.FromWire(),
            HasNoVote = m.HasNoVote,
            IsDamaged = m.IsDamaged,
            YourReplica = m.YourReplica.IsEmpty ? Guid.Empty : ModelMapping.Uuid(m.YourReplica),
            Agreement = new Agreement(m.Settings.ToImmutableSortedDictionary(StringComparer.Ordinal)),
        };

    public static PromiseRequestPb ToWire(this PromiseRequest m) => new()
    {
        Node = m.Node.Value,
        Incarnation = m.Incarnation,
        Round = m.Round,
        Generation = m.Version.Generation,
        Index = m.Version.Index,
    };

    public static PromiseRequest FromWire(this PromiseRequestPb m) =>
        new(ModelMapping.Node(m.Node), m.Incarnation, m.Round, new ConfigurationVersion(m.Generation, m.Index));

    public static PromiseAnswerPb ToWire(this PromiseAnswer m) =>
        new() { Node = m.Node.Value, Round = m.Round, Granted = m.Granted };

    public static PromiseAnswer FromWire(this PromiseAnswerPb m) => new(ModelMapping.Node(m.Node), m.Round, m.Granted);
}
