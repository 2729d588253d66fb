using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model.Drills;

namespace AkkaHa.Cluster.Crm;

/// <summary>Drives the open run of rehearsals: repeats the nodes' jobs, and proposes the results.</summary>
internal sealed class RehearsalEffects(CrmContext crm, CrmLog log, CrmObserver observer)
{
    private RehearsalId? _current;
    private RehearsalAttempt? _attempt;
    private TimeSpan _since;
    private TimeSpan _dueAt;

    public void OnProgress(RehearsalProgress progress) => _attempt = _attempt?.With(progress);

    public void OnTick()
    {
        var run = log.Projected.Rehearsals.Open;
        var current = run is null ? null : new RehearsalId(run.Index, run.Pending[0]);
        if (current != _current)
            MoveOn(current);
        if (run is null || run.Index > log.Committed.AppliedIndex || crm.Now < _dueAt || !observer.MayDecide)
            return;

        _dueAt = crm.Now + RehearsalJob.RepeatInterval;
        var step = new RehearsalSteps(log.Projected, run, observer.Current(), crm.Settings.Placement)
        {
            FingerprintOf = GuestFingerprints.Of,
        }.Decide(_attempt, crm.Now - _since);
        if (step.Command is { } command)
            log.Offer([command]);
        if (step.Attempt is not { } attempt)
            return;
        if (_attempt is null)
            (_attempt, _since) = (attempt, crm.Now);
        foreach (var (node, job) in attempt.Jobs())
            crm.Tell(node, ActorNames.Rehearsal, job);
    }

    private void MoveOn(RehearsalId? next)
    {
        foreach (var (node, job) in _attempt?.Jobs() ?? [])
            crm.Tell(node, ActorNames.Rehearsal, new CancelRehearsalJob(job.Id));
        (_current, _attempt, _since, _dueAt) = (next, null, crm.Now, crm.Now);
    }
}
