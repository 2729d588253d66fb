using Akka.Actor;
using Akka.Event;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Protocol.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Does what only this host can do when a Ceph monitor elsewhere is off.</summary>
internal sealed class CephMonitorActor : ReceiveActor
{
    public CephMonitorActor(ICephHost ceph)
    {
        var log = Context.GetLogger();
        Receive<CephMonitorLost>(m => ceph.AbandonAsync(m.Monitor, m.CallsElection).PipeTo(Self));
        Receive<Status.Failure>(m => log.Warning(
            "Ceph on this host was not told that a monitor is off: {0}", m.Cause.GetBaseException().Message));
    }
}
