using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Lrm;

/// <content>Injects a drill's fault on this node.</content>
internal sealed partial class LrmActor
{
    private void OnDrillFault(DrillFault fault)
    {
        (_manager, var isAccepted) = _manager.InjectFault(fault);
        if (!isAccepted)
            return;
        if (fault.Kind == DrillKind.Storage)
        {
            Context.ActorSelection($"/user/{ActorNames.Storage}").Tell(new InjectStorageFault(fault.Lasts));
            return;
        }

        var crm = Sender;
        void ReportProblem(string? problem)
        {
            if (problem is not null)
                crm.Tell(new DrillProblem(fault.Drill, $"{_node.Self} could not inject the fault: {problem}"));
        }

        _log.Warning(
            "{0}: a drill is injecting a fault on this node ({1}) for up to {2} s",
            _node.Self,
            DrillTexts.Name(fault.Kind),
            (int)fault.Lasts.TotalSeconds);
        if (_node.Faults is not { } faults)
            ReportProblem("it does not support fault injection");
        else
            Then(
                fault.Kind == DrillKind.Partition
                    ? faults.PartitionAsync(fault.Lasts)
                    : faults.StandStillAsync(fault.Lasts),
                ReportProblem,
                ReportProblem);
    }
}
