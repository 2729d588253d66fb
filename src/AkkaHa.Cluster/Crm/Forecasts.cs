using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Computes expensive answers in a child actor, so that open web pages cannot delay a failover.</summary>
internal sealed class Forecasts(CrmContext crm, CrmLog log)
{
    public sealed record PlanRebalance(
        IActorRef Asker, ClusterState State, Observations Observed, PlacementSettings Settings, LoadHistory Loads);

    private sealed record EstimateRecovery(IActorRef Asker, ClusterState State, ResourceId? Guest);

    private IActorRef? _worker;

    /// <summary>Passes a request to the child. It must hold only immutable data.</summary>
    public void Compute(object request)
    {
        _worker ??= crm.Actor.ActorOf(Props.Create(() => new Worker()), "forecasts");
        _worker.Tell(request);
    }

    public void OnRecoveryQuery(RecoveryQuery query, IActorRef asker)
    {
        if (log.HasAuthority)
            Compute(new EstimateRecovery(asker, log.Committed, query.Guest));
        else
            asker.Tell(CrmLog.NoCrm);
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker()
        {
            Receive<EstimateRecovery>(m =>
                m.Asker.Tell(new RecoveryReply(RecoveryTimes.Of(m.State, m.Guest, GuestFingerprints.Of))));
            Receive<PlanRebalance>(m =>
                m.Asker.Tell(new RebalanceReply(Balancer.Plan(m.State, m.Observed, m.Settings, m.Loads), false)));
        }
    }
}
