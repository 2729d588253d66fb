using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Adds, removes and repairs voters, and compacts the leader's log.</summary>
internal sealed class VoterChanges(CrmContext crm, CrmLog log, CrmObserver observer, StateChecks checks)
{
    private const long GenesisIndex = 0;

    private static readonly TimeSpan UpkeepInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _logger = crm.Actor.GetLogger();
    private readonly SortedDictionary<NodeName, (NewVoter Voter, IActorRef Asker)> _newVoters = [];
    private ImmutableSortedSet<NodeName> _reportedSilent = [];
    private TimeSpan _lastUpkeep;

    public ImmutableSortedSet<NodeName> Silent => log.IsLeading
        ? log.Leader!.Silent(observer.Observed.ReachedSince, crm.Now, SilentVotes.LimitFor(crm.Node.Times.AuthorityTtl))
            .Union(log.Leader.Damaged(crm.Now, SilentVotes.Limit))
            .Union(SilentVotes.Unwritable(
                observer.Observed.Reports, log.Leader.Voters.Keys.Intersect(observer.Observed.Reached)))
        : [];

    public VotersReply Describe()
    {
        var voters = log.Leader?.Voters.ToImmutableSortedDictionary(v => v.Key, v => v.Value.Summary(log.Leader.CommitIndex));
        return new(voters ?? ImmutableSortedDictionary<NodeName, string>.Empty, log.WaitsFor) { Silent = Silent };
    }

    public void ReportSilent()
    {
        var (silent, reports) = (Silent, observer.Observed.Reports.Values);
        foreach (var node in silent.Except(_reportedSilent))
            crm.Record(EventKinds.VoteSilent, node.Value, SilentVotes.Text(node, reports), log.Epoch);
        _reportedSilent = silent;
    }

    public void OnInit(IActorRef asker)
    {
        if (Leader.RefuseGenesis(log.Leader) is { } refusal)
        {
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = log.Leader?.Configuration is not null });
            return;
        }

        log.Feed(new ForceGenesis());
        if (log.Leader?.Configuration is not null)
            log.ReplyAfter(GenesisIndex, asker, by: "");
        else
            asker.Tell(new CommandRefused(log.Leader?.WaitsFor() ?? "the CRM lost leadership"));
    }

    public void OnChangeVoter(ChangeVoter request, IActorRef asker)
    {
        if (!log.HasAuthority || log.Leader!.Configuration is not { } configuration)
        {
            asker.Tell(CrmLog.NoCrm);
            return;
        }

        var (isAdded, isRemoved) = (request.Change == VoterChange.Add, request.Change == VoterChange.Remove);
        var refusal = ConfigurationChange.RefuseFor(
            configuration, request.Node, isAdded, isRemoved, crm.Node.Self, crm.Node.Nodes.Keys);
        if (refusal is not null)
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
        else if (isRemoved)
            Propose(VoterUpkeep.Without(configuration, request.Node), asker);
        else if (_newVoters.TryAdd(request.Node, (new NewVoter(crm.Now), asker)))
            crm.Tell(request.Node, ActorNames.Replica, ReplicaIdentityRequest.Instance);
        else
            asker.Tell(new CommandRefused(NewVoter.AlreadyInProgress(request.Node)));
    }

    public void OnReplicaIdentity(ReplicaIdentity identity, IActorRef replica)
    {
        if (!_newVoters.Remove(identity.Node, out var wanted))
            return;
        if (!log.HasAuthority || log.Leader!.Configuration is not { } configuration)
        {
            wanted.Asker.Tell(CrmLog.NoCrm);
            return;
        }

        if (NewVoter.Refusal(configuration, identity.Node, identity.ClusterId) is { } refusal)
        {
            wanted.Asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
            return;
        }

        var voter = new Voter(identity.Node, identity.Replica, identity.StartCounter);
        var (next, repair) = wanted.Voter.Identified(log.Leader, voter);
        if (repair is VoterRepair.Replace replace)
        {
            Propose(replace.Change, wanted.Asker);
            return;
        }

        _newVoters[identity.Node] = (next, wanted.Asker);
        replica.Tell(((VoterRepair.Reset)repair).Request);
        replica.Tell(ReplicaIdentityRequest.Instance);
    }

    public void OnTick()
    {
        foreach (var (node, wanted) in _newVoters.Where(v => v.Value.Voter.IsLate(crm.Now)).ToList())
        {
            _newVoters.Remove(node);
            wanted.Asker.Tell(new CommandRefused(
                $"the replica of {node} does not respond. Check that its daemon is running and can write to its "
                + "akkaha.data-directory."));
        }

        if (!log.HasAuthority || crm.Now - _lastUpkeep < UpkeepInterval)
            return;
        _lastUpkeep = crm.Now;
        if (VoterUpkeep.ShouldCompact(log.Leader!, log.Settings))
            log.Feed(new Compact(log.Leader!.CommitIndex, log.Committed));
        if (!checks.IsConfirmed)
            return;
        foreach (var repair in VoterUpkeep.Next(log.Leader!, crm.Now))
        {
            switch (repair)
            {
                case VoterRepair.Reset reset:
                    crm.Tell(reset.Node, ActorNames.Replica, reset.Request);
                    break;
                case VoterRepair.Replace replace:
                    _logger.Warning("{0}: {1} gets its vote back with its current replica", crm.Node.Self, replace.Node);
                    log.Offer([replace.Change]);
                    break;
                default:
                    throw new InvariantViolation($"unknown voter repair {repair.GetType().Name}");
            }
        }
    }

    private void Propose(SetConfiguration change, IActorRef asker)
    {
        if (log.Leader!.Refusal(change, crm.Now) is { } refusal)
            asker.Tell(new CommandRefused(refusal));
        else
            log.Offer([change], asker, by: "");
    }
}
