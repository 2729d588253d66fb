using Akka.Actor;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// Keeps one <see cref="FenceActor"/> per open fence attempt, and one <see cref="PowerActor"/> per open power request.
/// A crashed actor is restarted and resumes its attempt; one whose attempt has ended is stopped.
/// </summary>
internal sealed class FencingSupervisor : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly IActorRef _events;
    private readonly HashSet<string> _attempts = [];
    private long _newestBegun = -1;

    public FencingSupervisor(LocalNode node, FenceDevices fencing, IActorRef events)
    {
        (_node, _fencing, _events) = (node, fencing, events);
        Receive<OpenFences>(Reconcile);
        Receive<FenceProven>(m => Context.Parent.Tell(m));
        Receive<PowerEnded>(m => Context.Parent.Tell(m));
        Receive<FenceProgress>(m => Context.Parent.Tell(m));
        Receive<SettingsReloaded>(m => m.HasNewFenceDevices, _ => RestartAttempts());
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
    }

    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(maxNrOfRetries: -1, withinTimeMilliseconds: -1, localOnlyDecider: _ => Directive.Restart);

    // A corrected device setting must also apply to the attempt that is currently failing.
    private void RestartAttempts()
    {
        foreach (var name in _attempts)
            Context.Child(name).Tell(Kill.Instance);
    }

    private void Reconcile(OpenFences message)
    {
        // This runs at every CRM tick and props are expensive, so they are created only for new attempts.
        var fences = message.Open.ToDictionary(ActorName);
        var begun = Math.Max(_newestBegun, message.LeadsSince);
        var open = message.Open.Select(order => order with { IsResumed = order.Attempt.StartedIndex <= begun })
            .ToDictionary(ActorName, order => new Func<Props>(
                () => Props.Create(() => new FenceActor(_node, _fencing, order, message.Epoch, _events))));
        _newestBegun = message.Open.Select(order => order.Attempt.StartedIndex).Append(begun).Max();
        foreach (var task in message.Power)
            open[ActorName(task)] = () => Props.Create(() => new PowerActor(_node, _fencing, task));
        foreach (var ended in _attempts.Except(open.Keys).ToList())
        {
            Context.Stop(Context.Child(ended));
            _attempts.Remove(ended);
        }

        foreach (var (name, attempt) in open)
        {
            if (_attempts.Add(name))
                Context.ActorOf(attempt(), name);
            Context.Child(name).Tell(
                new Proceed(message.Until) { Fence = fences.GetValueOrDefault(name), Distrusted = message.Distrusted });
        }
    }

    private static string ActorName(FenceTask order) =>
        FormattableString.Invariant($"{order.Attempt.Boot.Node}-{order.Attempt.StartedIndex}");

    private static string ActorName(PowerTask task) => FormattableString.Invariant($"{task.Node}-power-{task.Request.Index}");
}
