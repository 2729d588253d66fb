using Akka.Actor;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <content>What the open drill asks of the CRM itself: to have the disks of canaries read, and to give its place up.</content>
public sealed partial class CrmActor
{
    private readonly HashSet<ResourceId> _watchedCanaries = [];
    private bool _isCounting;
    private bool _isResigning;
    private (DrillBlow? Told, TimeSpan At) _blow;

    private void ReceiveDrills()
    {
        _seen = _seen with { CanaryWrites = _node.Canaries is null ? null : [] };
        Receive<DrillQuery>(_ => Sender.Tell(Answer(state => new DrillReply(state.Drills, state.DrillSchedules))));
        Receive<DrillProblem>(problem => See(_seen with { DrillProblem = problem }));
        Receive<CanaryCount>(count =>
        {
            _isCounting = false;
            See(_seen with { Canaries = count });
        });
    }

    private void TellBlow(ClusterState committed, Observations seen)
    {
        if (DrillBlow.Due(committed, seen) is not { } blow || (_blow.Told == blow && seen.Now - _blow.At < _node.Times.OrderRetry))
            return;
        _blow = (blow, seen.Now);
        TellLrm(blow.Session.Node, blow);
    }

    private void WatchFirstWrite(Drill drill, ResourceRecord canary)
    {
        if (!_watchedCanaries.Add(canary.Id))
            return;
        _node.Canaries!.WritesAsync(canary.Running).PipeTo(
            Self, Self, writes => new Step(() => End(writes)), _ => new Step(() => End(writes: null)));

        void End(bool? writes)
        {
            _watchedCanaries.Remove(canary.Id);
            var write = new CanaryWrite(drill.Index, canary.Id, writes is null ? null : Context.System.Scheduler.Now);
            if (writes == false)
                Advance();
            else
                See(CanaryDuties.WithWrite(_seen, write));
        }
    }

    private void PursueDrill(ClusterState committed, Observations seen)
    {
        if (committed.OpenDrill is not { } drill)
            return;
        TellBlow(committed, seen);
        foreach (var canary in CanaryDuties.AwaitedWriters(committed, drill, seen))
            WatchFirstWrite(drill, canary);
        if (!_isResigning && DrillSteps.MustResign(committed, seen.Epoch))
        {
            _isResigning = true;
            Resign("a drill wants another CRM to lead");
        }

        if (_isCounting || CanaryDuties.ToBeRead(committed, seen) is not { IsEmpty: false } canaries)
            return;
        _isCounting = true;
        if (_node.Canaries is { } reader)
            reader.CountAsync(canaries).PipeTo(Self, Self, count => CanaryDuties.Count(drill, count.Conflicts, count.Problem), cause => CanaryDuties.Count(drill, null, cause.Message));
        else
            Self.Tell(CanaryDuties.Count(drill, null, $"{_node.Self} reads no disks"));
    }
}
