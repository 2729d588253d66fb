using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Storage.Nfs;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Starts the releases that <see cref="NfsReleases"/> permits, once per proof, and records the results.</summary>
internal sealed class NfsReleaseEffects(CrmContext crm, CrmLog log, FenceDevices fencing, INfsLocks locks)
{
    /// <summary>It is time to see whether the guests have got their locks.</summary>
    public sealed record CheckDue(NodeName Node, string Storage, ImmutableList<ResourceId> Guests);

    private readonly Dictionary<NodeName, Proof> _handled = [];
    private readonly Dictionary<Proof, ClusterState> _running = [];

    /// <summary>Whether a power-on must wait.</summary>
    public bool IsReleasing(NodeName node) => _running.Keys.Any(proof => proof.Boot.Node == node);

    public void Begin(FenceProven proven)
    {
        var (proof, settings) = (proven.Proof, crm.Settings);
        if (_handled.GetValueOrDefault(proof.Boot.Node) == proof
            || NfsReleases.Permitted(log.Committed, proof, settings) is not { IsEmpty: false } clients)
            return;
        (_handled[proof.Boot.Node], _running[proof]) = (proof, log.Committed);
        crm.Actor.ActorOf(Props.Create(() => new NfsReleaseActor(crm.Node, fencing, settings, locks, proven, clients)));
    }

    public void CarryOut(Observations seen)
    {
        foreach (var proof in NfsReleases.Overdue(log.Committed, seen))
            Begin(new FenceProven(proof));
    }

    public void OnEnded(NfsReleaseEnded ended)
    {
        if (!_running.Remove(ended.Proof, out var before))
            return;
        var boot = ended.Proof.Boot;
        foreach (var (client, error) in ended.Results)
        {
            Record(boot.Node, client.Storage, error);
            var check = new CheckDue(boot.Node, client.Storage, NfsReleases.Affected(before, boot, client.Storage));
            if (error == "")
                crm.Actor.System.Scheduler.ScheduleTellOnce(NfsReleases.EffectTimeout, crm.Self, check, crm.Self);
        }
    }

    public void OnCheckDue(CheckDue check, Observations seen)
    {
        if (NfsReleases.WasIgnored(log.Committed, seen, check.Guests))
            Record(check.Node, check.Storage, "the server accepted the request, but kept the locks");
    }

    private void Record(NodeName node, string storage, string error)
    {
        var subject = $"the NFS locks of {node} on storage {storage}";
        var (kind, text) = error == ""
            ? (EventKinds.LocksReleased, $"{subject} were released")
            : (EventKinds.LocksKept, $"{subject} were not released: {error}. They end with {NfsReleases.LeaseTime}");
        crm.Record(kind, node.Value, text, log.Epoch);
        if (log.IsLeading && log.Projected.NfsFailures.GetValueOrDefault(storage, "") != error)
            log.Offer([new SetNfsFailure(storage, error)]);
    }
}
