using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class NfsMapping
{
    public static NfsClientPb Write(NfsClient m) =>
        new() { Storage = m.Storage, Server = m.Server, MinorVersion = m.MinorVersion, Owner = m.Owner };

    public static NfsClient Read(NfsClientPb w) => new(w.Storage, w.Server, w.MinorVersion, w.Owner);

    public static SetNfsClientsPb Write(SetNfsClients m) =>
        new() { Session = m.Session.ToWire(), Clients = { m.Clients.Select(Write) } };

    public static SetNfsClients Read(SetNfsClientsPb w) => new(w.Session.FromWire(), [.. w.Clients.Select(Read)]);

    public static SetNfsFailurePb Write(SetNfsFailure m) => new() { Storage = m.Storage, Reason = m.Reason };

    public static SetNfsFailure Read(SetNfsFailurePb w) => new(w.Storage, w.Reason);
}
