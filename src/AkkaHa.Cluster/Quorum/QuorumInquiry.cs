using Akka.Actor;
using AkkaHa.Cluster.Bootstrap;
using AkkaHa.Cluster.Downing;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Quorum;

/// <summary>Collects the parts of one <c>quorum status</c> reply. On a timeout it replies with what it has.</summary>
internal sealed class QuorumInquiry : ReceiveActor
{
    private readonly LocalNode _node;
    private readonly IActorRef _crm;
    private readonly MembershipView _view;
    private readonly IActorRef _asker;
    private BootstrapStatus? _bootstrap;
    private ReplicaStatus? _replica;
    private ResolverStatus? _resolver;
    private VotersReply? _voters;

    public QuorumInquiry(LocalNode node, IActorRef crm, MembershipView view, IActorRef asker)
    {
        (_node, _crm, _view, _asker) = (node, crm, view, asker);
        Receive<BootstrapStatus>(m => Collect(() => _bootstrap = m));
        Receive<ReplicaStatus>(m => Collect(() => _replica = m));
        Receive<ResolverStatus>(m => Collect(() => _resolver = m));
        Receive<VotersReply>(m => Collect(() => _voters = m));
        Receive<ReceiveTimeout>(_ => Answer());
    }

    protected override void PreStart()
    {
        Context.SetReceiveTimeout(_node.Times.StatusTimeout);
        Context.Local(ActorNames.Bootstrap).Tell(BootstrapStatusRequest.Instance);
        Context.Local(ActorNames.Replica).Tell(ReplicaStatusRequest.Instance);
        Context.Local(ActorNames.Resolver).Tell(ResolverStatusRequest.Instance);
        _crm.Tell(VotersRequest.Instance);
    }

    private void Collect(Action take)
    {
        take();
        if (_bootstrap is not null && _replica is not null && _resolver is not null && _voters is not null)
            Answer();
    }

    private void Answer()
    {
        var electorate = _bootstrap?.Electorate ?? Electorate.Of(_replica?.Configuration, _node.Voters);
        var reachable = SilentVotes.Without(_view.Reachable.Add(_node.Self), _voters?.Silent);
        var isQuorate = _bootstrap?.Standing == FormationStanding.Quorate;
        _asker.Tell(new QuorumStatus
        {
            AnsweredBy = _node.Self,
            ClusterId = _replica?.Configuration?.ClusterId ?? Guid.Empty,
            Electorate = electorate,
            IsQuorate = isQuorate,
            Votes = isQuorate ? electorate.VotesOf(reachable) : _bootstrap?.Votes ?? 0,
            WaitsFor = isQuorate
                ? _voters?.WaitsFor ?? "no CRM is active yet"
                : _bootstrap?.WaitsFor ?? "the status query on this node timed out",
            Resolver = _resolver?.Verdict ?? "the resolver does not respond",
            OwnReplica = _replica is null
                ? "does not respond: it is recovering, or its disk is failing"
                : VoteProblems.OwnReplica(
                    _node.Self, electorate.Voters, isQuorate, _replica.Learns?.Describe(),
                    _replica.Configuration is null ? null : _replica.Committed.AppliedIndex),
            Voters =
            [
                .. electorate.Voters.Select(n => new VoterStatus(
                    n, reachable.Contains(n), _node.Arbiters.Contains(n), _voters?.Replicas.GetValueOrDefault(n) ?? "")
                {
                    IsDamaged = !isQuorate && _bootstrap?.Damaged.Contains(n) == true,
                    IsIntact = !isQuorate && _bootstrap?.Reachable.Contains(n) == true,
                }),
            ],
        });
        Context.Stop(Self);
    }
}
