using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Computes expensive answers in a child actor, so that open web pages cannot delay a failover.</summary>
internal sealed class Forecasts(
    CrmContext crm, CrmLog log, CrmObserver observer, VoterChanges voters, FenceDevices fencing)
{
    public sealed record PlanRebalance(
        IActorRef Asker, ClusterState State, Observations Observed, PlacementSettings Settings, LoadHistory Loads);

    private sealed record ForecastProtection(IActorRef Asker, Lazy<object> Reply);

    private sealed record EstimateRecovery(IActorRef Asker, ClusterState State, ResourceId? Guest);

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private IActorRef? _worker;
    private (ClusterState State, TimeSpan At, Lazy<object> Reply) _protection;

    /// <summary>Passes a request to the child. It must hold only immutable data.</summary>
    public void Compute(object request)
    {
        _worker ??= crm.Actor.ActorOf(Props.Create(() => new Worker()), "forecasts");
        _worker.Tell(request);
    }

    public void OnProtectionQuery(IActorRef asker)
    {
        if (!log.HasAuthority)
        {
            asker.Tell(CrmLog.NoCrm);
            return;
        }

        if (!ReferenceEquals(_protection.State, log.Committed) || crm.Now - _protection.At > MaxAge)
            _protection = (log.Committed, crm.Now, Protection(log.Committed));
        Compute(new ForecastProtection(asker, _protection.Reply));
    }

    public void OnRecoveryQuery(RecoveryQuery query, IActorRef asker)
    {
        if (log.HasAuthority)
            Compute(new EstimateRecovery(asker, log.Committed, query.Guest));
        else
            asker.Tell(CrmLog.NoCrm);
    }

    private Lazy<object> Protection(ClusterState state)
    {
        var (observed, settings, silent) = (observer.Current(), crm.Settings, voters.Silent);
        var levels = state.Nodes.Keys.ToDictionary(
            node => node, node => fencing.ProvingLevels(node, state).Select(level => level.Select(d => d.Name)));
        return new(() => new ProtectionReply(FailoverForecast.Explained(
            state, observed, settings.Placement, silent, levels,
            guest => StorageFences.InstanceOf(state, guest, settings) is not null)));
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker()
        {
            Receive<ForecastProtection>(m => m.Asker.Tell(m.Reply.Value));
            Receive<EstimateRecovery>(m =>
                m.Asker.Tell(new RecoveryReply(RecoveryTimes.Of(m.State, m.Guest, GuestFingerprints.Of))));
            Receive<PlanRebalance>(m =>
                m.Asker.Tell(new RebalanceReply(Balancer.Plan(m.State, m.Observed, m.Settings, m.Loads), false)));
        }
    }
}
