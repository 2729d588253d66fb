using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Problems;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Outages;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Records events for committed entries and for slow operations.</summary>
internal sealed class CrmEvents(
    CrmContext crm, CrmLog log, CrmObserver observer, ProblemMonitor problems, CrmDevices devices)
{
    private readonly Interventions _interventions = new();
    private OpenSplits _splits = new([]);

    public void OnElected() => _splits = OpenSplits.Of(log.Committed);

    public void OnCommitted(CommittedEntry committed)
    {
        var entry = committed.Entry;
        (_splits, var resolved) = _splits.After(log.Committed, entry.Command);
        var done = committed.IsApplied && devices.OnIntervention is not null
            ? _interventions.Note(entry.Command, committed.Before, log.Committed)
            : null;
        // A new CRM replays the entries of earlier ones, which have reported them.
        if (entry.Epoch != log.Epoch)
            return;
        if (done is not null)
            devices.OnIntervention!(done);
        var defined = (entry.Command as AddResource)?.Definition ?? (entry.Command as SetResource)?.Definition;
        if (committed.IsApplied && defined is { Name.Length: > 0 })
            crm.Events.Tell(new NameGuests([defined]));
        var begun = log.Committed.Outages is [.., var last] && last.Id == entry.Index ? last : null;
        foreach (var record in committed.IsApplied ? EventTexts.Of(entry, committed.Before, log.Committed) : [])
        {
            // If the loss began an outage, OutageAnnouncer reports it. A cluster with older nodes records no outages.
            if (begun is not null && record.Kind == EventKinds.NodeLost)
                continue;
            crm.Events.Tell(begun is { Cause: OutageCause.Storage } ? Beginning(begun, record) : record);
            problems.OnEvent(record);
        }

        if (!ReferenceEquals(committed.Before.Outages, log.Committed.Outages))
            problems.Outages.OnCommitted();
        foreach (var guest in resolved)
            CheckDisks(guest, entry.Epoch);
    }

    public void ReportSlowCommit()
    {
        (observer.Rounds, var commit) = observer.Rounds.OfCommit(log.Leader!, crm.Now);
        if (commit is not null)
            Report(commit);
    }

    public void ReportGuests(Observations observed)
    {
        (observer.Rounds, var slow) = observer.Rounds.OfOrders(log.Committed, observed);
        slow.ForEach(Report);
    }

    private static RecordEvent Beginning(Outage outage, RecordEvent record) =>
        (outage.Drill is null ? record : record.AsDrill()) with { Key = OutageAlerts.KeyOf(outage) };

    private void Report(SlowRound round) => crm.Record(EventKinds.RoundSlow, round.Subject, round.Text, log.Epoch);

    private void CheckDisks(ResourceDefinition guest, Epoch epoch)
    {
        devices.DiskCheck?.CheckAsync(guest)
            .PipeTo(crm.Events, crm.Self, Found, cause => Found($"its disks could not be checked: {cause.Message}"));

        RecordEvent Found(string result) =>
            new(EventKinds.DisksChecked, guest.Id.ToString(), $"after the split brain, {result}", epoch);
    }
}
