using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Disks;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Storage;
using AkkaHa.Protocol.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Starts what <see cref="StorageReleases"/> permits, once per proof, and records the results.</summary>
internal sealed class StorageReleaseEffects(CrmContext crm, CrmLog log, FenceDevices fencing, StorageReleasers storages)
{
    /// <summary>It is time to see whether the guests have got their NFS locks.</summary>
    public sealed record CheckDue(NodeName Node, string Storage, ImmutableList<ResourceId> Guests);

    private readonly Dictionary<NodeName, Proof> _handled = [];
    private readonly Dictionary<Proof, ClusterState> _running = [];

    /// <summary>Whether a power-on must wait.</summary>
    public bool IsReleasing(NodeName node) => _running.Keys.Any(proof => proof.Boot.Node == node);

    public void Begin(FenceProven proven, Observations seen)
    {
        var (proof, settings) = (proven.Proof, crm.Settings);
        if (_handled.GetValueOrDefault(proof.Boot.Node) == proof
            || StorageReleases.Permitted(log.Committed, proof, settings) is not { IsEmpty: false } identities)
            return;
        (_handled[proof.Boot.Node], _running[proof]) = (proof, log.Committed);
        foreach (var (node, monitor, callsElection) in StorageReleases.MonitorNotices(log.Committed, seen, identities))
            crm.Tell(node, ActorNames.CephMonitor, new CephMonitorLost(monitor, callsElection));
        crm.Actor.ActorOf(
            Props.Create(() => new StorageReleaseActor(crm.Node, fencing, settings, storages, proven, identities)));
    }

    public void CarryOut(Observations seen)
    {
        foreach (var proof in StorageReleases.Overdue(log.Committed, seen))
            Begin(new FenceProven(proof), seen);
    }

    public void OnReleased(BatchReleased result)
    {
        var (proof, batch, error) = result;
        if (!_running.TryGetValue(proof, out var before))
            return;
        var boot = proof.Boot;
        if (batch[0] is CephIdentity)
            RecordCeph(boot.Node, [.. batch.Cast<CephIdentity>()], error);
        foreach (var client in batch.OfType<NfsClient>())
        {
            RecordNfs(boot.Node, client.Storage, error);
            var check = new CheckDue(boot.Node, client.Storage, NfsClients.Affected(before, boot, client.Storage));
            if (error == "")
                crm.Actor.System.Scheduler.ScheduleTellOnce(NfsClients.EffectTimeout, crm.Self, check, crm.Self);
        }
    }

    public void OnEnded(ReleaseEnded ended) => _running.Remove(ended.Proof);

    public void OnCheckDue(CheckDue check, Observations seen)
    {
        if (NfsClients.WasIgnored(log.Committed, seen, check.Guests))
            RecordNfs(check.Node, check.Storage, "the server accepted the request, but kept the locks");
    }

    private static string Title(CephIdentity identity) => identity.Role switch
    {
        CephRole.Osd => $"osd.{identity.Name}",
        CephRole.Monitor => $"mon.{identity.Name}",
        CephRole.Mds => $"MDS {identity.Name}",
        _ => $"client {identity.Name}",
    };

    private void RecordCeph(NodeName node, ImmutableList<CephIdentity> batch, string error)
    {
        var subject = $"storage {batch[0].Storage}: Ceph";
        var news = $"told that {node} is off ({string.Join(", ", batch.Select(Title))})";
        var (kind, text) = error == ""
            ? (EventKinds.LocksReleased, $"{subject} was {news}")
            : (EventKinds.LocksKept, $"{subject} was not {news}: {error}. Its own timeouts apply, 30 to 60 s");
        crm.Record(kind, node.Value, text, log.Epoch);
    }

    private void RecordNfs(NodeName node, string storage, string error)
    {
        var subject = $"the NFS locks of {node} on storage {storage}";
        var (kind, text) = error == ""
            ? (EventKinds.LocksReleased, $"{subject} were released")
            : (EventKinds.LocksKept, $"{subject} were not released: {error}. They end with {NfsClients.LeaseTime}");
        crm.Record(kind, node.Value, text, log.Epoch);
        if (log.IsLeading && log.Projected.NfsFailures.GetValueOrDefault(storage, "") != error)
            log.Offer([new SetNfsFailure(storage, error)]);
    }
}
