using Akka.Actor;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Checks <c>fence confirm</c> against the fence devices and the voters, and commits it as a proof.</summary>
internal sealed class FenceConfirmations(
    CrmContext crm, CrmLog log, CrmObserver observer, FenceDevices fencing, IWithTimers actor)
{
    /// <summary>The voters have had time to learn that the node's denial is committed.</summary>
    public sealed record DenialSent(ConfirmOff Request, IActorRef Asker);

    private readonly SortedDictionary<NodeName, (Confirmation Confirmation, IActorRef Asker)> _open = [];

    public void OnConfirmOff(ConfirmOff request, IActorRef asker)
    {
        var devices = fencing.DevicesOf(request.Node).RemoveAll(device => device.IsReservation);
        var isChecked = log.HasAuthority
            && Confirmation.NeedsDeviceCheck(log.Committed, request.Node, request.Boot, request.IsForced);
        if (isChecked || (!request.IsForced && LossBy(request) is not null))
            crm.Actor.ActorOf(Props.Create(() => new ConfirmationCheckActor(fencing, request, asker, devices)));
        else
            AskVoters(request, asker);
    }

    public void OnDevicesRead(ConfirmationChecked read)
    {
        if (read.Objection is { } objection)
            read.Asker.Tell(new CommandRefused(Confirmation.Contradicted(read.Request.Node, objection)));
        else
            AskVoters(read.Request, read.Asker);
    }

    public void OnVoterAnswer(BoundAnswer answer)
    {
        var node = answer.Question.Boot.Node;
        if (!_open.TryGetValue(node, out var open))
            return;
        var confirmation = open.Confirmation.WithAnswer(answer);
        _open[node] = open with { Confirmation = confirmation };
        if (confirmation.IsAccepted)
        {
            _open.Remove(node);
            observer.Observed = observer.WithProvenOff(node);
            if (log.HasAuthority)
                log.Offer([confirmation.Command], open.Asker, confirmation.By);
            else
                open.Asker.Tell(CrmLog.NoCrm);
        }
        else if (confirmation.IsSettled)
        {
            Refuse(node, confirmation.RefusalReason);
        }
    }

    public void OnTick()
    {
        foreach (var (node, open) in _open.Where(c => c.Value.Confirmation.IsLate(crm.Now)).ToList())
            Refuse(node, open.Confirmation.RefusalReason);
    }

    public void OnDeposed()
    {
        foreach (var node in _open.Keys.ToList())
            Refuse(node, "the CRM lost leadership before it could commit the confirmation; repeat the command");
    }

    private LoseNode? LossBy(ConfirmOff request) => log.HasAuthority
        ? LostNodes.ByConfirmation(
            log.Projected, new Boot(request.Node, request.Boot), observer.Current(), crm.Settings)
        : null;

    public void AskVoters(ConfirmOff request, IActorRef asker)
    {
        if (!log.HasAuthority || log.Committed.Configuration is not { } configuration)
        {
            asker.Tell(CrmLog.NoCrm);
            return;
        }

        if (LossBy(request) is { } loss && log.Offer([loss]) is not null)
        {
            // Voters attest only a denial that they know is committed. They learn that from the next heartbeat.
            var wait = log.Settings.HeartbeatInterval * 1.5;
            actor.Timers.StartSingleTimer(request, new DenialSent(request, asker), wait);
            return;
        }

        var state = log.Committed;
        if (Confirmation.Refusal(state, request.Node, request.Boot) is { } refusal)
        {
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
            return;
        }

        if (Confirmation.IsNeedless(state, request.Node))
        {
            asker.Tell(new CommandAccepted(state.AppliedIndex));
            return;
        }

        Refuse(request.Node, Confirmation.Superseded);
        var confirmation = Confirmation.Of(state, request.Node, request.By, log.Epoch, crm.Now);
        _open[request.Node] = (confirmation with { IsForced = request.IsForced }, asker);
        foreach (var voter in configuration.Voters.Keys.Where(crm.Node.Nodes.ContainsKey))
            crm.Tell(voter, ActorNames.Grants, confirmation.Question);
    }

    private void Refuse(NodeName node, string reason)
    {
        if (_open.Remove(node, out var open))
            open.Asker.Tell(new CommandRefused(reason));
    }
}
