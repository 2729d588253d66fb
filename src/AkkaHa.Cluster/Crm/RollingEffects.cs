using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Drives rolling maintenance: proposes its steps, and sends the current node its job.</summary>
internal sealed class RollingEffects(CrmContext crm, CrmLog log, CrmObserver observer, VoterChanges voters)
{
    private (long Index, TimeSpan Since) _step;
    private TimeSpan _dueAt;
    private HostJobResult? _result;
    private string _waitsFor = "";

    public RollingReply Describe(ClusterState state) =>
        new(state.Rolling, state.Rolling is { IsActive: true } run && run.Step == _step.Index ? _waitsFor : "");

    public void OnResult(HostJobResult result) => (_result, _dueAt) = (result, crm.Now);

    public void OnTick()
    {
        // Jobs follow the commit, and wait while a change of the run is in flight.
        if (log.Committed.Rolling is not { IsActive: true } run
            || log.Projected.Rolling is not { IsActive: true } proposed
            || proposed.Step != run.Step
            || !observer.MayDecide)
            return;
        if (_step.Index != run.Step)
            _step = (run.Step, crm.Now);
        else if (crm.Now < _dueAt)
            return;

        _dueAt = crm.Now + crm.Node.Times.OrderRetry;
        var decision = new RollingSteps(log.Projected, run, observer.Current(), crm.Settings.Placement)
        {
            Result = _result,
            Elapsed = crm.Now - _step.Since,
            Silent = voters.Silent,
        }.Decide();
        _waitsFor = decision.WaitsFor;
        if (decision.Command is { } command)
            log.Offer([command]);
        if (decision.Job is { } job && observer.Observed.Members.Contains(run.Node))
            crm.TellLrm(run.Node, job);
    }
}
