using Akka.Actor;
using AkkaHa.Cluster.ConfigSync;
using AkkaHa.Cluster.Fencing;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.Membership;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Crm;
using AkkaHa.Core.Decisions.Failures;
using AkkaHa.Core.Decisions.Guard;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Drills;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Nodes;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Protocol.ConfigSync;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Crm;

/// <summary>
/// The cluster resource manager: a singleton that leads the state log, proposes what <see cref="Manager"/> decides,
/// and carries out what is committed. It holds no rules, and routes each message to the part that handles it.
/// </summary>
internal sealed class CrmActor : TimedActor
{
    private sealed record TickDue;

    private sealed record CampaignDue;

    private sealed record AdvanceDue;

    private readonly LocalNode _node;
    private readonly Func<ManagerSettings> _settings;
    private readonly StatusReport _status;
    private readonly IActorRef _membership;
    private readonly CrmLog _log;
    private readonly CrmObserver _observer;
    private readonly CrmEvents _events;
    private readonly VerdictSource _verdicts;
    private readonly ProblemMonitor _problems;
    private readonly LrmOrders _orders;
    private readonly FenceOperations _fencing;
    private readonly FenceConfirmations _confirmations;
    private readonly PowerProbes _power;
    private readonly PanicWatch _panics;
    private readonly StateChecks _states;
    private readonly VoterChanges _voters;
    private readonly RosterChanges _roster;
    private readonly CredentialEffects _credentials;
    private readonly DrillEffects _drills;
    private readonly RehearsalEffects _rehearsals;
    private readonly RollingEffects _rolling;
    private readonly ShutdownEffects _shutdown;
    private readonly AutoProtectEffects _autoProtect;
    private readonly Forecasts _forecasts;
    private readonly BalanceEffects _balance;
    private readonly FollowEffects? _follow;
    private readonly CommandIntake _intake;
    private readonly Recheck _recheck;
    private MembershipView _view = MembershipView.Empty;
    private TimeSpan? _tickAt;
    private bool _isPassQueued;

    public CrmActor(
        LocalNode node, Func<ManagerSettings> settings, LogSettings log, ILeaseGuard guard, FenceDevices fencing,
        NodeStorages storages, CrmDevices devices, StatusReport status,
        IActorRef replica, IActorRef membership, IActorRef events)
    {
        (_node, _status, _membership) = (node, status, membership);
        _settings = () => _follow?.Over(settings()) ?? settings();
        var crm = new CrmContext(node, _settings, Context, events);
        _log = new CrmLog(crm, log, replica)
        {
            OnElected = OnElected,
            OnCommitted = OnCommitted,
            OnDeposed = OnDeposed,
            Clock = () => _observer!.Clock.Read(crm.HostClock, crm.Now),
        };
        _observer = new CrmObserver(crm, _log, fencing, guard, readsCanaries: devices.Canaries is not null, Advance);
        _states = new StateChecks(crm, _log, _observer);
        _voters = new VoterChanges(crm, _log, _observer, _states);
        _verdicts = new VerdictSource(crm, _log, _voters, fencing);
        _problems = new ProblemMonitor(crm, _log, _observer, _verdicts, status.Concerns, Status);
        _events = new CrmEvents(crm, _log, _observer, _problems, devices);
        _orders = new LrmOrders(crm, _log, _observer, _states);
        _fencing = new FenceOperations(crm, _log, fencing, devices);
        _confirmations = new FenceConfirmations(crm, _log, _observer, fencing, this);
        _power = new PowerProbes(crm, _log, _observer, fencing);
        _panics = new PanicWatch(crm, _log, _observer, fencing);
        _roster = new RosterChanges(crm, _log, _observer, _voters);
        _credentials = new CredentialEffects(crm, _log, _observer);
        _drills = new DrillEffects(crm, _log, _observer, devices.Canaries, Advance);
        _rehearsals = new RehearsalEffects(crm, _log, _observer);
        _rolling = new RollingEffects(crm, _log, _observer, _voters);
        _shutdown = new ShutdownEffects(crm, _log, _observer);
        _autoProtect = new AutoProtectEffects(crm, _log, _observer);
        _forecasts = new Forecasts(crm, _log);
        _follow = devices.PlatformHa is not { } ha ? null : new(crm, _log, _observer, ha, storages, Advance)
        {
            OnDropped = devices.OnIntervention,
            Unprotected = () => _problems.Unprotected,
        };
        _balance = new BalanceEffects(crm, _log, _observer, _forecasts, devices.MeasuresLoad);
        _intake = new CommandIntake(crm, _log, _observer, storages, _follow, Advance);
        _recheck = new Recheck(node.Times.OrderRetry);
        Context.ActorOf(Props.Create(() => new LifeSignActor(node, fencing, replica, membership)), "life-signs");

        Receive<TickDue>(_ => OnTick());
        Receive<CampaignDue>(_ => _log.AskReplica());
        Receive<AdvanceDue>(_ => OnAdvanceDue());
        Receive<ReplicaStatus>(m => _log.OnReplicaStatus(m, _view.Reachable));
        Receive<ReplicaReply>(OnReply);
        Receive<StateCompared>(OnCompared);
        ReceiveObservations();
        ReceiveCommands();
        ReceiveQueries();
    }

    private Observations Observed => _observer.Observed;

    protected override void PreStart()
    {
        StartTicking();
        Timers.StartSingleTimer("campaign", new CampaignDue(), TimeSpan.Zero);
    }

    /// <summary>Campaigns only at the next tick, so that a persistent failure does not cause a busy loop.</summary>
    protected override void PostRestart(Exception reason) => StartTicking();

    private void ReceiveObservations()
    {
        Receive<MembershipView>(view =>
        {
            _view = view;
            _observer.ObserveLevels(view);
            var observed = Observed.WithMembers(view.Members, view.Unreachable, view.Absences, Now);
            _observer.Update(observed with { ReturnedAt = view.ReturnedAt });
        });
        Receive<SettingsReloaded>(_ =>
        {
            _observer.ObserveLevels(_view);
            _observer.OnReloaded();
        });
        Receive<NodeReport>(m => _observer.Update(Observed.WithReport(m, Now, _observer.Auditor.IsSuspicious)));
        Receive<LifeSignsChanged>(m => _observer.Update(Observed with { LifeSigns = m.Signs }));
        Receive<FenceProven>(m =>
        {
            _fencing.Releases.Begin(m, Observed);
            _observer.Update(_observer.WithProvenOff(m.Proof.Boot.Node).WithProof(m.Proof));
        });
        Receive<BatchReleased>(_fencing.Releases.OnReleased);
        Receive<ReleaseEnded>(_fencing.Releases.OnEnded);
        Receive<StorageReleaseEffects.CheckDue>(m => _fencing.Releases.OnCheckDue(m, Observed));
        Receive<PanicWatch.Marked>(_panics.OnMarked);
        Receive<PanicWatch.Searched>(_panics.OnSearched);
        Receive<FenceProgress>(_fencing.OnProgress);
        Receive<BoundProgress>(_fencing.OnProgress);
        Receive<StorageFenceOperations.ClientsFound>(m => _fencing.Storages!.OnClientsFound(m));
        Receive<StorageFenceOperations.Blocked>(m => _fencing.Storages!.OnBlocked(m.Instance));
        Receive<StorageFenceOperations.Failed>(m => _fencing.Storages!.OnFailed(m.Instance, m.Cause));
        Receive<PowerLossFound>(_power.OnPowerLoss);
        Receive<PowerLossSuspected>(m => _observer.Update(Observed.WithReadOff(m.Node)));
        Receive<PowerProbes.AddressProbed>(_power.OnAddressProbed);
        Receive<OffHostRead>(m => _observer.Update(Observed.WithOffHost(m.Node, m.AsOf, m.OnBy, Now)));
        Receive<PowerEnded>(m => _observer.Update(Observed.WithSwitched(m.Result)));
        Receive<DrillProblem>(m => _observer.Update(Observed with { DrillProblem = m }));
        Receive<DrillEffects.CanaryWatched>(_drills.OnCanaryWatched);
        Receive<CanaryCount>(_drills.OnCanaryCount);
        Receive<RehearsalProgress>(_rehearsals.OnProgress);
        Receive<HostJobResult>(_rolling.OnResult);
        Receive<NodeLoad>(_balance.OnLoad);
        Receive<FollowEffects.PollDue>(_ => _follow!.OnPollDue());
        Receive<FollowEffects.Result>(m => _follow!.OnResult(m));
        Receive<AutoProtectEffects.Scanned>(_autoProtect.OnScanned);
        Receive<AutoProtectEffects.Checked>(_autoProtect.OnChecked);
        Receive<AutoProtectEffects.Submitted>(_autoProtect.OnSubmitted);
    }

    private void ReceiveCommands()
    {
        Receive<ChangeNode>(m => _roster.OnChangeNode(m, Sender));
        Receive<CredentialPoll>(m => _credentials.OnPoll(m, Sender));
        Receive<Submit>(m => m.Command is CommitConfig, m => _roster.OnCommit(m, Sender));
        Receive<Submit>(m => m.Command is StopDaemon, m => _intake.OnStop((StopDaemon)m.Command, Sender));
        Receive<RebalanceRequest>(m => _balance.OnRequest(m, Sender));
        Receive<Submit>(m => _intake.OnSubmit(m, Sender));
        Receive<DiskInspections.Ended>(_intake.Inspections.OnEnded);
        Receive<GuardReport>(m => _intake.OnGuardReport(m, Sender));
        Receive<PermitRequest>(m => _intake.OnPermitRequest(m, Sender));
        Receive<InitCluster>(_ => _voters.OnInit(Sender));
        Receive<ChangeVoter>(m => _voters.OnChangeVoter(m, Sender));
        Receive<ReplicaIdentity>(m => _voters.OnReplicaIdentity(m, Sender));
        Receive<ConfirmOff>(m => _confirmations.OnConfirmOff(m, Sender));
        Receive<ConfirmationChecked>(_confirmations.OnDevicesRead);
        Receive<FenceConfirmations.DenialSent>(m => _confirmations.AskVoters(m.Request, m.Asker));
        Receive<BoundAnswer>(_confirmations.OnVoterAnswer);
    }

    private void ReceiveQueries()
    {
        Receive<StatusRequest>(_ => Sender.Tell(_problems.Status()));
        Receive<VotersRequest>(_ => Sender.Tell(_voters.Describe()));
        Answer<CommittedConfigRequest>((_, state) => RosterChanges.Describe(state));
        Answer<CredentialsQuery>((_, state) => _credentials.Describe(state));
        Answer<DrillQuery>((_, state) => new DrillReply(state.Drills, state.DrillSchedules)
        {
            Outages = state.Outages.FindAll(outage => outage.Drill is not null),
        });
        Answer<RehearsalQuery>((_, state) => new RehearsalReply(state.Rehearsals.Runs, state.Rehearsals.Schedules));
        Receive<RecoveryQuery>(m => _forecasts.OnRecoveryQuery(m, Sender));
        Answer<RollingQuery>((_, state) => _rolling.Describe(state));
        Answer<ShutdownQuery>(_shutdown.Answer);
        Answer<OptionsQuery>((_, state) => new OptionsReply(state.Options, [.. _autoProtect.Guests.Skipped]));
        Answer<ActivityQuery>((_, state) => _balance.Activity(state));
        Answer<ProtectionQuery>((_, _) => new ProtectionReply([.. _verdicts.OfEachNode(_observer.Current())]));
        Answer<ResourceQuery>(new GuestListings().Answer);
        Answer<ExplainRequest>(
            (m, s) => PlacementAnswers.Of(m, s, _observer.Current(), _settings().Placement, _verdicts));
        Answer<PlanRequest>((m, s) => PlacementAnswers.Of(m, s, _verdicts.With(_observer.Current())));
        // Without authority these get no answer, because the state may be older than the start in question.
        Receive<DiskHolderQuestion>(m =>
        {
            if (_log.HasAuthority)
                Sender.Tell(new DiskHolderAnswer(m, DiskRefusals.MayHold(_log.Committed, Observed, m.Guest, m.Boot, m.Disk)));
        });
        Receive<KnownGuestsRequest>(m =>
        {
            if (_log.HasAuthority && KnownGuests.Answer(_log.Committed, m) is { } known)
                Sender.Tell(known);
        });
    }

    private void Answer<T>(Func<T, ClusterState, object> answer) =>
        Receive<T>(query => Sender.Tell(_log.Answer(state => answer(query, state))));

    private void StartTicking()
    {
        _membership.Tell(WatchMembership.Instance, Self);
        Context.System.EventStream.Subscribe(Self, typeof(SettingsReloaded));
        Context.System.EventStream.Subscribe(Self, typeof(PowerLossSuspected));
        if (_follow is not null)
            Timers.StartPeriodicTimer("follow", new FollowEffects.PollDue(), FollowEffects.PollInterval);
        ScheduleTick();
    }

    /// <summary>Sets the timer, unless it is set for an earlier time.</summary>
    private void ScheduleTick()
    {
        var now = Now;
        var deadline = _recheck.NextDeadline(_log.Leader, _node.Times.CrmTick, now);
        if (deadline >= _tickAt)
            return;
        _tickAt = deadline;
        Timers.StartSingleTimer("tick", new TickDue(), deadline - now);
    }

    private void OnTick()
    {
        _tickAt = null;
        _observer.OnTick();
        _log.OnTick(_view.Reachable);
        _observer.ObserveLinks();
        _states.AskVoters();
        _voters.OnTick();
        _roster.OnTick();
        if (_log.IsLeading)
        {
            _observer.Clock = _observer.Clock.Tick(Context.System.Scheduler.Now, Now, _log.Projected);
            _events.ReportSlowCommit();
            _voters.ReportSilent();
        }

        _intake.Inspections.OnTick();
        _confirmations.OnTick();
        _power.ReadAwaitedNodes();
        _panics.OnTick();
        _rolling.OnTick();
        _rehearsals.OnTick();
        _autoProtect.OnTick();
        _balance.OnTick();
        _problems.OnTick();
        Advance();
        ScheduleTick();
    }

    private void OnReply(ReplicaReply reply)
    {
        var before = _log.Committed;
        _log.Feed(new Received(reply));
        if (!ReferenceEquals(_log.Committed, before))
            Advance();
    }

    private void OnCompared(StateCompared reply)
    {
        _states.OnCompared(reply);
        if (_orders.IsWithholding && _log.HasAuthority)
            _orders.SendOrders(_observer.Current());
    }

    private void OnElected()
    {
        _observer.Observed = Observed.AsLeader(Now);
        _observer.Clock = _status.Concerns?.Clocks.Inherited(Now) ?? new();
        _states.OnElected();
        _events.OnElected();
        _problems.OnElected();
        _orders.OnElected();
    }

    private void OnCommitted(CommittedEntry committed)
    {
        _observer.MovePauses.Note(committed.Before, _log.Committed, Now);
        _events.OnCommitted(committed);
        _problems.OnCommitted(committed.Entry.Command);
        _fencing.OnCommitted(committed);
        _credentials.OnCommitted(committed);
    }

    private void OnDeposed()
    {
        _observer.Observed = Observed.Deposed();
        _orders.OnDeposed();
        _balance.OnDeposed();
        _confirmations.OnDeposed();
        _fencing.OnDeposed();
        ScheduleTick();
    }

    private void Advance()
    {
        if (!_recheck.IsSlow)
        {
            RunPass();
        }
        else if (!_isPassQueued)
        {
            _isPassQueued = true;
            Self.Tell(new AdvanceDue());
        }
    }

    private void OnAdvanceDue()
    {
        _isPassQueued = false;
        RunPass();
    }

    /// <summary>Proposes what is due, then carries out what is committed.</summary>
    private void RunPass()
    {
        if (!_log.IsLeading || Observed.IsOutdated(_settings(), Now))
            return;
        if (_recheck.Wait(Now) is var wait && wait > TimeSpan.Zero)
        {
            if (!Timers.IsTimerActive("advance"))
                Timers.StartSingleTimer("advance", new AdvanceDue(), wait);
            return;
        }

        if (!_recheck.IsDue(_log.Projected, _log.Committed, _observer.Current(), _log.HasAuthority, Now))
            return;
        while (_log.IsLeading)
        {
            var decided = Manager.Decide(_log.Projected, _observer.Current(), _settings());
            if (decided.IsEmpty || _log.Offer([.. decided]) is null)
                break;
        }

        if (_log.HasAuthority)
            CarryOut();
        _recheck.EndPass(Now);
        ScheduleTick();
    }

    private void CarryOut()
    {
        var (committed, observed) = (_log.Committed, _observer.Current());
        _shutdown.CarryOut(committed);
        _orders.SendOrders(observed);
        _events.ReportGuests(observed);
        var probes = StartProbes.Due(committed, observed, _settings().Placement);
        _observer.Observed = Observed.WithSought(probes.Searches, observed.Now);
        _power.ReadOffHosts(probes.Power);
        _power.ProbeAddresses(probes.Addresses);
        _orders.SendSearches(observed, probes);
        _orders.SendSessionUpdates(observed);
        _fencing.CarryOut(observed);
        _drills.CarryOut(committed, observed);
        _observer.Observed = Observed.WithoutSettled(committed, PowerRequests.Open(committed));
    }

    private StatusReply Status()
    {
        var seen = _observer.Current();
        var status = _status.Of(_log.Committed, _view, _node.Self, seen, _fencing.Progress(), seen.Clock, _voters.Silent);
        status = status.WithFindings(
            [.. status.Findings, .. _states.Problems, .. _autoProtect.Guests.Problems, .. _follow?.Problems ?? []]);
        return status with { Epoch = _log.Epoch, IsStale = !_log.HasAuthority, WaitsFor = _log.WaitsFor };
    }
}
