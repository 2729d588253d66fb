using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Drills.Canary;

namespace AkkaHa.Cluster.Crm;

/// <summary>The CRM's part in a running drill: it injects the fault, reads the canaries' disks, or resigns.</summary>
internal sealed class DrillEffects(
    CrmContext crm, CrmLog log, CrmObserver observer, ICanaryReader? reader, Action retry)
{
    /// <summary>Whether a canary writes to its disk; null if the disk cannot be read.</summary>
    public sealed record CanaryWatched(long Drill, ResourceId Canary, bool? Writes);

    private readonly HashSet<ResourceId> _watchedCanaries = [];
    private readonly Dictionary<NodeName, ((Session, long, TimeSpan) Fault, TimeSpan At)> _sent = [];
    private bool _isCounting;
    private bool _isResigning;

    public void CarryOut(ClusterState committed, Observations observed)
    {
        if (committed.OpenDrill is not { } drill)
            return;
        foreach (var fault in DrillFault.Due(committed, observed))
            Inject(fault, observed.Now);
        if (DrillPowerCut.Due(committed, observed) is var (cut, by))
            crm.Tell(by, ActorNames.DrillPower, cut);
        foreach (var canary in CanaryDuties.AwaitedWriters(committed, drill, observed))
            WatchFirstWrite(drill, canary);
        if (!_isResigning && DrillSteps.MustResign(committed, observed.Epoch))
        {
            _isResigning = true;
            log.Resign("a drill requested a CRM failover");
        }

        if (_isCounting || CanaryDuties.ToBeRead(committed, observed) is not { IsEmpty: false } canaries)
            return;
        _isCounting = true;
        if (reader is null)
        {
            crm.Self.Tell(CanaryDuties.Count(drill, null, $"{crm.Node.Self} cannot read disks"));
            return;
        }

        reader.CountAsync(canaries).PipeTo(
            crm.Self,
            crm.Self,
            count => CanaryDuties.Count(drill, count.Conflicts, count.Problem),
            cause => CanaryDuties.Count(drill, null, cause.Message));
    }

    public void OnCanaryCount(CanaryCount count)
    {
        _isCounting = false;
        observer.Update(observer.Observed with { Canaries = count });
    }

    public void OnCanaryWatched(CanaryWatched m)
    {
        _watchedCanaries.Remove(m.Canary);
        var write = new CanaryWrite(m.Drill, m.Canary, m.Writes is null ? null : observer.Current().Clock);
        if (m.Writes == false)
            retry();
        else
            observer.Update(CanaryDuties.WithWrite(observer.Observed, write));
    }

    private void Inject(DrillFault fault, TimeSpan now)
    {
        var (node, order) = (fault.Session.Node, (fault.Session, fault.Drill, fault.Lasts));
        if (_sent.TryGetValue(node, out var last) && last.Fault == order && now - last.At < crm.Node.Times.OrderRetry)
            return;
        _sent[node] = (order, now);
        crm.TellLrm(node, fault);
    }

    private void WatchFirstWrite(Drill drill, ResourceRecord canary)
    {
        if (_watchedCanaries.Add(canary.Id))
            reader!.WritesAsync(canary.Running).PipeTo(crm.Self, crm.Self, w => Watched(w), _ => Watched(null));

        CanaryWatched Watched(bool? writes) => new(drill.Index, canary.Id, writes);
    }
}
