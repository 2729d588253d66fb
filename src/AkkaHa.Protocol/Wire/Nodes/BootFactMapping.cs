using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Wire.Guests;

namespace AkkaHa.Protocol.Wire.Nodes;

internal static class BootFactMapping
{
    public static Codec MonitorLost { get; } = Codec.Of<CephMonitorLost, CephMonitorLostPb>(
        "fence.ceph-monitor-lost",
        notice => new() { Monitor = Write(notice.Monitor), CallsElection = notice.CallsElection },
        CephMonitorLostPb.Parser,
        wire => new(Read(wire.Monitor ?? throw ModelMapping.Missing("monitor")), wire.CallsElection));

    public static CephIdentityPb Write(CephIdentity m) =>
        new() { Storage = m.Storage, Role = (int)m.Role, Name = m.Name, UpFrom = m.UpFrom, Endpoints = m.Endpoints };

    public static CephIdentity Read(CephIdentityPb w) =>
        new(w.Storage, (CephRole)w.Role, w.Name) { UpFrom = w.UpFrom, Endpoints = w.Endpoints };

    public static SetCephIdentitiesPb Write(SetCephIdentities m) =>
        new() { Session = m.Session.ToWire(), Identities = { m.Identities.Select(Write) } };

    public static SetCephIdentities Read(SetCephIdentitiesPb w) =>
        new(w.Session.FromWire(), [.. w.Identities.Select(Read)]);

    public static EventLogMarkPb? Write(EventLogMark? m) => m switch
    {
        null => null,
        { RecordId: { } id } => new() { Device = m.Device, RecordId = id, Record = m.Record },
        _ => new() { Device = m.Device, Record = m.Record },
    };

    public static EventLogMark? Read(EventLogMarkPb? w) =>
        w is null ? null : new(w.Device, w.HasRecordId ? w.RecordId : null, w.Record);

    public static SetEventLogMarkPb Write(SetEventLogMark m) => new() { Boot = m.Boot.ToWire(), Mark = Write(m.Mark) };

    public static SetEventLogMark Read(SetEventLogMarkPb w) => new(w.Boot.FromWire(), Read(w.Mark));
}
