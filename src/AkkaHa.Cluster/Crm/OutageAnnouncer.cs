using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State.Outages;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// Records the events and alerts of outages. An alert is noted in the log only after the other nodes have had time to
/// copy it. So if this CRM dies before that, the next one raises the alert again.
/// </summary>
internal sealed class OutageAnnouncer(CrmContext crm, CrmLog log)
{
    private static readonly TimeSpan CopyTime = TimeSpan.FromSeconds(2);

    private readonly Dictionary<long, (OutageStage Stage, TimeSpan At)> _raised = [];

    private IEnumerable<Outage> Owing => log.Committed.Outages.Where(outage => outage.OwesAlert);

    public void OnElected()
    {
        _raised.Clear();
        foreach (var outage in Owing)
            Announce(outage, isInherited: true);
    }

    // Crashes wait for the poll, at which those with a common cause share an alert.
    public void OnCommitted()
    {
        foreach (var outage in Owing.Where(outage => outage.Cause != OutageCause.Crashed))
            Announce(outage, isInherited: false);
    }

    public void OnPoll(StatusReply status, ImmutableList<Problem> problems, Observations seen)
    {
        var crashes = Owing.Where(outage => outage.Cause == OutageCause.Crashed && Reaches(outage, OutageStage.Ended));
        foreach (var alert in ProblemHistory.Merge(crashes.Select(End)))
            crm.Record(alert, log.Epoch);
        foreach (var outage in Owing.Where(outage => outage is { IsOfNode: true, IsOpen: true }))
        {
            var node = status.Nodes.Find(node => node.Name == outage.Node);
            var needsOperator = node?.Facts.HasFlag(NodeFacts.NeedsConfirmation) == true;
            if (OutageAlerts.StalledBy(outage, log.Committed, seen, problems, needsOperator) is { } cause
                && Reaches(outage, OutageStage.Stalled))
                crm.Record(Stall(outage, cause), log.Epoch);
        }

        NoteCopiedAlerts();
    }

    private void NoteCopiedAlerts()
    {
        var projected = log.Projected.Outages.Where(outage => outage.OwesAlert).ToDictionary(outage => outage.Id);
        foreach (var id in _raised.Keys.Except(Owing.Select(outage => outage.Id)).ToList())
            _raised.Remove(id);
        ImmutableArray<LogCommand> notes =
        [
            .. from raised in _raised
               where crm.Now - raised.Value.At >= CopyTime
                   && projected.GetValueOrDefault(raised.Key)?.Alerted < raised.Value.Stage
               select new NoteAlert(raised.Key, raised.Value.Stage),
        ];
        if (!notes.IsEmpty)
            log.Offer(notes);
    }

    private void Announce(Outage outage, bool isInherited)
    {
        void Record(ProblemAlert alert, DateTimeOffset? at) =>
            crm.Events.Tell(CrmContext.EventOf(alert, log.Epoch) with { MayBeRecordedAt = isInherited ? at : null });

        if (outage.IsOfNode && Reaches(outage, OutageStage.Begun))
        {
            var text = OutageTexts.Beginning(outage);
            Record(Alert(outage, EventKinds.NodeLost, outage.Subject, text, Severity.Critical), outage.DetectedAt);
        }

        if (Reaches(outage, OutageStage.Ended))
            Record(End(outage), outage.EndedAt);
    }

    /// <summary>Whether the alert of that stage is due. If so, it counts as raised.</summary>
    private bool Reaches(Outage outage, OutageStage stage)
    {
        if (outage.Alerted >= stage || _raised.GetValueOrDefault(outage.Id).Stage >= stage
            || (stage == OutageStage.Ended && outage.IsOpen))
            return false;
        _raised[outage.Id] = (stage, crm.Now);
        return true;
    }

    private static ProblemAlert End(Outage outage) => outage.Cause == OutageCause.Crashed
        ? Alert(outage, EventKinds.GuestCrashed, outage.Subject, OutageTexts.Report(outage), Severity.Warning)
        : Alert(outage, EventKinds.OutageEnded, outage.Subject, OutageTexts.Report(outage), Severity.Info);

    private static ProblemAlert Stall(Outage outage, Problem cause)
    {
        var text = $"{OutageTexts.Report(outage)}. {ProblemHistory.TextOf(cause)}";
        // A guest that stays down is no less urgent in a drill.
        return new(EventKinds.ResourceWaiting, cause.Subject, text)
        {
            Key = OutageAlerts.KeyOf(outage),
            Severity = Severity.Critical,
        };
    }

    private static ProblemAlert Alert(Outage outage, string kind, string subject, string text, Severity severity) =>
        new(kind, subject, text)
        {
            Key = OutageAlerts.KeyOf(outage),
            Severity = outage.Drill is null ? severity : Severity.Info,
        };
}
