using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Health;
using AkkaHa.Cluster.Leases;
using AkkaHa.Cluster.StateLog;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Decisions.Storages;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.Node;
using AkkaHa.Core.State;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Inventory;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;
using LocalStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.LocalManager, AkkaHa.Core.Node.LocalEffect>;

namespace AkkaHa.Cluster.Lrm;

/// <summary>
/// The local resource manager: executes the CRM's orders on this node, with one actor per resource, and reports
/// everything that runs here. <see cref="LocalManager"/> decides what it accepts and reports.
/// </summary>
/// <remarks>
/// The session belongs to this actor, not to the process. The tokens that it knows are lost with it, and its successor
/// must not accept an order that it has refused.
/// </remarks>
internal sealed class LrmActor : TimedActor, IWithUnboundedStash
{
    private sealed record ScanDue;

    private sealed record PeriodicScanDue;

    private sealed record OperationChanged;

    private sealed record ReportDue;

    private sealed record LeaveTimedOut;

    private sealed record Listed(IReadOnlyList<RunningGuest> Guests, IReadOnlyList<ForeignGuest> Unlisted);

    private sealed record ListFailed(string Why);

    private sealed record Searched(LocalEffect.Search Search, RunningGuest? Guest);

    private sealed record SearchFailed(LocalEffect.Search Search, string Why);

    private sealed record UnmanagedFound(LocalEffect.FindUnmanaged Search, IReadOnlyList<RunningGuest> Guests);

    private sealed record FindUnmanagedFailed(LocalEffect.FindUnmanaged Search, string Why);

    private sealed record Retired(bool IsEmpty);

    private sealed record RetireFailed(string Why);

    private sealed record LeaseRuleApplied(string? Problem);

    private sealed record UplinksChecked(ImmutableSortedDictionary<ResourceId, string>? Dead);

    private readonly LocalNode _node;
    private readonly GuestDevices _devices;
    private readonly Session _session;
    private readonly IActorRef _crm;
    private readonly IActorRef _lease;
    private readonly LrmContext _lrm;
    private readonly SurvivorScan _survivors;
    private readonly KnownDefinitions _definitions;
    private readonly GuestQueries _queries;
    private readonly HostDuties _host;
    private readonly LrmReporter _reporter;
    private readonly IUplinkCheck? _uplinks;
    private bool _isCheckingUplinks;
    private LocalManager _manager;
    private IDisposable? _watch;
    private IDisposable? _operationWatch;
    private IActorRef _leaver = ActorRefs.Nobody;

    public LrmActor(
        LocalNode node, Func<Session> newSession, GuestDevices devices, HostDevices host, NodeStorages storages,
        DescribeHost describe, IActorRef crm, IActorRef lease)
    {
        (_node, _devices, _session, _crm, _lease) = (node, devices, newSession(), crm, lease);
        _manager = new LocalManager(_session);
        _lrm = new LrmContext(node, devices.VmHost, Context, this, Stopped);
        _survivors = new SurvivorScan(_lrm, Begin);
        _definitions = new KnownDefinitions(_lrm, crm);
        _queries = new GuestQueries(_lrm, storages);
        _host = new HostDuties(_lrm, host);
        _uplinks = host.Uplinks;
        _reporter = new LrmReporter(_lrm, _session, devices.Guard, storages, describe, crm);
        Starting();
    }

    public IStash Stash { get; set; } = null!;

    private bool IsArmed => _devices.IsArmed;

    protected override void PreStart()
    {
        var self = Self;
        _watch = _devices.VmHost.Watch(exit => self.Tell(exit));
        _operationWatch = (_devices.VmHost as IOperationEvents)
            ?.WatchOperations(() => self.Tell(new OperationChanged()));

        // The scan must wait for any start that an earlier incarnation has left in progress.
        _survivors.AwaitHost();
        WatchStorages();
    }

    // A failed resource actor loses its guest's state. Only the initial scan of a new session can recover it.
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Escalate);

    protected override void PostStop()
    {
        _watch?.Dispose();
        _operationWatch?.Dispose();
        base.PostStop();
    }

    private void Starting()
    {
        ReceiveAlways();
        Receive<SurvivorScan.HostSettled>(_ => _definitions.Fetch(_survivors.List, _manager.ListTimeout));
        Receive<SurvivorScan.Listed>(m => _survivors.OnListed(m.Guests));
        Receive<SurvivorScan.StageRead>(m => _survivors.Settle(m.Survivor));
        Receive<StorageStatuses>(NoteStorages);
        Receive<MarksChanged>(_ => _reporter.RefreshMarks());
        Receive<GuestExit>(_ => Stash.Stash());

        // Safe to drop: pending orders are resent, and the first report answers any request.
        ReceiveAny(_ => { });
    }

    private void Working()
    {
        ReceiveAlways();
        Receive<Order.Stop>(stop =>
            Take(_manager.Take(stop.Rechecked(_manager.Guests.GetValueOrDefault(stop.Id), _reporter.Storages))));
        Receive<Order>(order => Take(_manager.Take(order)));
        Receive<SourceLeft>(report => Take(_manager.Take(report)));
        Receive<FreshLease>(m => Take(_manager.OnLeaseRound(m.Id, m.Token, m.Promised, m.Problem)));
        Receive<GuestReport>(guest => Take(_manager.Change(guest)));
        Receive<GuestExit>(exit => Take(_manager.OnExit(exit)));
        Receive<OperationChanged>(_ => Take(_manager.Rescan()));
        Receive<GuestSearch>(search => Take(_manager.Search(search)));
        Receive<LeaveAccepted>(m => Take(_manager.Left(m.Session)));
        Receive<ReportRequest>(OnReportRequest);
        Receive<StorageStatuses>(OnStorages);
        Receive<MarksChanged>(_ => OnMarks());
        Receive<GuestChecks>(OnChecks);
        Receive<ResumeGuest>(OnResume);
        Receive<FreezePermit>(OnFreezePermit);
        Receive<LeaseRule>(OnLeaseRule);
        Receive<LeaseRuleApplied>(OnLeaseRuleApplied);
        Receive<ReopenSession>(OnReopen);

        Receive<GuestsRequest>(_ => Sender.Tell(new GuestsReply(_manager.Guests)));
        Receive<DiskIdentityRequest>(m => _queries.OnDiskIdentityRequest(m, Sender));
        Receive<OwnGuestsRequest>(_ => _queries.OnOwnGuestsRequest(Sender, _manager.ListTimeout));
        Receive<GuestQueries.ReplicaRead>(m => _queries.OnReplicaRead(m, _manager));
        Receive<GuestQueries.Found>(_queries.OnFound);
        Receive<HandOverRequest>(m => _queries.OnHandOverRequest(m, Sender));
        Receive<GuestQueries.HandedOver>(_queries.OnHandedOver);
        Receive<ReleaseRequest>(m => (_devices.AwaitRelease?.Invoke(m.Id) ?? Task.CompletedTask)
            .PipeTo(Sender, Self, () => new ReleaseReply()));
        Receive<ReadinessRequest>(m => _queries.OnReadinessRequest(m, Sender));
        Receive<GuestQueries.Checked>(m => m.Asker.Tell(m.Readiness));

        Receive<DrillFault>(OnDrillFault);
        Receive<HostDuties.FaultInjected>(_host.OnFaultInjected);
        Receive<HostJob>(job => _host.OnJob(job, _session.Boot, [.. _manager.Guests.Values], Sender));
        Receive<HostDuties.JobPolled>(_host.OnJobPolled);
        Receive<LoadRequest>(_ => _host.OnLoadRequest(Sender));
        Receive<HostDuties.LoadMeasured>(OnLoadMeasured);
    }

    // A daemon may leave before the first scan has ended, and a survivor's kill may end after it.
    private void ReceiveAlways()
    {
        Receive<LeaveRequest>(OnLeave);
        Receive<LeaveTimedOut>(_ => _leaver.Tell(new LeaveReply(false)));
        Receive<ScanDue>(_ => Scan());
        Receive<PeriodicScanDue>(_ => OnPeriodicScan());
        Receive<ReportDue>(_ => Report());
        Receive<Listed>(m => OnListed(m.Guests, m.Unlisted));
        Receive<ListFailed>(m => Take(_manager.ScanFailed(m.Why)));
        Receive<Searched>(m => Take(_manager.Searched(m.Search, m.Guest)));
        Receive<SearchFailed>(m => Take(_manager.SearchFailed(m.Search, m.Why)));
        Receive<UnmanagedFound>(m => Take(_manager.UnmanagedFound(m.Search, m.Guests)));
        Receive<FindUnmanagedFailed>(m => Take(_manager.FindUnmanagedFailed(m.Search, m.Why)));
        Receive<Retired>(m => Take(_manager.Retired(m.IsEmpty)));
        Receive<RetireFailed>(m => Take(_manager.Stay(m.Why)));
        Receive<UplinksChecked>(m => (_reporter.DeadUplinks, _isCheckingUplinks) = (m.Dead, false));
        Receive<HostDuties.MemoryMeasured>(m => _reporter.Memory = m.Use?.After(_reporter.Memory) ?? _reporter.Memory);
        Receive<LrmWarning>(m => _lrm.Warn(m.Text));
        Receive<ReplicaStatus>(_definitions.OnReplica);
        Receive<KnownGuests>(_definitions.OnKnownGuests);
        Receive<KnownDefinitions.ReplicaLate>(_ => _definitions.ResumeScan());
        Receive<SurvivorScan.KillEnded>(_survivors.OnKillEnded);
        Receive<SurvivorScan.Failed>(_survivors.OnFailed);
    }

    private void Begin(ImmutableList<Survivor> survivors)
    {
        Become(Working);

        // No initial delay: a guest that runs under another name is recognized, and killed on lease expiry, only once
        // the resource list is known.
        Timers.StartPeriodicTimer("look", new PeriodicScanDue(), TimeSpan.Zero, _node.Times.LookInterval);
        Timers.StartPeriodicTimer("report", new ReportDue(), _node.Times.ReportInterval);
        Take(_manager.Begin(survivors));
        Stash.UnstashAll();
    }

    private void OnReportRequest(ReportRequest request)
    {
        _reporter.Asker = Sender;
        Take(_manager.Answer(request.AsOf, request.AuditRound));
    }

    private void OnStorages(StorageStatuses statuses)
    {
        var isNew = !_reporter.Storages.SequenceEqual(statuses.ByName);
        NoteStorages(statuses);
        if (isNew)
            Report();
    }

    private void NoteStorages(StorageStatuses statuses)
    {
        _reporter.Storages = statuses.ByName;
        (_devices.VmHost as IStorageContacts)?.FollowStorageContacts(statuses.ToleranceWhileDown);
    }

    private void OnMarks()
    {
        _reporter.RefreshMarks();
        Report();
    }

    private void OnChecks(GuestChecks checks)
    {
        if (_manager.Accepts(checks.Session))
        {
            var manager = _manager = _manager with { LeftAlone = checks.LeftAlone };
            (_devices.VmHost as IGuestRepair)?.LeaveAlone(id => manager.LeavesAlone(id, IsArmed));
        }

        foreach (var id in _manager.Checked(checks.Session))
            Resource(id).Tell(new SetHealthCheck(checks.Checks.GetValueOrDefault(id)));
    }

    private void OnResume(ResumeGuest order)
    {
        var isCurrent = _manager.Accepts(order.Session) && order.AppliesTo(_manager.Guests.GetValueOrDefault(order.Id));
        if (isCurrent && _devices.VmHost is IDiskErrorRecovery host)
            _lrm.Await(host.RetryIoAsync(order.Id, Stopped), Result, Result);

        object Result(string? why) =>
            why is null ? new ScanDue() : new LrmWarning($"{order.Id} could not be resumed after its disk error: {why}");
    }

    private void OnFreezePermit(FreezePermit permit)
    {
        if (_manager.Accepts(permit.Session))
            _devices.Guard.Freeze?.Accept(permit);
    }

    private void OnLeaseRule(LeaseRule rule)
    {
        if (!_manager.Accepts(rule.Session))
            return;
        var change = rule.IsArmed ? _devices.Guard.ArmAsync(rule.Index) : _devices.Guard.GoLeaseFreeAsync(rule.Index);
        _lrm.Await(change, problem => new LeaseRuleApplied(problem), why => new LeaseRuleApplied(why));
    }

    private void OnLeaseRuleApplied(LeaseRuleApplied applied)
    {
        if (applied.Problem is { } problem)
            _lrm.Warn($"lease enforcement for local guests could not be changed: {problem}");
        Report();
    }

    // The supervisor starts a new LRM, which opens a new session.
    private void OnReopen(ReopenSession reopen)
    {
        if (_manager.Accepts(reopen.Session))
            Context.Stop(Self);
    }

    private void OnDrillFault(DrillFault fault)
    {
        (_manager, var isAccepted) = _manager.InjectFault(fault);
        if (!isAccepted)
            return;
        if (fault.Kind != DrillKind.Storage)
            Context.Local(ActorNames.Events).Tell(new ExpectDrill(fault.Lasts));
        _host.Inject(fault, Sender);
    }

    private static void OnLoadMeasured(HostDuties.LoadMeasured measured)
    {
        if (measured.Load is { } load)
            measured.Crm.Tell(load);
    }

    private void OnLeave(LeaveRequest request)
    {
        _leaver = Sender;
        Take(_manager.Leave());
    }

    private void OnPeriodicScan()
    {
        _manager = _manager.WithoutOldAbsences();
        Scan();
    }

    private void Scan()
    {
        Take(_manager.Scan(isUnasked: true));
        Take(_manager.FindUnmanaged());
        _reporter.RecordKilledCopies();
        // A restarted storage actor has lost its subscribers.
        WatchStorages();
    }

    private void OnListed(IReadOnlyList<RunningGuest> guests, IReadOnlyList<ForeignGuest> unlisted)
    {
        _host.OnScan(guests, _manager.Guests);
        CheckUplinks();
        Take(_manager.KillSecondCopies(guests, IsArmed).Then(m => m.Scanned(guests, IsArmed, unlisted)));
    }

    private void CheckUplinks()
    {
        if (_uplinks is null || _isCheckingUplinks)
            return;
        _isCheckingUplinks = true;
        _lrm.Await(_uplinks.CheckAsync(_definitions.All), dead => new UplinksChecked(dead), _ => new UplinksChecked(null));
    }

    private void Take(LocalStep step)
    {
        _manager = step.Next;
        foreach (var effect in step.Effects)
            CarryOut(effect);
    }

    private void CarryOut(LocalEffect effect)
    {
        switch (effect)
        {
            case LocalEffect.Report:
                Report();
                break;
            case LocalEffect.AskForLease { Order: var order }:
                _lease.Tell(new FreshLeaseRequest(order.Id, order.Token));
                break;
            case LocalEffect.Claim claim:
                Claim(claim);
                break;
            case LocalEffect.ForGuest message:
                Resource(message.Id).Tell(message);
                break;
            case LocalEffect.Scan { IsSoon: true }:
                Timers.StartSingleTimer("arrival", new ScanDue(), LocalManager.ArrivalPause);
                break;
            case LocalEffect.Scan:
                _definitions.Fetch(List, _manager.ListTimeout);
                break;
            case LocalEffect.Search search when _devices.VmHost is IGuestSearch host:
                _lrm.Await(
                    host.SearchAsync(VmDefinitions.Of(search.Wanted), search.IsPlaced, Stopped),
                    guest => new Searched(search, guest),
                    why => new SearchFailed(search, why));
                break;
            case LocalEffect.FindUnmanaged search:
                _lrm.Await(
                    _devices.VmHost.FindStrangersAsync(Stopped),
                    found => new UnmanagedFound(search, found),
                    why => new FindUnmanagedFailed(search, why));
                break;
            case LocalEffect.KillSecondCopy copy:
                (_devices.VmHost as ICopyFinder)?.EndSecondCopy(copy.ProcessId);
                break;
            case LocalEffect.Retire:
                _lrm.Await(_devices.Guard.RetireAsync(), isEmpty => new Retired(isEmpty), why => new RetireFailed(why));
                break;
            case LocalEffect.ReportLeave:
                Timers.StartPeriodicTimer("report", new ReportDue(), TimeSpan.Zero, _node.Times.OrderRetry);
                Timers.StartSingleTimer("leave", new LeaveTimedOut(), LocalManager.LeaveTimeout);
                break;
            case LocalEffect.EndLeave end:
                _leaver.Tell(new LeaveReply(end.IsCommitted, end.Warning));
                break;
            case LocalEffect.WriteLog say:
                var level = say.IsWarning ? LogLevel.WarningLevel : LogLevel.InfoLevel;
                _lrm.Log.Log(level, null, "{0}: {1}", _node.Self, say.Text);
                break;
            default:
                throw new InvariantViolation($"the LRM cannot carry out {effect}");
        }
    }

    private void Claim(LocalEffect.Claim claim)
    {
        var guest = claim.Definition;
        if (_devices.Ownership is { } records)
            _lrm.Await(
                records.TakeAsync(VmDefinitions.Of(guest), claim.Token, arrives: true, Stopped),
                refusal => Warning(refusal?.Detail),
                Warning);

        LrmWarning Warning(string? why) => new(why is null
            ? null
            : $"{guest.Id} keeps running without owner records for its disks until its next start: {why}");
    }

    private void List()
    {
        _manager = _manager.ScanStarted();
        var unmanaged = _devices.VmHost as IUnmanagedCount;
        _lrm.Await(
            _devices.VmHost.ListAsync(Stopped),
            guests => new Listed(guests, unmanaged?.Unlisted(guests) ?? []),
            why => new ListFailed(why));
    }

    private void Report() => _reporter.Report(_manager);

    private void WatchStorages() =>
        Context.Local(ActorNames.Storage).Tell(Storage.WatchStorages.Instance, Self);

    private IActorRef Resource(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        var child = Context.Child(name);
        return child.IsNobody()
            ? Context.ActorOf(Props.Create(() => new ResourceActor(_node, _devices, id, _crm, Stopped)), name)
            : child;
    }
}
