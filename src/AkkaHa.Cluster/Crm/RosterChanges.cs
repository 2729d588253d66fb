using Akka.Actor;
using AkkaHa.Cluster.Membership;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>Commits configuration changes, adds and removes nodes, and updates the voters to match.</summary>
internal sealed class RosterChanges(CrmContext crm, CrmLog log, CrmObserver observer, VoterChanges voters)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private TimeSpan _nextTry;

    public static CommandRefused NotUpgraded { get; } =
        new("Not all nodes have joined with this version of AkkaHa. Upgrade them first.") { IsInputWrong = true };

    public static CommittedConfig Describe(ClusterState state) => new(
        state.ConfigRevision,
        state.Configuration?.Generation ?? 0,
        [.. state.Roster.Removed.Where(node => !state.KnowsNode(node))]);

    public void OnCommit(Submit submit, MembershipView view, IActorRef asker)
    {
        if (Refusal(view, except: null) is { } refused)
            asker.Tell(refused);
        else if (ClusterStateMachine.Refusal(log.Projected, submit.Command) is { } reason)
            asker.Tell(BadInput(reason));
        else
            log.Offer([submit.Command], asker, submit.By);
    }

    public void OnChangeNode(ChangeNode request, MembershipView view, IActorRef asker)
    {
        var name = request.Node;
        var isInLog = log.Projected.KnowsNode(name) || log.Projected.Roster.Removed.Contains(name);
        if (Refusal(view, request.Removes && !view.Members.Contains(name) ? name : null) is { } refused)
            asker.Tell(refused);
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
    }

    private static CommandRefused BadInput(string reason) => new(reason) { IsInputWrong = true };

    private object Remove(ChangeNode request)
    {
        var step = NodeRemoval.Next(log.Committed, request.Node, observer.Current());
        if (step.Command is { } command && ClusterStateMachine.Refusal(log.Projected, command) is null)
            log.Offer([command], ActorRefs.Nobody, request.By);
        return step.Refusal is { } reason ? BadInput(reason) : new NodeChangeProgress(step.WaitsFor ?? "");
    }

    // A replica of the previous release would stall on these log commands.
    private CommandRefused? Refusal(MembershipView view, NodeName? except)
    {
        var needed = crm.Node.Nodes.Keys.Except(log.Committed.Roster.Removed).Where(node => node != except);
        return !log.HasAuthority ? CrmLog.NoCrm
            : log.Committed.ExemptsHosts || view.Upgraded.IsSupersetOf(needed) ? null
            : NotUpgraded;
    }
}
