using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Events;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Events;

/// <summary>Turns a node's events into alerts, and stands in for the nodes that can no longer deliver theirs.</summary>
/// <param name="self">This node.</param>
/// <param name="queue">Its undelivered alerts; null if it sends none.</param>
/// <param name="concerns">Keeps what must outlive the actor system, which ends with the quorum.</param>
internal sealed class AlertDesk(NodeName self, IAlertQueue? queue, Concerns concerns)
{
    private static readonly string[] _critical =
    [
        EventKinds.NodeLost, EventKinds.QuorumLost, EventKinds.FenceExhausted, EventKinds.ResourceError,
        EventKinds.GuestKilled, EventKinds.GuestHung, EventKinds.SplitBrain, EventKinds.StorageFailed,
    ];

    public bool ExpectsQuorumLoss { get; set; }

    public ImmutableList<OwedAlert> Owed => queue?.Undelivered ?? [];

    public ImmutableList<OwedAlert> Taken => concerns.Standby.Taken;

    public bool IsBusy => concerns.Standby.IsWatching || !Owed.IsEmpty;

    public void ExpectDrill(TimeSpan until) => concerns.DrillUntil = until;

    /// <summary>Marks what a node reports about a fault that it has injected itself.</summary>
    public RecordEvent Marked(RecordEvent e, TimeSpan now)
    {
        var isOfFault = e.Kind is EventKinds.QuorumLost or EventKinds.GuestKilled
            || e.Key == OwedAlert.KeyOf(EventKinds.QuorumLost, self.Value);
        return isOfFault && now < concerns.DrillUntil ? e.AsDrill() : e;
    }

    /// <summary>Whether the event has raised an alert.</summary>
    public bool Raise(RecordEvent e, DateTimeOffset at)
    {
        var isExpected = ExpectsQuorumLoss && e.Kind is EventKinds.QuorumLost or EventKinds.VoteSilent;
        if (queue is null || e.IsAlertedByCrm || isExpected)
            return false;
        var key = e.Key ?? OwedAlert.KeyOf(e.Kind, e.Subject);
        var severity = e.Severity ?? (_critical.Contains(e.Kind) ? Severity.Critical : Severity.Warning);
        var channels = queue.ChannelsOf(e.Kind).ToList();
        channels.ForEach(channel => queue.Add(new(self, channel, at, e.Kind, e.Subject, e.Text, key, severity)));
        return channels.Count > 0;
    }

    public void OnReport(EventCopies report)
    {
        concerns.Standby = concerns.Standby.WithReport(report.Node, report.Owed, report.Taken);
        foreach (var alert in report.Taken.Where(alert => alert.Node == self))
            queue?.Withdraw(alert);
    }

    public void TakeOver(ImmutableList<NodeName> present, TimeSpan now)
    {
        // A node without the channel must not tell the others that it has taken the alert over.
        (concerns.Standby, var due) = concerns.Standby.Poll(
            self, present, alert => queue?.ChannelsOf(alert.Kind).Contains(alert.Channel) == true, now);
        due.ForEach(alert => queue!.Add(alert with { Node = self }));
    }
}
