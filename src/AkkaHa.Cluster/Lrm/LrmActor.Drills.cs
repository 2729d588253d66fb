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
    private void OnBlow(DrillBlow blow)
    {
        (_manager, var isStruck) = _manager.Strike(blow);
        if (!isStruck)
            return;
        if (blow.Kind == DrillKind.Storage)
        {
            Context.ActorSelection($"/user/{ActorNames.Storage}").Tell(new TakeStorages(blow.Lasts));
            return;
        }

        var crm = Sender;
        void Tell(string? problem)
        {
            if (problem is not null)
                crm.Tell(new DrillProblem(blow.Drill, $"{_node.Self} could not inject the fault: {problem}"));
        }

        _log.Warning(
            "{0}: a drill is injecting a fault on this node ({1}) for up to {2} s",
            _node.Self,
            DrillWords.Name(blow.Kind),
            (int)blow.Lasts.TotalSeconds);
        if (_node.Faults is not { } faults)
            Tell("it does not support fault injection");
        else
            Then(
                blow.Kind == DrillKind.Partition
                    ? faults.PartitionAsync(blow.Lasts)
                    : faults.StandStillAsync(blow.Lasts),
                Tell,
                Tell);
    }
}
