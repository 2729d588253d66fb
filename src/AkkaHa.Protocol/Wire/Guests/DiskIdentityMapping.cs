using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;

namespace AkkaHa.Protocol.Wire.Guests;

internal static class DiskIdentityMapping
{
    // Sends the real format: any version that knows this request knows all formats, and needs them to read the images.
    public static DiskLookRequestPb ToWire(this DiskIdentityRequest request) =>
        new() { Disks = { request.Disks.Select(disk => new DiskPb(disk.ToWire()) { Format = (int)disk.Format }) } };

    public static DiskIdentityRequest FromWire(this DiskLookRequestPb wire) => new([.. wire.Disks.Select(disk => disk.FromWire())]);

    public static DiskSightsPb ToWire(this DiskSights identities) => new()
    {
        Disks =
        {
            identities.Real.Select(disk => new DiskSightPb { Path = disk.Key, Real = { disk.Value.Select(ToWire) } }),
        },
        Bindings = { identities.Bindings },
    };

    public static DiskSights FromWire(this DiskSightsPb wire) =>
        new(wire.Disks.DistinctBy(disk => disk.Path)
            .ToImmutableDictionary(disk => disk.Path, disk => disk.Real.Select(FromWire).ToImmutableArray()))
        {
            Bindings = wire.Bindings.ToImmutableDictionary(),
        };

    private static DiskIdentityPb ToWire(DiskIdentity identity)
    {
        var wire = new DiskIdentityPb
        {
            Key = identity.Key,
            Servers = { identity.Servers },
            Below = identity.IsBelow,
            Unknown = !identity.IsKnown,
        };
        if (identity.Path is { } path)
            wire.Path = path;
        return wire;
    }

    private static DiskIdentity FromWire(DiskIdentityPb wire) =>
        new(wire.Key, [.. wire.Servers]) { IsBelow = wire.Below, IsKnown = !wire.Unknown, Path = wire.HasPath ? wire.Path : null };
}
