using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;

namespace AkkaHa.Cluster.Fencing;

/// <summary>Executes <see cref="DrillRescue"/>. It runs only while its node is not in a cluster.</summary>
internal sealed class DrillRescueActor : TimedActor
{
    private sealed record AskDue;

    private sealed record SwitchDue(List<PowerTask> Tasks, Proceed Permission);

    private sealed record ProceedDue(IActorRef Power, Proceed Permission);

    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan SwitchInterval = TimeSpan.FromSeconds(1);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<NodeName> _switching = [];

    public DrillRescueActor(LocalNode node, FenceDevices fencing)
    {
        (_node, _fencing) = (node, fencing);
        Receive<AskDue>(_ => Context.ActorSelection($"/user/{ActorNames.Replica}").Tell(ReplicaStatusRequest.Instance));
        Receive<SwitchDue>(m => m.Tasks.ForEach(task => SwitchOn(task, m.Permission)));
        Receive<ProceedDue>(m => m.Power.Tell(m.Permission));
        Receive<ReplicaStatus>(OnReplica);
        Receive<FenceProgress>(progress => _log.Info("{0}", progress.Text));
        Receive<PowerEnded>(ended =>
        {
            _log.Warning("{0}", ended.Result.Result);
            _switching.Remove(ended.Result.Task.Node);
            Timers.Cancel(ended.Result.Task.Node);
            if (_switching.Count == 0)
                Context.Stop(Self);
        });
    }

    /// <inheritdoc />
    /// <remarks>The replica may not be up yet, so it is asked until it answers.</remarks>
    protected override void PreStart() => Timers.StartPeriodicTimer("ask", new AskDue(), TimeSpan.Zero, AskInterval);

    private void OnReplica(ReplicaStatus replica)
    {
        if (!Timers.IsTimerActive("ask"))
            return;
        Timers.Cancel("ask");
        var now = Context.System.Scheduler.Now;
        if (DrillRescue.Due(replica.Committed, _node.Self, now) is var (all, after, distrusted))
            Timers.StartSingleTimer(
                "begin", new SwitchDue(all, new Proceed(TimeSpan.MaxValue) { Distrusted = distrusted }), after);
        else
            Context.Stop(Self);
    }

    private void SwitchOn(PowerTask task, Proceed permission)
    {
        _log.Warning(
            "{0}: a drill powered off {1} and cannot finish without quorum; powering {1} on again",
            _node.Self,
            task.Node);
        var power = Context.ActorOf(Props.Create(() => new PowerActor(_node, _fencing, task)));
        _switching.Add(task.Node);
        Timers.StartPeriodicTimer(task.Node, new ProceedDue(power, permission), TimeSpan.Zero, SwitchInterval);
    }
}
