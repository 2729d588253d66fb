using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.ConfigSync;

/// <summary>
/// One change of the shared files: every reachable node stages them, the log commits, the nodes install.
/// </summary>
/// <remarks>If this actor dies after the commit, the nodes learn of it from the CRM.</remarks>
internal sealed class ConfigTransaction : UntypedActor
{
    // Validation includes probes of new storages.
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(20);

    private readonly LocalNode _node;
    private readonly IConfigStore _store;
    private readonly IActorRef _crm;
    private readonly MembershipView _view;
    private readonly ChangeConfig _request;
    private readonly IActorRef _asker;
    private ImmutableSortedSet<NodeName> _participants = [];
    private ImmutableList<NodeName> _absent = [];

    public ConfigTransaction(
        LocalNode node, IConfigStore store, IActorRef crm, MembershipView view, ChangeConfig request, IActorRef asker)
    {
        (_node, _store, _crm, _view, _request, _asker) = (node, store, crm, view, request, asker);
    }

    protected override void PreStart() =>
        _store.RunAsync(() => _store.Propose(_request)).PipeTo(Self, Self, failure: ConfigActor.Refused);

    protected override void OnReceive(object message)
    {
        if (message is not ConfigProposal proposal)
            Finish(message);
        else
            AskCrm<CommittedConfig>(new CommittedConfigRequest(), committed => Stage(proposal, committed));
    }

    private void Stage(ConfigProposal proposal, CommittedConfig committed)
    {
        var staying = _node.Nodes.Keys.Except(proposal.Change.RemovedNodes).ToList();
        _participants = _view.Reachable.Intersect(staying).Add(_node.Self);
        _absent = [.. staying.Except(_participants)];
        // After a restore, the files can be ahead of the log.
        var revision = new ConfigRevision(
            Math.Max(committed.Generation, proposal.Base.Generation),
            Math.Max(committed.Revision.Number, proposal.Base.Number) + 1,
            _node.NewUuid());
        AskNodes(new StageConfig(new(revision, proposal.Files), committed.Revision, _request.IsDryRun), staged =>
        {
            var commit = new Submit(new CommitConfig(revision, proposal.Change with { Disruptions = [] }))
            {
                By = _request.By,
            };
            if (Refusal(staged, proposal.Base) is { } refusal)
                Finish(refusal with { Reason = $"{refusal.Reason}\nNothing was changed." });
            else if (_request.IsDryRun)
                Check(proposal.Change, () => Finish(new ConfigReport(null, staged, _absent)));
            else if (staged.TrueForAll(result => result.Changes.IsEmpty))
                Finish(new ConfigReport(null, staged, _absent));
            else if (proposal.Change.Disruptions.IsEmpty)
                Commit();
            else
                Check(proposal.Change, Commit);

            void Commit() => AskCrm<CommandAccepted>(commit, _ => Install(revision, staged));
        });
    }

    private CommandRefused? Refusal(ImmutableList<NodeConfigResult> staged, ConfigRevision basis)
    {
        var errors = staged.Where(result => result.Error is not null).GroupBy(r => r.Error, r => r.Node)
            .Select(same => $"Rejected by {string.Join(", ", same)}: {same.Key}").ToList();
        if (errors.Count > 0)
            return new(string.Join('\n', errors)) { IsInputWrong = true };
        if (Silent(staged) is { IsEmpty: false } silent)
            return new($"{string.Join(", ", silent)} did not answer. Try again.");
        return staged.Exists(result => result.Revision.IsAfter(basis))
            ? new($"{_node.Self} is catching up with a newer configuration. Try again in a few seconds.")
            : null;
    }

    private void Check(ConfigChange change, Action next)
    {
        SetReceiveTimeout(_node.Times.StatusTimeout);
        Context.Local(ActorNames.Replica).Tell(ReplicaStatusRequest.Instance);
        Become(answer =>
        {
            var reason = answer is ReplicaStatus replica
                ? change.Refusal(replica.Committed)
                : change.Disruptions.FirstOrDefault()?.Text;
            if (reason is null)
                next();
            else
                Finish(new CommandRefused(reason) { IsInputWrong = true });
        });
    }

    private void Install(ConfigRevision revision, ImmutableList<NodeConfigResult> staged) =>
        AskNodes(new InstallConfig(revision), installed =>
        {
            var results = staged.Join(
                installed, s => s.Node, i => i.Node, (s, i) => s with { Revision = i.Revision, Error = i.Error });
            Finish(new ConfigReport(revision.Number, [.. results], _absent.AddRange(Silent(installed))));
        });

    private ImmutableSortedSet<NodeName> Silent(ImmutableList<NodeConfigResult> results) =>
        _participants.Except(results.Select(result => result.Node));

    private void AskCrm<T>(object message, Action<T> next)
    {
        var late = message is Submit
            ? new CommandRefused("No CRM answered. Run 'akkaha config show' to see whether the change was committed.")
            : new CommandRefused("No CRM answered, and nothing was changed. See 'akkaha status'.");
        SetReceiveTimeout(_node.Times.AuthorityTtl + _node.Times.StatusTimeout);
        _crm.Tell(message);
        Become(answer =>
        {
            if (answer is T expected)
                next(expected);
            else
                Finish(answer as CommandRefused ?? late with { MayBeCommitted = message is Submit });
        });
    }

    private void AskNodes(object message, Action<ImmutableList<NodeConfigResult>> next)
    {
        var results = new SortedDictionary<NodeName, NodeConfigResult>();
        SetReceiveTimeout(NodeTimeout);
        foreach (var node in _participants)
            Context.ActorSelection(_node.PathOn(node, ActorNames.Config)).Tell(message);
        Become(answer =>
        {
            if (answer is NodeConfigResult result)
                results[result.Node] = result;
            if (answer is ReceiveTimeout || results.Count == _participants.Count)
                next([.. results.Values]);
        });
    }

    private void Finish(object answer)
    {
        _asker.Tell(answer);
        Context.Stop(Self);
    }
}
