using Akka.Actor;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Fencing;

/// <summary>
/// Executes a <see cref="DrillPowerCut"/>. The order may arrive late, so the CRM must confirm each use of a device.
/// </summary>
internal sealed class DrillPowerActor : TimedActor
{
    private sealed record Answered(DrillPowerCut Order, DrillReply? Reply, TimeSpan ValidUntil);

    private readonly LocalNode _node;
    private readonly FenceDevices _fencing;
    private readonly IActorRef _crm;
    private (long Drill, List<IActorRef> Actors)? _power;

    public DrillPowerActor(LocalNode node, FenceDevices fencing, IActorRef crm)
    {
        (_node, _fencing, _crm) = (node, fencing, crm);
        Receive<DrillPowerCut>(AskCrm);
        Receive<Answered>(OnAnswered);
        Receive<FenceProgress>(_ => { });
        Receive<PowerEnded>(ended =>
        {
            if (ended.HasFailed)
                crm.Tell(new DrillProblem(ended.Result.Task.Request.Index, ended.Result.Result));
        });
    }

    private void AskCrm(DrillPowerCut order)
    {
        var unanswered = new Answered(order, null, Now + _node.Times.AuthorityTtl);
        _crm.Ask<object>(DrillQuery.Instance, _node.Times.AuthorityTtl)
            .PipeTo(Self, Self, reply => unanswered with { Reply = reply as DrillReply }, _ => unanswered);
    }

    private void OnAnswered(Answered answer)
    {
        if (answer.Reply?.Drills is not [.., var drill] || drill.Index != answer.Order.Drill
            || !DrillPowerCut.IsPending(drill))
            return;
        if (_power?.Drill != drill.Index)
        {
            _power?.Actors.ForEach(actor => actor.Tell(PoisonPill.Instance));
            _power = (drill.Index, [.. drill.Hosts.Select(host => SwitchOff(host, drill.Index))]);
        }

        var distrusted = from host in drill.Hosts from device in answer.Order.Distrusted select (host, device);
        var permission = new Proceed(answer.ValidUntil) { Distrusted = [.. distrusted] };
        _power!.Value.Actors.ForEach(actor => actor.Tell(permission));
    }

    private IActorRef SwitchOff(NodeName host, long drill)
    {
        var task = new PowerTask(host, new PowerRequest(IsOn: false, drill, Open: true));
        var levels = _fencing.Levels.GetValueOrDefault(host, [])
            .FindAll(level => level.TrueForAll(device => device.SwitchesPower));
        return Context.ActorOf(Props.Create(() => new PowerActor(_node, _fencing, task, levels)));
    }
}
