using Akka.Actor;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Credentials;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Commits configuration changes, adds and removes nodes, and updates the voters to match.</summary>
internal sealed class RosterChanges(CrmContext crm, CrmLog log, CrmObserver observer, VoterChanges voters)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _nextTry;

    public static CommittedConfig Describe(ClusterState state) => new(
        state.ConfigRevision,
        state.Configuration?.Generation ?? 0,
        [.. state.Roster.Removed.Where(node => !state.KnowsNode(node))]);

    public void OnCommit(Submit submit, IActorRef asker)
    {
        if (!log.HasAuthority)
            asker.Tell(CrmLog.NoCrm);
        else if (ClusterStateMachine.Refusal(log.Projected, submit.Command) is { } reason)
            asker.Tell(BadInput(reason));
        else
            log.Offer([submit.Command], asker, submit.By);
    }

    public void OnChangeNode(ChangeNode request, IActorRef asker)
    {
        var name = request.Node;
        var isInLog = log.Projected.KnowsNode(name) || log.Projected.Roster.Removed.Contains(name);
        if (!log.HasAuthority)
            asker.Tell(CrmLog.NoCrm);
        else if (!crm.Node.Nodes.ContainsKey(name) && !(request.Removes && isInLog))
            asker.Tell(BadInput($"{name} is not in akkaha.nodes ({string.Join(", ", crm.Node.Nodes.Keys)})."));
        else if (request.Removes)
            asker.Tell(Remove(request));
        else
            log.Offer([new AddNode(name, crm.Node.Voters.Contains(name))], asker, request.By);
    }

    public void OnTick()
    {
        if (!log.HasAuthority || crm.Now < _nextTry)
            return;
        _nextTry = crm.Now + RetryInterval;
        var state = log.Projected;
        var due = state.Roster.Removed.Where(state.KnowsNode).Select(node => new ChangeVoter(VoterChange.Remove, node))
            .Concat(state.Roster.Joining.Intersect(observer.Observed.Reached).Select(n => new ChangeVoter(VoterChange.Add, n)));
        if (due.FirstOrDefault() is { } change)
            voters.OnChangeVoter(change, ActorRefs.Nobody);
        // In case 'node remove' was interrupted.
        foreach (var node in state.Roster.Removed.Where(state.Credentials.Nodes.ContainsKey))
        {
            if (log.HasAuthority
                && NodeRemoval.Next(state, node, observer.Current()).Command is RetireCertificate retire)
                log.Offer([retire], ActorRefs.Nobody, by: "");
        }
    }

    private static CommandRefused BadInput(string reason) => new(reason) { IsInputWrong = true };

    private object Remove(ChangeNode request)
    {
        var seen = observer.Current();
        var step = NodeRemoval.Next(log.Committed, request.Node, seen);
        if (step.Command is { } command && ClusterStateMachine.Refusal(log.Projected, command) is null)
        {
            if (!request.AllowsDowntime
                && Downtime.Refusal(log.Projected, [command], seen, crm.Settings.Placement) is { } downtime)
                return BadInput(downtime);
            log.Offer([command], ActorRefs.Nobody, request.By);
        }

        return step.Refusal is { } reason ? BadInput(reason) : new NodeChangeProgress(step.WaitsFor ?? "");
    }
}
