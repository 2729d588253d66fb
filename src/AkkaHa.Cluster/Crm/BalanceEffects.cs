using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions.Balancing;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Collects the nodes' load, and proposes the migrations of a rebalance.</summary>
internal sealed class BalanceEffects(
    CrmContext crm, CrmLog log, CrmObserver observer, Forecasts forecasts, bool measuresLoad)
{
    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);

    private readonly Rebalancing _rebalancing = new();
    private LoadHistory _loads = LoadHistory.Empty;
    private TimeSpan _sampleAt;

    public void OnLoad(NodeLoad load) => _loads = _loads.With(load, log.Committed, crm.Now);

    public void OnDeposed() => _rebalancing.Start(null);

    public void OnTick()
    {
        var isSampleDue = measuresLoad && crm.Now >= _sampleAt;
        if ((!isSampleDue && _rebalancing.Running is null) || !observer.MayDecide)
            return;
        var (observed, settings) = (observer.Current(), crm.Settings.Placement);
        if (isSampleDue)
        {
            _sampleAt = crm.Now + SampleInterval;
            foreach (var node in observed.Reports.Keys.Except(observed.Unreachable))
                crm.TellLrm(node, new LoadRequest());
            _rebalancing.Watch(log.Projected, observed, settings, _loads);
        }

        var (commands, problem) = _rebalancing.Next(log.Projected, observed, settings);
        if (problem is not null)
            crm.Record(EventKinds.ResourceMoveFailed, "cluster", $"rebalancing stopped: {problem}", log.Epoch);
        if (!commands.IsEmpty)
            log.Offer(commands);
    }

    public void OnRequest(RebalanceRequest request, IActorRef asker)
    {
        var (state, observed, settings, loads) = (log.Projected, observer.Current(), crm.Settings.Placement, _loads);
        var unmeasured = observed.Reports.Keys.Except(loads.Current(observed.Now).Select(host => host.Newest.Node)).ToList();
        if (!log.HasAuthority)
            asker.Tell(CrmLog.NoCrm);
        else if (_rebalancing.Running is { } running)
            asker.Tell(new RebalanceReply(running, IsRunning: true));
        else if (unmeasured.Count > 0)
            Refuse($"{string.Join(", ", unmeasured)} reported no load yet. Wait 10 s, or upgrade AkkaHa there");
        else if (!request.Applies)
            forecasts.Compute(new Forecasts.PlanRebalance(asker, state, observed, settings, loads));
        else if (Rebalancing.Obstacle(state, observed) is { } obstacle)
            Refuse(obstacle);
        else
            asker.Tell(Apply(Balancer.Plan(state, observed, settings, loads), request.By));

        void Refuse(string why) => asker.Tell(new CommandRefused($"Cannot rebalance now: {why}."));
    }

    public ActivityReply Activity(ClusterState state) => new(
        [.. _loads.Current(crm.Now).Select(host => host.Newest with { Guests = host.Newest.Guests.Clear() })],
        [
            .. from guest in state.Resources.Values
               let migration = guest.Migration
               where migration is { Phase: not MigrationPhase.Aborting }
               let source = observer.Observed.Reports.GetValueOrDefault(migration.Source.Node)?.Of(guest.Id)
               let percent = migration.Phase == MigrationPhase.Preparing ? source?.SentPercent ?? 0 : 100
               select new MigrationStatus(guest.Id, migration.Source.Node, migration.Target.Node, percent),
        ]);

    private RebalanceReply Apply(BalancePlan plan, string by)
    {
        _rebalancing.Start(plan);
        crm.Events.Tell(new RecordEvent(EventKinds.OperatorCommand, "cluster", "rebalance", log.Epoch) { By = by });
        return new(plan, IsRunning: !plan.Moves.IsEmpty);
    }
}
