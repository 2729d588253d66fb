using Akka.Actor;
using AkkaHa.Cluster.Crm;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>
/// Adopts a running guest (<see cref="TakeOver"/>), coordinating its hypervisor, the CRM and the operator.
/// </summary>
internal sealed class GuestAdoptionActor : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly IActorRef _crm;
    private Submit _submit;
    private readonly AddResource _add;
    private readonly IActorRef _asker;
    private TakeOver _adoption;

    /// <summary><paramref name="add"/> is the submitted command, and names the node where the guest runs.</summary>
    public GuestAdoptionActor(LocalNode node, IActorRef crm, Submit submit, AddResource add, IActorRef asker)
    {
        (_node, _crm) = (node, crm);
        _submit = submit with { TakesOver = false };
        _add = add;
        _asker = asker;
        _adoption = new TakeOver(add.Node!.Value);
        Receive<HandOverReply>(reply => reply.Step == HandOverStep.Hold, reply => OnHeld(reply.Outcome));
        Receive<CommandAccepted>(accepted => Take(_adoption.Added(), accepted));
        Receive<CommandRefused>(refused => Take(_adoption.Refused(refused.MayBeCommitted), refused));
        Receive<HandOverReply>(_ => { });
        Receive<ReceiveTimeout>(_ => Take(_adoption.Late()));
    }

    protected override void PreStart()
    {
        // The driver makes several calls for each snapshot. The client must still get the answer in time.
        Context.SetReceiveTimeout(FoundGuestsRequest.ClientTimeout - _node.Times.AuthorityTtl - (2 * _node.Times.StatusTimeout));
        RequestStep(HandOverStep.Hold);
    }

    // The driver's definition is complete and current. The client's is at best a summary from a moment ago.
    private void OnHeld(HandOverOutcome outcome)
    {
        if (outcome.Guest is { } guest)
            _submit = _submit with { Command = _add with { Definition = _add.Definition.WithGuest(guest) } };
        else if (_add.Definition.Driver is { IsFollowed: true })
            outcome = outcome with { Problem = outcome.Problem ?? "it is no longer defined there" };
        Take(_adoption.Held(outcome, _add.Definition));
    }

    private void Take(Step<TakeOver, TakeOverEffect> step, object? answer = null)
    {
        _adoption = step.Next;
        foreach (var effect in step.Effects)
            CarryOut(effect);
        if (answer is not null)
            _asker.Tell(answer, ActorRefs.NoSender);
    }

    private void CarryOut(TakeOverEffect effect)
    {
        switch (effect)
        {
            case TakeOverEffect.Ask ask:
                RequestStep(ask.Step);
                break;
            case TakeOverEffect.Add:
                Context.SetReceiveTimeout(null);
                var (crm, submit, self) = (_crm, _submit, Self);
                var timeout = _node.Times.AuthorityTtl + _node.Times.StatusTimeout;
                Context.ActorOf(Props.Create(() => new CrmRequestActor(crm, submit, timeout, self, Late, null)));
                break;
            case TakeOverEffect.Refuse refuse:
                _asker.Tell(Refused(refuse.Why), ActorRefs.NoSender);
                break;
            case TakeOverEffect.Wait:
                Context.SetReceiveTimeout(TakeOver.LatestReply);
                break;
            case TakeOverEffect.End:
                Context.Stop(Self);
                break;
            default:
                throw new InvariantViolation($"the taking over of a guest cannot carry out {effect}");
        }
    }

    private CommandRefused Late => Refused(
        "no CRM answered, and the guest may or may not have been added. Check 'akkaha status' before retrying") with
    {
        MayBeCommitted = true,
    };

    private CommandRefused Refused(string why) => new($"{_add.Definition.Id}: {why}.");

    private void RequestStep(HandOverStep step) =>
        Context.ActorSelection(_node.PathOn(_add.Node!.Value, ActorNames.Lrm))
            .Tell(new HandOverRequest(_add.Definition.Uuid, step));
}
