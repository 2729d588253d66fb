using System.Collections.Immutable;
using Akka.Actor;
using AkkaHa.Cluster.Bootstrap;
using AkkaHa.Cluster.Crm;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.Lrm;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Membership;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Core.State;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Gateway;

/// <summary>
/// Answers operators on every node, and forwards to the CRM what needs it. If no CRM replies in time, the status comes
/// from the local replica, is marked stale, and says what the node is waiting for.
/// </summary>
/// <remarks>Each step of a reply is a separate message, so that the simulation also controls their order.</remarks>
internal sealed class GatewayActor : ReceiveActor
{
    private sealed record Formed(IActorRef Asker, BootstrapStatus Bootstrap);

    private sealed record CrmAnswered(IActorRef Asker, StatusReply Status);

    private sealed record AnswerLocally(IActorRef Asker, string WaitsFor, BootstrapStatus? Bootstrap);

    private sealed record LocalGuests(AnswerLocally Request, ImmutableSortedDictionary<ResourceId, GuestReport>? Guests);

    private sealed record Diagnosed(Unanswered Unanswered, CommandRefused? NoQuorum);

    // A newly started LRM first scans for running guests. The status must not wait for that.
    private static readonly TimeSpan LrmTimeout = TimeSpan.FromMilliseconds(300);

    private const string NoCrm = "no CRM is active yet; waiting for the election";

    private readonly LocalNode _node;
    private readonly StatusReport _status;
    private readonly ILeaseGuard _guard;
    private readonly IActorRef _crm;
    private readonly IActorRef _replica;
    private readonly IActorRef _bootstrap;
    private readonly IActorRef _events;
    private MembershipView _view = MembershipView.Empty;

    public GatewayActor(
        LocalNode node, StatusReport status, ILeaseGuard guard, Func<Task<ChecklistReply>>? checklist, IActorRef crm,
        IActorRef replica, IActorRef bootstrap, IActorRef membership, IActorRef events, IActorRef fenceTest)
    {
        (_node, _status, _guard, _crm, _replica, _bootstrap, _events) =
            (node, status, guard, crm, replica, bootstrap, events);
        membership.Tell(WatchMembership.Instance, Self);
        Receive<MembershipView>(view => _view = view);
        Receive<AnnouncedProblems>(m =>
            status.Concerns?.Take(m, Context.System.Scheduler.Now, Context.System.Scheduler.MonotonicClock));
        Receive<EventsRequest>(_events.Forward);
        Receive<HistoryRequest>(request =>
        {
            var (asker, reachable) = (Sender, _view.Reachable);
            Context.ActorOf(Props.Create(() => new HistoryInquiry(_node, request, reachable, asker)));
        });
        Receive<OutageQuery>(_ => replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, node.Times.StatusTimeout)
            .PipeTo(
                Sender, Self, own => new OutageReply(own.Committed.Outages),
                _ => new CommandRefused($"{node.Self}: its replica of the state log is busy; try again in a moment")));
        Receive<IQuorumRequest>(request => Context.Local(ActorNames.Quorum).Tell(request, Sender));
        Receive<IConfigRequest>(request => Context.Local(ActorNames.Config).Tell(request, Sender));
        Receive<ChangeNode>(Order);
        Receive<StorageStatusRequest>(request => Context.Local(ActorNames.Storage).Tell(request, Sender));
        Receive<FenceTestRequest>(_ => _view.Reachable.Any(IsPeer), TestFencing);
        Receive<FenceTestRequest>(fenceTest.Forward);
        Receive<LastFenceTestRequest>(fenceTest.Forward);
        Receive<FoundGuestsRequest>(_ => FindGuests(Sender));
        Receive<ReadinessRequest>(request => CheckGuests(request, Sender));
        Receive<IHostRequest>(Forward);
        Receive<CredentialsQuery>(Ask);
        Receive<Submit>(submit => submit.TakesOver, Adopt);
        Receive<Submit>(submit => submit.Command is RemoveResource, Remove);
        Receive<Submit>(Order);
        Receive<ConfirmOff>(confirmation => OrderAfter(Confirmation.DeviceTimeout, confirmation));
        Receive<ResourceQuery>(Ask);
        Receive<ExplainRequest>(Ask);
        Receive<PlanRequest>(Ask);
        Receive<DrillQuery>(Ask);
        Receive<RehearsalQuery>(Ask);
        Receive<RecoveryQuery>(Ask);
        Receive<ScreenshotRequest>(FetchScreenshot);
        Receive<RollingQuery>(Ask);
        Receive<ShutdownQuery>(Ask);
        Receive<OptionsQuery>(Ask);
        Receive<ActivityQuery>(Ask);
        Receive<ProtectionQuery>(Ask);
        Receive<RebalanceRequest>(request => request.Applies, Order);
        Receive<RebalanceRequest>(Ask);
        Receive<ChecklistQuery>(_ => checklist?.Invoke()
            .PipeTo(Sender, failure: e => new CommandRefused($"{_node.Self} could not run its checks: {e.Message}")));
        Receive<GuardReport>(Ask);
        Receive<PermitRequest>(Ask);
        Receive<StatusRequest>(_ => AskBootstrap(Sender));
        Receive<Formed>(AskCrm);
        Receive<CrmAnswered>(m => m.Asker.Tell(m.Status));
        Receive<AnswerLocally>(AskLrm);
        Receive<LocalGuests>(AskReplica);
        Receive<Unanswered>(Diagnose);
        Receive<Diagnosed>(Answer);
    }

    private bool IsPeer(NodeName node) => node != _node.Self && _node.Nodes.ContainsKey(node);

    private void TestFencing(FenceTestRequest request)
    {
        var (asker, peers) = (Sender, _view.Reachable.Where(IsPeer).OrderBy(_node.Arbiters.Contains).ToImmutableList());
        Context.ActorOf(Props.Create(() => new FenceTestInquiry(_node, request, peers, asker)));
    }

    private void FindGuests(IActorRef asker)
    {
        var members = _view.Members.Add(_node.Self).Except(_node.Arbiters);
        Action<ImmutableList<OwnGuests>> end = answers => asker.Tell(
            new FoundGuestsReport([.. answers.OrderBy(a => a.Node)], [.. members.Except(answers.Select(a => a.Node))]),
            ActorRefs.NoSender);
        Context.ActorOf(Props.Create(
            () => new MemberInquiry<OwnGuests>(_node, members, ActorNames.Lrm, OwnGuestsRequest.Instance, end)));
    }

    private void CheckGuests(ReadinessRequest request, IActorRef asker)
    {
        var hosts = _node.Nodes.Keys.Except(_node.Arbiters).ToList();
        var asked = _view.Reachable.Add(_node.Self).Intersect(hosts);
        Action<ImmutableList<NodeReadiness>> end = answers => asker.Tell(
            new ReadinessReport([.. answers.OrderBy(a => a.Node)], [.. hosts.Except(answers.Select(a => a.Node))]),
            ActorRefs.NoSender);
        Context.ActorOf(Props.Create(() => new MemberInquiry<NodeReadiness>(_node, asked, ActorNames.Lrm, request, end)));
    }

    private void Adopt(Submit submit)
    {
        var (asker, add) = (Sender, submit.Command as AddResource);
        if (Core.Node.TakeOver.Refusal(add?.Node, _node.Nodes.Keys) is { } refusal)
            asker.Tell(new CommandRefused(refusal) { IsInputWrong = true });
        else
            Context.ActorOf(Props.Create(() => new GuestAdoptionActor(_node, _crm, submit, add!, asker)));
    }

    private void Remove(Submit submit)
    {
        var (asker, id) = (Sender, ((RemoveResource)submit.Command).Id);
        var hosts = _view.Reachable.Intersect(_node.Nodes.Keys).Except(_node.Arbiters);
        var removal = Context.ActorOf(Props.Create(() => new GuestRemovalActor(_node, hosts, id, asker)));
        OrderAfter(TimeSpan.Zero, submit, removal);
    }

    /// <summary>No CRM answered. If this node lacks quorum, that is the cause, and its replica may be enough.</summary>
    private void Diagnose(Unanswered m) =>
        _bootstrap.Ask<BootstrapStatus>(BootstrapStatusRequest.Instance, _node.Times.StatusTimeout).PipeTo(
            Self, Self,
            bootstrap => new Diagnosed(m, bootstrap.Standing == FormationStanding.Quorate ? null : m.IfLate with
            {
                Reason = Submissions.Unanswered(_node.Self, bootstrap.WaitsFor, m.IfLate.MayBeCommitted),
            }),
            _ => new Diagnosed(m, null));

    private void Answer(Diagnosed m)
    {
        // Only a resource query can be answered from the log alone.
        if (m.NoQuorum is not { } refused || m.Unanswered.Message is not ResourceQuery query)
        {
            m.Unanswered.Asker.Tell(m.NoQuorum ?? m.Unanswered.IfLate);
            return;
        }

        _replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, _node.Times.StatusTimeout).PipeTo(
            m.Unanswered.Asker,
            Self,
            replica => PlacementAnswers.Of(query, replica.Committed) is ResourceReply known
                ? known with { IsStale = true }
                : refused,
            _ => refused);
    }

    private void Forward(IHostRequest request)
    {
        var node = request.Node;
        var unreachable = new CommandRefused($"{node} does not answer.") { MayBeCommitted = true };
        if (!_node.Nodes.ContainsKey(node))
            Sender.Tell(new CommandRefused($"{node} is not in akkaha.nodes.") { IsInputWrong = true });
        else if (node != _node.Self && _node.HasLinkProbe && !_node.HasAnswered(node)
            && !_view.Reachable.Contains(node))
            Sender.Tell(unreachable);
        else
        {
            // Shorter than the asker's timeout, so that the answer names the node.
            Context.ActorSelection(_node.PathOn(node, ActorNames.Host)).Ask<object>(request, request.Timeout * 0.8)
                .PipeTo(Sender, failure: _ => unreachable);
        }
    }

    private void FetchScreenshot(ScreenshotRequest request) => Context
        .ActorSelection(_node.PathOn(request.Node, ActorNames.Rehearsal))
        .Ask<object>(request, _node.Times.StatusTimeout)
        .PipeTo(Sender, failure: _ => new CommandRefused($"{request.Node} has the screenshot, and does not answer."));

    private void Order(object order) => OrderAfter(TimeSpan.Zero, order);

    private void OrderAfter(TimeSpan checks, object order, IActorRef? asker = null) => Send(
        asker ?? Sender, order, checks + _node.Times.AuthorityTtl + _node.Times.StatusTimeout,
        "no CRM answered, and the command may or may not be committed. Check 'akkaha status' before retrying.",
        mayBeCommitted: true);

    private void Ask(object question) =>
        Send(Sender, question, _node.Times.StatusTimeout, "no CRM answered; try again in a moment");

    private void Send(IActorRef asker, object message, TimeSpan timeout, string ifLate, bool mayBeCommitted = false)
    {
        var (late, self) = (new CommandRefused($"{_node.Self}: {ifLate}") { MayBeCommitted = mayBeCommitted }, Self);
        Context.ActorOf(Props.Create(() => new CrmRequestActor(_crm, message, timeout, asker, late, self)));
    }

    private void AskBootstrap(IActorRef asker) =>
        _bootstrap.Ask<BootstrapStatus>(BootstrapStatusRequest.Instance, _node.Times.StatusTimeout).PipeTo(
            Self,
            Self,
            status => new Formed(asker, status),
            _ => new AnswerLocally(asker, "the status query on this node timed out", null));

    private void AskCrm(Formed m)
    {
        if (m.Bootstrap.Standing != FormationStanding.Quorate)
        {
            AskLrm(new AnswerLocally(m.Asker, m.Bootstrap.WaitsFor, m.Bootstrap));
            return;
        }

        _crm.Ask<StatusReply>(StatusRequest.Instance, _node.Times.StatusTimeout).PipeTo(
            Self, Self,
            status => new CrmAnswered(m.Asker, _status.Relayed(status)),
            _ => new AnswerLocally(m.Asker, NoCrm, null));
    }

    /// <summary>The local LRM knows what runs on this node, even if the log is stale.</summary>
    private void AskLrm(AnswerLocally m)
    {
        if (_node.Arbiters.Contains(_node.Self))
        {
            AskReplica(new LocalGuests(m, null));
            return;
        }

        Context.Local(ActorNames.Lrm).Ask<GuestsReply>(GuestsRequest.Instance, LrmTimeout).PipeTo(
            Self, Self, reply => new LocalGuests(m, reply.Guests), _ => new LocalGuests(m, null));
    }

    private void AskReplica(LocalGuests local)
    {
        var (view, m, now) = (_view, local.Request, Context.System.Scheduler.Now);
        _replica.Ask<ReplicaStatus>(ReplicaStatusRequest.Instance, _node.Times.StatusTimeout).PipeTo(
            m.Asker,
            Self,
            replica => Stale(replica, view, local, now),
            _ => new CommandRefused(
                $"{_node.Self}: {m.WaitsFor}, and its replica of the state log is busy; try again in a moment"));
    }

    private StatusReply Stale(ReplicaStatus replica, MembershipView view, LocalGuests local, DateTimeOffset now)
    {
        var m = local.Request;
        var noFencing = ImmutableDictionary<NodeName, FenceProgress>.Empty;
        var status = _status.Of(replica.Committed, view, crm: null, observed: null, noFencing, now) with
        {
            IsStale = true,
            WaitsFor = m.WaitsFor,
        };
        status = status with
        {
            // This node may not be a cluster member, but it is the one that answers.
            Nodes = [.. status.Nodes.Select(n => n.Name == _node.Self ? n with { IsReachable = true } : n)],
            Resources = [.. status.Resources.Select(r => StaleGuestStatus.Update(r, _node.Self, local.Guests))],
        };
        if (m.Bootstrap is not { } bootstrap)
            return status;
        string?[] advice =
        [
            VoteProblems.WithoutHosts(bootstrap.Electorate.Voters, bootstrap.Reachable, _node.Arbiters)
            ?? (replica.Learns == LearnerReason.Damaged ? DamageTexts.WayOut(_node.Self, bootstrap.Reachable) : null)
            ?? DamageTexts.OfOthers(bootstrap.Electorate.Voters, bootstrap.Reachable, bootstrap.Damaged)
            ?? VoteProblems.WayOut(
                _node.Self, isRolledBack: replica.Learns == LearnerReason.RolledBack, bootstrap.Electorate.Voters,
                bootstrap.Reachable, bootstrap.Voteless, _node.Voters),
            FreezeActor.Describe(_node, _guard, now),
        ];
        var own = advice.OfType<string>()
            .Select(text => new Problem(ProblemKinds.QuorumAdvice, Problem.WholeCluster, text));
        // Without quorum, the log cannot record that a stopped daemon runs again.
        var answering = bootstrap.Reachable.Union(bootstrap.Voteless).Union(bootstrap.Damaged);
        bool IsOutdated(Problem problem) =>
            problem.Kind == ProblemKinds.DaemonStopped && answering.Any(node => node.Value == problem.Subject);
        return status.WithFindings(own.Concat(status.Findings.RemoveAll(IsOutdated))) with
        {
            Votes = bootstrap.Votes,
            ExpectedVotes = bootstrap.Electorate.Voters.Count,
            IsQuorate = false,
            Nodes = status.Nodes.ConvertAll(node => node with
            {
                Condition = node is { Condition: "online", IsReachable: false } ? "unknown" : node.Condition,
                IsReachable = node.IsReachable || answering.Contains(node.Name),
            }),
        };
    }
}
