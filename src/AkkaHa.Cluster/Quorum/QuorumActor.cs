using Akka.Actor;
using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Log;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Quorum;

/// <summary>Handles operators' quorum queries and commands on every node, even without quorum.</summary>
internal sealed class QuorumActor : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly LogSettings _settings;
    private readonly FenceDevices _fencing;
    private readonly IActorRef _crm;
    private MembershipView _view = MembershipView.Empty;

    public QuorumActor(LocalNode node, LogSettings settings, FenceDevices fencing, IActorRef crm, IActorRef membership)
    {
        (_node, _settings, _fencing, _crm) = (node, settings, fencing, crm);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<MembershipView>(view => _view = view);
        Receive<QuorumRequest>(_ =>
        {
            var (asker, view) = (Sender, _view);
            Context.ActorOf(Props.Create(() => new QuorumInquiry(_node, _crm, view, asker)));
        });
        Receive<ForceExpected>(OnForceExpected);
        Receive<InitCluster>(Command);
        Receive<ChangeVoter>(Command);
    }

    private void OnForceExpected(ForceExpected command)
    {
        const string Name = "generation";
        var asker = Sender;
        if (Context.Child(Name).IsNobody())
            Context.ActorOf(Props.Create(() => new GenerationActor(_node, _settings, _fencing, command, asker)), Name);
        else
            asker.Tell(new CommandRefused($"{_node.Self}: another quorum command is already in progress."));
    }

    private void Command(IQuorumRequest request)
    {
        var (asker, timeout) = (Sender, _node.Times.AuthorityTtl + _node.Times.StatusTimeout);
        var late = new CommandRefused(
            $"{_node.Self}: no CRM answered, and the command may or may not be committed. "
            + "Check 'akkaha quorum status' before retrying.")
        {
            MayBeCommitted = true,
        };
        Context.ActorOf(Props.Create(() => new CrmRequestActor(_crm, request, timeout, asker, late, null)));
    }
}
