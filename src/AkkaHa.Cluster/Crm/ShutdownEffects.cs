using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Sends the timetable and the progress of a cluster shutdown to the nodes.</summary>
internal sealed class ShutdownEffects(CrmContext crm, CrmLog log, CrmObserver observer)
{
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);

    private (BeginShutdown? Plan, int FinishedStages) _sent;
    private TimeSpan _sentAt;

    public object Answer(ShutdownQuery query, ClusterState state)
    {
        if (query.DryRun is not { } request)
            return Status(state, state.Shutdown);
        var (commands, refusal) = Submissions.Decide(state, request, observer.Current(), crm.Settings);
        return refusal is null ? Status(state, (BeginShutdown)commands[^1]) : new CommandRefused(
            refusal)
        { IsInputWrong = true };
    }

    public void CarryOut(ClusterState committed)
    {
        if (committed.Shutdown is null && _sent.Plan is null)
            return;
        var status = Status(committed, committed.Shutdown);
        if (_sent == (status.Plan, status.FinishedStages) && crm.Now - _sentAt < RepeatInterval)
            return;

        (_sent, _sentAt) = ((status.Plan, status.FinishedStages), crm.Now);
        foreach (var node in observer.Observed.Members)
            crm.Tell(node, ActorNames.Shutdown, status);
    }

    private ShutdownStatus Status(ClusterState state, BeginShutdown? plan)
    {
        var seen = observer.Current();
        return plan is null
            ? new(log.Epoch, null)
            : new(log.Epoch, plan, plan.Elapsed(seen.Clock), ShutdownSteps.FinishedStages(state, plan, seen));
    }
}
