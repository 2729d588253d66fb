using Akka.Actor;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>No CRM answered in time. <c>IfLate</c> is the reply to use if no more specific cause is found.</summary>
internal sealed record Unanswered(IActorRef Asker, object Message, CommandRefused IfLate)
    : INoSerializationVerificationNeeded;

/// <summary>Forwards one command or query to the active CRM, and returns the reply to the asker.</summary>
/// <remarks>
/// <c>Ask</c> is unsafe here, because every actor system numbers its reply addresses from the start. If the CRM was
/// suspended while this node restarted its actor system, its reply to an old command could reach a new asker, who would
/// take an uncommitted command for committed. An actor's address is never reused.
/// </remarks>
internal sealed class CrmRequestActor : ReceiveActor
{
    private readonly IActorRef _crm;
    private readonly object _message;
    private readonly TimeSpan _timeout;

    /// <summary>
    /// On a timeout, notifies <paramref name="timeoutHandler"/>, which finds out the cause. Without one, it replies
    /// with <paramref name="ifLate"/>.
    /// </summary>
    public CrmRequestActor(
        IActorRef crm, object message, TimeSpan timeout, IActorRef asker, CommandRefused ifLate,
        IActorRef? timeoutHandler)
    {
        (_crm, _message, _timeout) = (crm, message, timeout);
        object late = timeoutHandler is null ? ifLate : new Unanswered(asker, message, ifLate);
        Receive<ReceiveTimeout>(_ => Return(timeoutHandler ?? asker, late));
        // Like any message, it restarts the timeout.
        Receive<CommandPending>(_ => { });
        ReceiveAny(answer => Return(asker, answer));

        void Return(IActorRef to, object answer)
        {
            to.Tell(answer);
            Context.Stop(Self);
        }
    }

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(_timeout);
        _crm.Tell(_message);
    }
}
