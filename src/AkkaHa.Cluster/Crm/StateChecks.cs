using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Wire.StateLog;

namespace AkkaHa.Cluster.Crm;

/// <summary>Carries the messages of the CRM's <see cref="StateComparison"/>.</summary>
internal sealed class StateChecks(CrmContext crm, CrmLog log, CrmObserver observer)
{
    private StateComparison? _comparison;

    public IEnumerable<Problem> Problems => log.IsLeading && _comparison?.Dispute(log.Leader!) is { } text
        ? [new Problem(ProblemKinds.StateDiffers, Problem.WholeCluster, text)]
        : [];

    /// <summary>Whether a majority has the CRM's state, so that it may be copied to an empty replica.</summary>
    public bool IsConfirmed => _comparison?.IsConfirmed(log.Leader!) != false;

    /// <summary>
    /// Whether an order may be sent. One that creates a guest waits until a majority has confirmed the guest's record.
    /// </summary>
    public bool Allows(Order order) => order is not (Order.Start or Order.Receive)
        || _comparison?.IsConfirmed(log.Leader!, StateDigests.PartOf(order.Id)) != false;

    public void OnElected()
    {
        _comparison = log.Settings.CheckEvery is { } interval ? new(interval, CanCompare) : null;
        AskVoters();
    }

    public void AskVoters()
    {
        if (!log.IsLeading || _comparison?.Due(log.Leader!, crm.Now) is not { Count: > 0 } due)
            return;
        var index = log.Committed.AppliedIndex;
        var entry = new Token(log.Leader!.Log.EpochAt(index)!.Value, index);
        var request = new CompareState(log.Epoch, entry, StateDigests.Of(log.Committed));
        due.ForEach(node => crm.Tell(node, ActorNames.Replica, request));
    }

    public void OnCompared(StateCompared reply)
    {
        if (!log.IsLeading || reply.Header.Epoch != log.Epoch || _comparison is null)
            return;
        _comparison.Record(reply, crm.Now);
        if (_comparison.Judge(log.Leader!, crm.Now) is not { } outvoted)
            return;
        foreach (var notice in outvoted.Notices)
            crm.Tell(notice.To, ActorNames.Replica, notice.Request);
        if (outvoted.IsLeaderWrong)
            log.StepDown(new DeposedReason.DamagedState());
    }

    private bool CanCompare(NodeName node) =>
        (observer.Observed.Levels.GetValueOrDefault(node) ?? log.Committed.FeatureLevel) >= FeatureLevel.Release06;
}
