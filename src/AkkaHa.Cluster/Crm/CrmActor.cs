using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Audit;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Moves;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// The cluster resource manager: a singleton that leads the state log, proposes what <see cref="Manager"/> decides, and carries out what the
/// committed state asks for. It holds no rule of its own. Everything it knows beside the log it can lose.
/// </summary>
public sealed partial class CrmActor : ReceiveActor, IWithTimers
{
    private sealed record DisksSeen(Submit Submit, IReadOnlyCollection<DiskUse> LookedAt, DiskSights Disks);

    private readonly NodeContext _node;
    private readonly IActorRef _replica;
    private readonly IActorRef _membership;
    private readonly IActorRef _events;
    private readonly IActorRef _fencing;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<long, (IActorRef From, string By)> _submissions = [];
    private readonly SentOrders _sent;
    private readonly SentSearches _searches;
    private readonly IActorRef _bounds;
    private readonly Dictionary<NodeName, string> _fenceProgress = [];
    private readonly Dictionary<NodeName, string> _boundProgress = [];
    private readonly Recheck _recheck;
    private readonly MovePauses _movePauses = new();
    private readonly Auditor _auditor = new();
    private readonly SentChecks _checks = new();
    private readonly FailoverAlerts _failoverAlerts = new();
    private readonly FreezePermits _permits = new();
    private SlowRounds _slow;
    private WaitingGuests _waiting = new();
    private OpenSplits _splits = new([]);
    private MembershipView _view = MembershipView.Empty;
    private Observations _seen = new() { Now = TimeSpan.Zero, LeadingSince = TimeSpan.Zero };
    private Leadership? _leadership;
    private Campaigns _campaigns;

    /// <summary>Begins to campaign for an epoch.</summary>
    public CrmActor(NodeContext node, IActorRef replica, IActorRef membership, IActorRef events)
    {
        _node = node;
        _replica = replica;
        _membership = membership;
        _events = events;
        _recheck = new Recheck(node.Times.OrderRetry);
        _sent = new SentOrders(node.Times.OrderRetry);
        _searches = new SentSearches(node.Times.OrderRetry);
        _slow = new SlowRounds(node.Times.StopTimeout);
        _seen = _seen.LookAgain(node.Manager, Now) with
        {
            Hosts = new HostEvidence
            {
                Readable = [.. (node.HostProbe is null ? node.FenceLevels.Keys : node.Nodes.Keys).Except(node.Arbiters)],
                Addressable = node.HostProbe is null ? [] : [.. node.Nodes.Keys.Except(node.Arbiters)],
            },
        };
        _campaigns = new Campaigns(new CampaignSettings(node.Self, node.Voters, node.Times.AuthorityTtl, node.Times.ResignAfter), Now);
        _fencing = Context.ActorOf(Props.Create(() => new FencingSupervisor(node, events)), "fencing");
        _bounds = Context.ActorOf(Props.Create(() => new BoundActor(node)), "bounds");
        Context.ActorOf(Props.Create(() => new LifeSignActor(node, replica, membership)), "life-signs");
        Receive<Step>(step => step.Run());
        Receive<ReplicaStatus>(OnReplicaStatus);
        Receive<ReplicaReply>(OnReply);
        Receive<MembershipView>(view =>
        {
            _view = view;
            _seen = _seen with { AreAllUpgraded = view.Upgraded.IsSupersetOf(node.Nodes.Keys) };
            See(_seen.WithMembers(view.Members, view.Unreachable, view.Absences, Now));
        });
        Receive<NodeReport>(report => See(_seen.WithReport(report, Now, _auditor.IsSuspicious)));
        Receive<FenceProven>(m => See(ProvenOff(m.Proof.Boot.Node).WithProof(m.Proof)));
        Receive<BoundProgress>(m => _boundProgress[m.Node] = m.Text);
        Receive<LifeSignsSeen>(m => See(_seen with { LifeSigns = m.Signs }));
        Receive<FenceProgress>(m => _fenceProgress[m.Node] = m.Text);
        Receive<Submit>(submit => LookAtDisks(submit with { Command = DiskPlaces.Complete(submit.Command, [.. _node.Storages.Select(probe => probe.Storage)]) }));
        Receive<DisksSeen>(m => LookAtDisks(m.Submit), m => HasAuthority && Submissions.MissesDisks(_leadership!.Projected, m.Submit.Command, m.LookedAt));
        Receive<DisksSeen>(m => OnSubmit(m.Submit, m.Disks));
        // One that leads no more keeps silent: what it knows may be older than the start that is asked about.
        Receive<DiskHolderQuestion>(m =>
        {
            if (HasAuthority)
                Sender.Tell(new DiskHolderAnswer(m, DiskRefusals.MayHold(_leadership!.Committed, _seen, m.Guest, m.Boot, m.Disk)));
        });
        Receive<KnownGuestsRequest>(m =>
        {
            if (HasAuthority && KnownGuests.Answer(_leadership!.Committed, m) is { } known)
                Sender.Tell(known);
        });
        Receive<StatusRequest>(_ => Sender.Tell(Status()));
        ReceiveVotes();
        ReceivePower();
        ReceiveDrills();
        Receive<GuardReport>(OnGuardReport);
        Receive<PermitRequest>(OnPermitRequest);
        Receive<ResourceQuery>(m => Sender.Tell(Answer(state => PlacementAnswers.Of(m, state))));
        Receive<ExplainRequest>(m => Sender.Tell(Answer(state => PlacementAnswers.Of(m, state, Seen(), _node.Manager.Placement))));
        Receive<PlanRequest>(m => Sender.Tell(Answer(state => PlacementAnswers.Of(m, state, Seen(), _node.Manager.Placement))));
    }

    /// <inheritdoc />
    public ITimerScheduler Timers { get; set; } = null!;

    private TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private bool IsLeading => _leadership?.IsLeading == true;

    private bool HasAuthority => _campaigns.HasAuthority(_leadership?.Leader, Now);

    /// <inheritdoc />
    protected override void PreStart()
    {
        Watch();
        Timers.StartSingleTimer("campaign", new Step(AskReplica), TimeSpan.Zero);
    }

    // What made it fail may be there still: it does not campaign hundreds of times a second for that, but at the next tick.
    /// <inheritdoc />
    protected override void PostRestart(Exception reason) => Watch();

    private void Watch()
    {
        _membership.Tell(WatchMembership.Instance, Self);
        Timers.StartPeriodicTimer("look", new Step(OnTick), _node.Times.CrmTick);
    }

    private void OnTick()
    {
        _seen = _seen.LookAgain(_node.Manager, Now);
        Do(_campaigns.Tick(_leadership?.Leader, _view.Reachable, Now));
        Feed(Tick.Instance);
        KeepVoters();
        if (IsLeading)
        {
            (_slow, var commit) = _slow.OfCommit(_leadership!.Leader, Now);
            if (commit is not null)
                TellSlow(commit);
            TellSilentVotes();
        }

        RefuseLateConfirmations();
        ReadPowerOfAwaited();
        Advance();
    }

    private void See(Observations now)
    {
        if (ReferenceEquals(now, _seen))
            return;
        _seen = now;
        Advance();
    }

    private void OnReply(ReplicaReply reply)
    {
        var before = _leadership?.Committed;
        Feed(new Received(reply));
        if (!ReferenceEquals(_leadership?.Committed, before))
            Advance();
    }

    /// <summary>A disk has many names: what is behind them is looked up before a guest is given one.</summary>
    private void LookAtDisks(Submit submit)
    {
        if (!HasAuthority || _node.DiskSight is not { } sight || Submissions.DisksToLookAt(_leadership!.Projected, submit.Command) is not { Count: > 0 } disks)
        {
            OnSubmit(submit, DiskSights.None);
            return;
        }

        var looker = Submissions.WhoLooksAtDisks(_leadership.Projected, submit.Command, Seen(), _node.Self);
        var look = looker == _node.Self
            ? sight.LookAsync(disks)
            : Context.ActorSelection(_node.PathOn(looker, ActorNames.Lrm))
                .Ask<DiskSights>(new DiskLookRequest([.. disks.Select(use => use.Disk).Distinct()]), _node.StorageProbing.Deadline + TimeSpan.FromSeconds(1));
        look.PipeTo(Self, Sender, seen => new DisksSeen(submit, disks, seen), _ => new DisksSeen(submit, disks, DiskSights.None));
    }

    private void OnSubmit(Submit submit, DiskSights disks)
    {
        if (!HasAuthority)
        {
            Sender.Tell(NoCrm);
            return;
        }

        var (commands, refusal) = Submissions.Decide(_leadership!.Projected, Submissions.Signed(submit.Command, submit.By), Seen() with { Disks = disks }, _node.Manager);
        if (refusal is not null)
        {
            Sender.Tell(new CommandRefused(refusal) { IsInputWrong = true });
            return;
        }

        var before = _leadership?.Projected;
        Offer(commands, Sender, submit.By);
        _seen = _seen.WithArming(before, _leadership?.Projected, Now);
        Advance();
    }

    private void OnGuardReport(GuardReport report) => Sender.Tell(Answer(committed =>
    {
        var (command, reply) = GuardLists.Decide(_leadership!.Projected, committed, report);
        if (command is not null)
            Offer([command]);
        return reply;
    }));

    private void OnPermitRequest(PermitRequest request)
    {
        if (!HasAuthority)
        {
            Sender.Tell(NoCrm);
            return;
        }

        var committed = _leadership!.Committed;
        var decision = StartPermits.Decide(_leadership.Projected, committed, request, Seen(), _node.Manager.Placement);
        if (decision.Refusal is { } refusal)
            Sender.Tell(new CommandRefused(refusal) { IsInputWrong = decision.IsFinal });
        else if (decision.Commands.IsEmpty)
            Sender.Tell(new CommandAccepted(committed.AppliedIndex));
        else
            Offer(decision.Commands, Sender, $"start-guard@{request.Boot.Node}");
    }

    /// <summary>Looks at all that is known and does what is due: proposals first, then what the committed state asks for.</summary>
    private void Advance()
    {
        if (!IsLeading || _seen.IsOutdated(_node.Manager, Now))
            return;
        if (_recheck.Wait(Now) is var wait && wait > TimeSpan.Zero)
        {
            if (!Timers.IsTimerActive("go-on"))
                Timers.StartSingleTimer("go-on", new Step(Advance), wait);
            return;
        }

        if (!_recheck.IsDue(_leadership!.Projected, _leadership.Committed, Seen(), HasAuthority, Now))
            return;
        for (var decided = Decide(); !decided.IsEmpty; decided = Decide())
        {
            if (Offer([.. decided]) is null)
                break;
        }

        if (HasAuthority)
            CarryOut();
        _recheck.Rest(Now);
    }

    private ImmutableList<LogCommand> Decide() => IsLeading ? Manager.Decide(_leadership!.Projected, Seen(), _node.Manager) : [];

    private void CarryOut()
    {
        var leadership = _leadership!;
        var now = Now;
        var seen = Seen();
        var audited = _auditor.Look(leadership.Committed, seen);
        foreach (var node in Orders.ToBeAsked(leadership.Committed, seen).Union(audited))
            TellLrm(node, new ReportRequest(leadership.Committed.AppliedIndex) { AuditRound = audited.Contains(node) ? _auditor.Round : null });
        foreach (var permit in _permits.Due(leadership.Committed, seen))
            TellLrm(permit.Session.Node, permit);
        foreach (var order in _sent.Due(Orders.Outstanding(leadership.Committed, seen), now))
            TellLrm(order.Session.Node, order with { Epoch = leadership.Leader.Epoch });

        (_slow, var slow) = _slow.OfOrders(leadership.Committed, seen);
        slow.ForEach(TellSlow);
        foreach (var (id, text) in _failoverAlerts.Due(leadership.Committed, seen))
            _events.Tell(new RecordEvent(EventKinds.NoFailover, id.ToString(), text, leadership.Leader.Epoch));
        (_waiting, var waiting) = _waiting.Look(leadership.Committed, seen, _node.Manager.Placement);
        foreach (var guest in waiting)
            _events.Tell(new RecordEvent(EventKinds.ResourceWaiting, guest.Id.ToString(), guest.Text, leadership.Leader.Epoch));
        var probes = StartProbes.Due(leadership.Committed, seen, _node.Manager.Placement);
        _seen = _seen.WithSought(probes.Searches, now);
        ReadOffHosts(leadership.Committed, probes.Power);
        Probe(probes.Addresses, leadership.Committed.AppliedIndex);
        foreach (var search in _searches.Due(GuestSearch.Open(leadership.Committed, seen, probes.Searches), now))
            TellLrm(search.Session.Node, search);
        foreach (var session in Orders.ToBeReopened(leadership.Committed, seen))
            TellLrm(session.Node, new ReopenSession(session));
        foreach (var rule in Disarming.ToBeTold(leadership.Committed, seen))
            TellLrm(rule.Session.Node, rule);
        foreach (var session in Orders.Left(leadership.Committed, seen))
            TellLrm(session.Node, new LeaveAccepted(session));
        foreach (var (session, checks, leftAlone) in _checks.Due(leadership.Committed, seen.Reports, now))
            TellLrm(session.Node, new GuestChecks(session, checks) { LeftAlone = leftAlone });

        var until = leadership.Leader.AuthorityUntil(_node.Times.AuthorityTtl)!.Value;
        var power = PowerRequests.Open(leadership.Committed);
        // The replica of this node may be behind.
        _node.PowerOwners.Follow(leadership.Committed);
        _fencing.Tell(new PursueFences(Orders.OpenFences(leadership.Committed), leadership.Leader.Epoch, until)
        {
            Power = power,
            Doubted = DeviceDoubts.Of(leadership.Committed),
            LeadsSince = leadership.Leader.NoOpIndex,
        });
        _bounds.Tell(new PursueBounds(Orders.OpenBounds(leadership.Committed), leadership.Committed.Configuration, leadership.Leader.Epoch));
        PursueDrill(leadership.Committed, seen);
        _seen = _seen.WithoutSettled(leadership.Committed, power);
    }

    private void TellLrm(NodeName node, object message) => Context.ActorSelection(_node.PathOn(node, ActorNames.Lrm)).Tell(message);
}
