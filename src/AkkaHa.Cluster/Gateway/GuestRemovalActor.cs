using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>
/// Holds back the CRM's answer to a removal until the hosts have handed the guest back to its platform. A script can
/// then change or undefine it at once.
/// </summary>
internal sealed class GuestRemovalActor : ReceiveActor
{
    /// <summary>With the commit, this stays within the client's timeout.</summary>
    private static readonly TimeSpan ReleaseTimeout = TimeSpan.FromSeconds(5);

    public GuestRemovalActor(LocalNode node, IReadOnlyCollection<NodeName> hosts, ResourceId id, IActorRef asker)
    {
        var awaited = hosts.Count;
        Receive<CommandAccepted>(_ => awaited > 0, accepted =>
        {
            foreach (var host in hosts)
                Context.ActorSelection(node.PathOn(host, ActorNames.Lrm)).Tell(new ReleaseRequest(id));
            Context.SetReceiveTimeout(ReleaseTimeout);
            Become(() =>
            {
                Receive<ReleaseReply>(_ =>
                {
                    if (--awaited == 0)
                        Answer(accepted);
                });
                Receive<ReceiveTimeout>(_ => Answer(accepted));
            });
        });
        ReceiveAny(Answer);

        void Answer(object answer)
        {
            asker.Tell(answer, ActorRefs.NoSender);
            Context.Stop(Self);
        }
    }
}
