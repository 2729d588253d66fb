using System.Collections.Immutable;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.Model.Protection;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Polls the cluster's problems, records their alerts, and resumes guests after disk errors.</summary>
/// <param name="crm">The CRM.</param>
/// <param name="log">Its log.</param>
/// <param name="observer">Its observations.</param>
/// <param name="verdicts">Its verdicts.</param>
/// <param name="concerns">Keeps what the previous CRM has announced.</param>
/// <param name="rawStatus">The status with all findings, however brief.</param>
internal sealed class ProblemMonitor(
    CrmContext crm, CrmLog log, CrmObserver observer, VerdictSource verdicts, Concerns? concerns,
    Func<StatusReply> rawStatus)
{
    private ProblemHistory _history = new();
    private TimeSpan _polledAt;
    private ImmutableList<Problem> _ofVerdicts = [];

    public OutageAnnouncer Outages { get; } = new(crm, log);

    /// <summary>The guests whose verdict was unprotected when the verdicts were last checked.</summary>
    public ImmutableSortedSet<ResourceId> Unprotected { get; private set; } = [];

    public void OnElected()
    {
        Outages.OnElected();
        _history = ProblemHistory.Inherit(concerns?.Announced ?? [], crm.Now);
        // The nodes have not reported to this CRM yet.
        _polledAt = crm.Now;
    }

    public void OnEvent(RecordEvent record) =>
        _history = _history.WithEvent(record.Kind, record.Subject, observer.Current());

    public void OnCommitted(LogCommand command)
    {
        if (command is not ReleaseGuest { Cause: ReleaseCause.Died, Reason: not null } exit)
            return;
        var causes = observer.Observed.CrashCauses.SetItem(exit.Id, $"{exit.Session.Node}: {exit.Reason}");
        observer.Observed = observer.Observed with { CrashCauses = causes };
    }

    public StatusReply Status()
    {
        var status = rawStatus();
        var given = (status.IsStale ? [] : verdicts.OfEachNode(observer.Current())).ToDictionary(v => v.Id);
        // The last poll's verdict problems are stale if no current verdict needs attention.
        var findings = status.Findings.Concat(given.Values.Any(verdict => verdict.NeedsAttention) ? _ofVerdicts : []);
        return status.WithFindings(findings.Where(_history.IsListed)) with
        {
            Tracked = _history.Tracked,
            Resources = status.Resources.ConvertAll(r => r with { Verdict = given.GetValueOrDefault(r.Id)?.Brief() }),
        };
    }

    public void OnTick()
    {
        if (crm.Now - _polledAt < ProblemHistory.PollInterval || !observer.MayDecide)
            return;
        _polledAt = crm.Now;
        var seen = observer.Current();
        var status = rawStatus();
        _ofVerdicts = [];
        if (VerdictProblems.AreDue(log.Committed, seen))
        {
            var given = verdicts.OfEachNode(seen).Where(verdict => verdict.NeedsAttention).ToList();
            _ofVerdicts = [.. VerdictProblems.Of(log.Committed, seen, given, status.Findings)];
            Unprotected = [.. given.Where(v => v.State == ProtectionState.Unprotected).Select(verdict => verdict.Id)];
        }

        status = status.WithFindings(status.Findings.Concat(_ofVerdicts));
        var problems = ProblemList.Of(status);
        (_history, var alerts) = _history.Poll(OutageAlerts.Cover(log.Committed, problems), seen);
        foreach (var alert in alerts)
            crm.Record(alert, log.Epoch);
        Share(seen);

        var cutOff = _history.Lasting(ProblemKinds.UplinkDown).Select(node => new NodeName(node));
        observer.Observed = observer.Observed with
        {
            WithoutUplink = [.. cutOff],
            LastingWriteFailures = [.. _history.Lasting(ProblemKinds.GuestWritesFail).Select(ResourceId.Parse)],
            LastPauses = GuestProblems.Pauses(seen),
        };
        foreach (var order in DiskErrors.ToResume(log.Committed, seen))
            crm.TellLrm(order.Session.Node, order);
        Outages.OnPoll(status, problems, seen);
    }

    // Repeated even when nothing is left, because a node may have been away when the last problem cleared.
    private void Share(Observations seen)
    {
        var announced = new AnnouncedProblems(_history.Tracked.FindAll(problem => problem.IsAnnounced))
        {
            Clocks = new(crm.Node.Self, crm.HostClock, seen.Clock),
        };
        foreach (var node in seen.Reached)
            crm.Tell(node, ActorNames.Gateway, announced);
    }
}
