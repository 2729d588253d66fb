using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions.Placement;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Computes expensive answers in a child actor, so that open web pages cannot delay a failover.</summary>
internal sealed class Forecasts(CrmContext crm, CrmLog log, CrmObserver observer, VoterChanges voters)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    private IActorRef? _worker;
    private (ClusterState State, TimeSpan At, Lazy<object> Reply) _protection;

    /// <summary>Replies with the result of a function that reads only immutable data.</summary>
    public void Compute(IActorRef asker, Func<object> answer)
    {
        _worker ??= crm.Actor.ActorOf(Props.Create(() => new Worker()), "forecasts");
        _worker.Tell(new Step(() => asker.Tell(answer())));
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
        var reply = _protection.Reply;
        Compute(asker, () => reply.Value);
    }

    private Lazy<object> Protection(ClusterState state)
    {
        var (observed, settings, silent) = (observer.Current(), crm.Node.Manager.Placement, voters.Silent);
        var fenceable = state.Nodes.Keys.Where(node => !crm.Node.ProvingLevels(node, state).IsEmpty).ToImmutableSortedSet();
        return new(() => new ProtectionReply(FailoverForecast.Explained(state, observed, settings, silent, fenceable)));
    }

    private sealed class Worker : ReceiveActor
    {
        public Worker() => Receive<Step>(step => step.Run());
    }
}
