using Akka.Actor;
using Akka.Event;
using AkkaHa.Devices.Storage.Ceph;
using AkkaHa.Protocol.Fencing;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// Passes the CRM's request to this host's Ceph monitor, which no other host can reach without quorum.
/// </summary>
internal sealed class CephMonitorActor : ReceiveActor
{
    public CephMonitorActor(ICephHost ceph)
    {
        var log = Context.GetLogger();
        Receive<CallCephElection>(m => ceph.CallElectionAsync(m.DeadMonitor).PipeTo(Self));
        Receive<Status.Failure>(m => log.Warning(
            "this host's Ceph monitor did not call an election: {0}", m.Cause.GetBaseException().Message));
    }
}
