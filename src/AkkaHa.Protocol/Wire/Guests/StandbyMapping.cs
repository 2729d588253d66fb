using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;

namespace AkkaHa.Protocol.Wire.Guests;

/// <summary>Maps a node's checks as a failover target, its unmanaged guests, and a guest's claims.</summary>
internal static class StandbyMapping
{
    public static StandbyPb Write(StandbyStatus status)
    {
        var wire = new StandbyPb
        {
            Proofs = { status.Proofs.Select(Write) },
            Doubts = { status.Doubts.ToDictionary(guest => $"{guest.Key}", guest => guest.Value) },
            Supplies = { status.Supplies.ToDictionary() },
            CannotVote = status.CannotVote,
            Lacks = { status.Lacks.ToDictionary(guest => $"{guest.Key}", guest => guest.Value) },
            Unjudged = { status.Unjudged.ToDictionary(guest => $"{guest.Key}", guest => guest.Value) },
            Memory = status.Memory is { } memory ? Write(memory) : null,
        };
        if (status.CheckAge is { } age)
            wire.CheckAgeTicks = age.Ticks;
        return wire;
    }

    public static StandbyStatus Read(StandbyPb? wire) => wire is null ? StandbyStatus.None : new()
    {
        Proofs = [.. wire.Proofs.Select(Read)],
        Doubts = wire.Doubts.ToImmutableSortedDictionary(guest => ResourceId.Parse(guest.Key), guest => guest.Value),
        Supplies = wire.Supplies.ToImmutableSortedDictionary(StringComparer.Ordinal),
        CheckAge = wire.HasCheckAgeTicks ? TimeSpan.FromTicks(wire.CheckAgeTicks) : null,
        CannotVote = wire.CannotVote,
        Lacks = wire.Lacks.ToImmutableSortedDictionary(guest => ResourceId.Parse(guest.Key), guest => guest.Value),
        Unjudged = wire.Unjudged.ToImmutableSortedDictionary(each => ResourceId.Parse(each.Key), each => each.Value),
        Memory = wire.Memory is { } memory ? Read(memory) : null,
    };

    public static ForeignLoadPb Write(ForeignLoad load) => new()
    {
        Guests = load.Guests,
        MemoryMib = load.MemoryMib,
        Cpus = load.Cpus,
        Sized = { load.Sized.Select(Write) },
    };

    public static ForeignLoad Read(ForeignLoadPb? wire) => wire is null
        ? ForeignLoad.None
        : new(wire.Guests, wire.MemoryMib, wire.Cpus) { Sized = [.. wire.Sized.Select(Read)] };

    public static IEnumerable<ClaimPb> Write(ClaimSet claims) =>
        claims.All.Select(claim => new ClaimPb { Name = claim.Name, Amount = claim.Amount, Address = claim.Address });

    public static ClaimSet Read(IEnumerable<ClaimPb> wire) =>
        new([.. wire.Select(claim => new Claim(claim.Name, claim.Amount, claim.Address))]);

    private static StartProofPb Write(StartProof proof)
    {
        var wire = new StartProofPb { Driver = proof.Driver, Failure = proof.Failure ?? "" };
        if (proof.Age is { } age)
            wire.AgeTicks = age.Ticks;
        return wire;
    }

    private static StartProof Read(StartProofPb wire) => new(
        wire.Driver,
        wire.HasAgeTicks ? TimeSpan.FromTicks(wire.AgeTicks) : null,
        wire.Failure is "" ? null : wire.Failure);

    private static ForeignGuestPb Write(ForeignGuest guest) => new()
    {
        Uuid = guest.Uuid.ToWire(),
        MemoryMib = guest.MemoryMib,
        Cpus = guest.Cpus,
        Claims = { Write(guest.Claims) },
    };

    private static ForeignGuest Read(ForeignGuestPb wire) =>
        new(ModelMapping.Uuid(wire.Uuid), wire.MemoryMib, wire.Cpus) { Claims = Read(wire.Claims) };

    private static MemoryUsePb Write(MemoryUse use) => new()
    {
        AvailableMib = use.AvailableMib,
        GuestsMib = { use.GuestsMib.ToDictionary(guest => $"{guest.Key}", guest => guest.Value) },
        AllowsOvercommit = use.AllowsOvercommit,
    };

    private static MemoryUse Read(MemoryUsePb wire) => new(
        wire.AvailableMib,
        wire.GuestsMib.ToImmutableSortedDictionary(guest => ResourceId.Parse(guest.Key), guest => guest.Value))
    {
        AllowsOvercommit = wire.AllowsOvercommit,
    };
}
