using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class FreezeMapping
{
    public static Codec Permit { get; } =
        Codec.Of<FreezePermit, FreezePermitPb>("freeze.permit", ToWire, FreezePermitPb.Parser, FromWire);

    public static FreezeTermsPb ToWire(this FreezeTerms terms) => new()
    {
        Revision = terms.Revision,
        NeedsStorage = terms.NeedsStorage,
        TtlTicks = terms.Ttl.Ticks,
        Areas = { terms.Areas.Select(area => area.ToWire()) },
        HoldLimitTicks = terms.HoldLimit.Ticks,
        WritesFirst = terms.WritesFirst,
        OverrunTicks = terms.Overrun.Ticks,
        Spared = { terms.Spared.Select(id => id.ToString()) },
    };

    public static FreezeTerms FromWire(this FreezeTermsPb? wire) => wire is null
        ? throw ModelMapping.Missing("freeze terms")
        : new(wire.Revision, wire.NeedsStorage, new TimeSpan(wire.TtlTicks), [.. wire.Areas.Select(ModelMapping.Uuid)])
        {
            HoldLimit = new TimeSpan(wire.HoldLimitTicks),
            WritesFirst = wire.WritesFirst,
            Overrun = new TimeSpan(wire.OverrunTicks),
            Spared = [.. wire.Spared.Select(ResourceId.Parse)],
        };

    public static LogPositionPb ToWire(this LogPosition at) => new() { Epoch = at.Epoch, Index = at.Index };

    public static LogPosition FromWire(this LogPositionPb? wire) =>
        wire is null ? throw ModelMapping.Missing("log position") : new(wire.Epoch, wire.Index);

    public static LogCommandPb Command(SetFreezeTerms command) =>
        new() { SetFreezeTerms = new() { Session = command.Session.ToWire(), Terms = command.Terms.ToWire() } };

    public static SetFreezeTerms FromWire(this SetFreezeTermsPb wire) =>
        new(wire.Session.FromWire(), wire.Terms.FromWire());

    private static FreezePermitPb ToWire(FreezePermit permit) => new()
    {
        Session = permit.Session.ToWire(),
        Cluster = permit.Cluster.ToWire(),
        AsOf = permit.AsOf.ToWire(),
        Terms = permit.Terms.ToWire(),
        Slot = permit.Slot,
        Guests = { permit.Guests.Select(id => id.ToString()) },
        InMaintenance = permit.IsInMaintenance,
        Storages = { permit.Storages },
        AllowsHold = permit.AllowsHold,
        AllowsWritesFirst = permit.AllowsWritesFirst,
        AllowsOverrun = permit.AllowsOverrun,
        Unmanaged = { permit.Unmanaged.Select(id => id.ToString()) },
        Migrating = { permit.Migrating.Select(id => id.ToString()) },
    };

    private static FreezePermit FromWire(FreezePermitPb wire) => new(
        wire.Session.FromWire(), ModelMapping.Uuid(wire.Cluster), wire.AsOf.FromWire(), wire.Terms.FromWire(),
        wire.Slot, [.. wire.Guests.Select(ResourceId.Parse)])
    {
        IsInMaintenance = wire.InMaintenance,
        Storages = [.. wire.Storages],
        AllowsHold = wire.AllowsHold,
        AllowsWritesFirst = wire.AllowsWritesFirst,
        AllowsOverrun = wire.AllowsOverrun,
        Unmanaged = [.. wire.Unmanaged.Select(ResourceId.Parse)],
        Migrating = [.. wire.Migrating.Select(ResourceId.Parse)],
    };
}
