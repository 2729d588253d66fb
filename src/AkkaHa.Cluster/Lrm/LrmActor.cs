using System.Collections.Immutable;
using Akka.Actor;
using Akka.Event;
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
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Devices.Hypervisors.ByHand;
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
internal sealed partial class LrmActor : ReceiveActor, IWithTimers, IWithUnboundedStash
{
    private readonly NodeContext _node;
    private readonly Session _session;
    private readonly IActorRef _crm;
    private readonly IActorRef _lease;
    private readonly HostDuties _host;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly CancellationTokenSource _stopped = new();
    private IActorRef _asker = ActorRefs.Nobody;
    private LocalManager _manager;
    private IDisposable? _watch;
    private ImmutableSortedDictionary<string, StorageSight> _storages;
    private IActorRef _leaver = ActorRefs.Nobody;
    private long _sequence;

    public LrmActor(NodeContext node, IActorRef crm, IActorRef lease)
    {
        _node = node;
        _session = node.NewSession();
        _manager = new LocalManager(_session);
        _crm = crm;
        _lease = lease;
        _host = new HostDuties(node, Self, text => _log.Warning("{0}: {1}", node.Self, text));
        _storages = node.Storages.ToImmutableSortedDictionary(
            p => p.Storage.Name,
            p => new StorageHealth(node.Self, p.Storage.Name, p.Storage.IsShared).Status,
            StringComparer.Ordinal);
        Receive<StorageStatuses>(m => _storages = m.ByName);
        Receive<Step>(step => step.Run());
        Receive<ReplicaStatus>(OnReplica);
        Receive<KnownGuests>(OnKnownGuests);
        Receive<LeaveRequest>(OnLeave);
        Receive<GuestExit>(_ => Stash.Stash());
        // Safe to drop: pending orders are resent, and the first report answers any request.
        ReceiveAny(_ => { });
    }

    /// <inheritdoc />
    public ITimerScheduler Timers { get; set; } = null!;

    /// <inheritdoc />
    public IStash Stash { get; set; } = null!;

    private bool IsArmed => _node.LeaseGuard.LeaseFreeSince is null;

    /// <inheritdoc />
    protected override void PreStart()
    {
        var self = Self;
        _watch = _node.VmHost.Watch(exit => self.Tell(exit));
        // The scan must wait for any start that an earlier incarnation has left in progress.
        _node.VmHost.SettleAsync().PipeTo(
            Self,
            Self,
            () => new Step(() => FetchDefinitions(
                () => Then(_node.VmHost.ListAsync(_stopped.Token), FindSurvivors, Fail))),
            cause => new Step(() => Fail(cause.Message)));
        WatchStorages();
    }

    private void WatchStorages() =>
        Context.ActorSelection($"/user/{ActorNames.Storage}").Tell(Storage.WatchStorages.Instance, Self);

    // A failed resource actor loses its guest's state. Only the initial scan of a new session can recover it.
    /// <inheritdoc />
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Escalate);

    /// <inheritdoc />
    protected override void PostStop()
    {
        _watch?.Dispose();
        _stopped.Cancel();
        _stopped.Dispose();
    }

    private void Begin()
    {
        Become(Working);
        // No initial delay: a guest that runs under another name is recognized, and killed on lease expiry, only once
        // the resource list is known.
        Timers.StartPeriodicTimer("look", new Step(Scan), TimeSpan.Zero, _node.Times.LookInterval);
        Timers.StartPeriodicTimer("report", new Step(Report), _node.Times.ReportInterval);
        Take(_manager.Begin(_survivors));
        Stash.UnstashAll();
    }

    private void Working()
    {
        Receive<Step>(step => step.Run());
        Receive<Order>(order => Take(_manager.Take(order)));
        Receive<SourceLeft>(report => Take(_manager.Take(report)));
        Receive<FreshLease>(m => Take(_manager.OnLeaseRound(m.Id, m.Token, m.Promised, m.Problem)));
        Receive<GuestReport>(guest => Take(_manager.Change(guest)));
        Receive<GuestExit>(exit => Take(_manager.OnExit(exit)));
        Receive<ReportRequest>(m =>
        {
            _asker = Sender;
            Take(_manager.Answer(m.AsOf, m.AuditRound));
        });
        Receive<GuestSearch>(search => Take(_manager.Search(search)));
        Receive<ReplicaStatus>(OnReplica);
        Receive<KnownGuests>(OnKnownGuests);
        Receive<DiskIdentityRequest>(m =>
            (_node.DiskSight?.LookAsync([.. m.Disks.SelectMany(DiskUse.Of)]) ?? Task.FromResult(DiskSights.None))
                .PipeTo(Sender, failure: _ => DiskSights.None));
        Receive<GuestsRequest>(_ => Sender.Tell(new GuestsReply(_manager.Guests)));
        Receive<OwnGuestsRequest>(_ => OnFindGuests(Sender));
        Receive<HandOverRequest>(m => OnHandOver(m, Sender));
        Receive<ReadinessRequest>(m => OnReadiness(m, Sender));
        Receive<StorageStatuses>(m =>
        {
            var isNew = !_storages.SequenceEqual(m.ByName);
            _storages = m.ByName;
            if (isNew)
                Report();
        });
        Receive<GuestChecks>(m =>
        {
            if (_manager.Accepts(m.Session))
            {
                var manager = _manager = _manager with { LeftAlone = m.LeftAlone };
                (_node.VmHost as IGuestRepair)?.LeaveAlone(id => manager.LeavesAlone(id, IsArmed));
            }

            foreach (var id in _manager.Checked(m.Session))
                Resource(id).Tell(new SetHealthCheck(m.Checks.GetValueOrDefault(id)));
        });
        Receive<FreezePermit>(permit =>
        {
            if (_manager.Accepts(permit.Session))
                _node.LeaseGuard.Freeze?.Accept(permit);
        });
        Receive<LeaseRule>(m =>
        {
            if (_manager.Accepts(m.Session))
                Then(
                    m.IsArmed ? _node.LeaseGuard.ArmAsync(m.Index) : _node.LeaseGuard.GoLeaseFreeAsync(m.Index),
                    OnLeaseRule,
                    OnLeaseRule);
        });
        Receive<ReopenSession>(m =>
        {
            // The supervisor starts a new LRM, which opens a new session.
            if (_manager.Accepts(m.Session))
                Context.Stop(Self);
        });
        Receive<DrillFault>(OnDrillFault);
        Receive<HostJob>(job => _host.OnJob(job, _session.Boot, [.. _manager.Guests.Values], Sender));
        Receive<LoadRequest>(_ => _host.OnLoadRequest(Sender));
        Receive<LeaveRequest>(OnLeave);
        Receive<LeaveAccepted>(m => Take(_manager.Left(m.Session)));
    }

    private void OnLeave(LeaveRequest request)
    {
        _leaver = Sender;
        Take(_manager.Leave());
    }

    private void Scan()
    {
        Take(_manager.Scan(isUnasked: true));
        Take(_manager.FindUnmanaged());
        ReportKilledCopies();
        // A restarted storage actor has lost its subscribers.
        WatchStorages();
    }

    private void OnLeaseRule(string? problem)
    {
        if (problem is not null)
            _log.Warning("{0}: lease enforcement for local guests could not be changed: {1}", _node.Self, problem);
        Report();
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
                Timers.StartSingleTimer("arrival", new Step(Scan), LocalManager.ArrivalPause);
                break;
            case LocalEffect.Scan:
                FetchDefinitions(List);
                break;
            case LocalEffect.Search search when _node.VmHost is IGuestSearch host:
                Then(
                    host.SearchAsync(ResourceActor.Definition(search.Wanted), search.IsPlaced, _stopped.Token),
                    guest => Take(_manager.Searched(search, guest)),
                    why => Take(_manager.SearchFailed(search, why)));
                break;
            case LocalEffect.FindUnmanaged search:
                Then(
                    _node.VmHost.FindStrangersAsync(_stopped.Token),
                    found => Take(_manager.UnmanagedFound(search, found)),
                    why => Take(_manager.FindUnmanagedFailed(search, why)));
                break;
            case LocalEffect.KillSecondCopy copy:
                (_node.VmHost as ICopyFinder)?.EndSecondCopy(copy.ProcessId);
                break;
            case LocalEffect.Retire:
                Then(_node.LeaseGuard.RetireAsync(), isEmpty => Take(_manager.Retired(isEmpty)), why => Take(_manager.Stay(why)));
                break;
            case LocalEffect.ReportLeave:
                Timers.StartPeriodicTimer("report", new Step(Report), TimeSpan.Zero, _node.Times.OrderRetry);
                Timers.StartSingleTimer("leave", new Step(() => _leaver.Tell(new LeaveReply(false))), LocalManager.LeaveTimeout);
                break;
            case LocalEffect.EndLeave end:
                _leaver.Tell(new LeaveReply(end.IsCommitted, end.Warning));
                break;
            case LocalEffect.WriteLog say:
                _log.Log(say.IsWarning ? LogLevel.WarningLevel : LogLevel.InfoLevel, null, "{0}: {1}", _node.Self, say.Text);
                break;
            default:
                throw new InvariantViolation($"the LRM cannot carry out {effect}");
        }
    }

    private void Claim(LocalEffect.Claim claim)
    {
        if (_node.DiskOwnership is { } records)
            Then(
                records.TakeAsync(
                    ResourceActor.Definition(claim.Definition), claim.Token, arrives: true, _stopped.Token),
                refusal => Warn(refusal?.Detail),
                Warn);

        void Warn(string? why)
        {
            if (why is not null)
                _log.Warning(
                    "{0}: {1} keeps running without owner records for its disks until its next start: {2}",
                    _node.Self,
                    claim.Definition.Id,
                    why);
        }
    }

    private void List()
    {
        _manager = _manager.ScanStarted();
        Then(_node.VmHost.ListAsync(_stopped.Token), OnListed, why => Take(_manager.ScanFailed(why)));
    }

    private void OnListed(IReadOnlyList<RunningGuest> guests)
    {
        _host.Guests = guests;
        Take(_manager.KillSecondCopies(guests, IsArmed).Then(m => m.Scanned(guests, IsArmed)));
    }

    /// <summary>Handles the result of a device call inside this actor.</summary>
    private void Then<T>(Task<T> work, Action<T> next, Action<string> broken) =>
        work.PipeTo(Self, Self, result => new Step(() => next(result)), cause => new Step(() => broken(cause.Message)));

    private IActorRef Resource(ResourceId id)
    {
        var name = VmDefinition.NameOf(id);
        var child = Context.Child(name);
        return child.IsNobody()
            ? Context.ActorOf(Props.Create(() => new ResourceActor(_node, id, _crm, _stopped.Token)), name)
            : child;
    }

    private void Report()
    {
        ReportKilledCopies();
        var (machine, cpu) = _node.GuestDefaults();
        var report = new NodeReport(_session, _node.Identity, ++_sequence, _node.MemoryMib, _manager.Guests)
        {
            AsOf = _manager.AsOf,
            AuditRound = _manager.AuditRound,
            SystemUuid = _node.SystemUuid,
            Cpus = _node.Cpus,
            MigratesLive = _node.MigratesLive,
            Drivers = [.. _node.VmHost.Drivers],
            CannotRun = _node.CannotRun(),
            CannotReceive = _node.CannotReceive(),
            Replicas = _node.Replicas() ?? ImmutableSortedDictionary<ResourceId, DateTimeOffset>.Empty,
            SearchesGuests = _node.VmHost is IGuestSearch,
            HidesStrangers = _node.VmHost is IGuestSearch { HidesStrangers: true },
            FindsCopies = true,
            TakesMovedGuests = _node.HasManualTools,
            Machine = machine,
            Cpu = cpu,
            Foreign = _manager.Foreign,
            Storages = _storages,
            Terms = _node.LeaseGuard.Terms,
            Freeze = _node.LeaseGuard.Freeze?.State.Proposed,
            VotersKnowFreeze = _node.LeaseGuard.Freeze is { VotersKnowFreeze: true },
            LeaseFreeSince = _node.LeaseGuard.LeaseFreeSince,
            ArmedAt = _node.LeaseGuard.ArmedAt,
            IsLeaving = _manager.IsLeaving,
            Concerns = _node.Concerns?.Now ?? [],
            SecondCopies = _manager.SecondCopies,
            KilledUnjoined = _killedUnjoined,
            MovedByHand = [.. _node.VmHost.MovedByHand],
        };
        _crm.Tell(report);
        // The proxy may fail to locate the CRM, so also reply directly. The CRM ignores the duplicate.
        if (!_asker.Equals(_crm))
            _asker.Tell(report);
    }
}
