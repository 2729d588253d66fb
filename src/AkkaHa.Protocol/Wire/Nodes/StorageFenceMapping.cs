using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class StorageFenceMapping
{
    public static Codec Registration { get; } = Codec.Of<RegisterStorageClients, RegisterStorageClientsPb>(
        "fence.register-clients",
        request => new() { Instances = { request.Instances.Select(ToWire) } },
        RegisterStorageClientsPb.Parser,
        wire => new([.. wire.Instances.Select(FromWire)]));

    public static LogCommandPb Command(ConfirmStorageFence fence) => new()
    {
        ConfirmStorageFence = new()
        {
            Id = fence.Id.ToString(),
            Boot = fence.Boot.ToWire(),
            Token = fence.Token.ToWire(),
            NotesCopy = fence.NotesCopy,
        },
    };

    public static ConfirmStorageFence FromWire(this ConfirmStorageFencePb wire) =>
        new(ResourceId.Parse(wire.Id), wire.Boot.FromWire(), wire.Token.FromWire()) { NotesCopy = wire.NotesCopy };

    private static GuestInstancePb ToWire(GuestInstance instance) => new()
    {
        Id = instance.Id.ToString(),
        Boot = instance.Boot.ToWire(),
        Token = instance.Token.ToWire(),
        Disks = { instance.Disks.Select(disk => new FencedDiskPb { Storage = disk.Storage, Path = disk.Path }) },
        NeedsGuard = instance.NeedsGuard,
    };

    private static GuestInstance FromWire(GuestInstancePb wire) => new(
        ResourceId.Parse(wire.Id), wire.Boot.FromWire(), wire.Token.FromWire(),
        [.. wire.Disks.Select(disk => new DiskDefinition(disk.Storage, disk.Path))])
    {
        NeedsGuard = wire.NeedsGuard,
    };
}
