using System.Collections.Immutable;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing.Hold;

namespace AkkaHa.Devices.Fencing.SelfFence;

/// <summary>How a node freezes.</summary>
/// <param name="Boot">Its boot.</param>
/// <param name="Lease">Its lease settings.</param>
/// <param name="NeedsStorage">Whether the others can recover its guests without powering it off.</param>
/// <param name="CoversAllStorages">Whether every shared storage of the node has a heartbeat area.</param>
/// <param name="DaemonGrace">How long the watchdog feeder stands in for a daemon that is down.</param>
/// <param name="Directories">Where the heartbeat areas are: directories, Ceph pools and disks.</param>
internal sealed record FreezeSettings(
    Boot Boot, LeaseSettings Lease, bool NeedsStorage, bool CoversAllStorages, TimeSpan DaemonGrace,
    IReadOnlyList<string> Directories)
{
    /// <summary>For each storage without an area, the storage whose area stands in for it.</summary>
    internal ImmutableDictionary<string, string> RecordKeepers { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <inheritdoc cref="SavedFreeze.ClusterPorts" />
    internal IReadOnlyList<int> ClusterPorts { get; init; } = [];
}

/// <summary>
/// Holds a boot's <see cref="FreezeState"/>, and decides for the lease guard whether guests outlive the lease. It
/// belongs to the process, because actor systems terminate when quorum is lost.
/// </summary>
internal sealed class FreezeKeeper
{
    // After a stall of this process, the first read gets this long. The watchdog enforces the deadline.
    private static readonly TimeSpan FirstReadTimeout = TimeSpan.FromSeconds(3);

    // A loaded host needs several seconds to join the cluster.
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(20);

    private readonly Lock _lock = new();
    private readonly IFreezeStore _store;
    private readonly Func<TimeSpan> _bootTime;
    private readonly Dictionary<Guid, TimeSpan> _writtenAt = [];
    private readonly TimeSpan _startedAt;
    private volatile FreezeSettings _settings;
    private volatile FreezeState _state;
    private TimeSpan _leaseUntil;
    private TimeSpan _extendedUntil;
    private TimeSpan _tickedAt;
    private TimeSpan _awakeSince;
    private LogPosition? _endedAsOf;
    private volatile bool _canHoldAll;

    /// <summary>Inherits the state of an earlier daemon of this boot, unless its terms were looser.</summary>
    public FreezeKeeper(
        FreezeSettings settings, IFreezeStore store, StorageHeartbeat heartbeat, Func<TimeSpan> bootTime)
    {
        (_settings, _store, Heartbeat, _bootTime) = (settings, store, heartbeat, bootTime);
        _startedAt = _tickedAt = _awakeSince = bootTime();
        _state = Initial();
        Overrun = new LeaseOverrun(() => _state.Overrun);
        var saved = store.Load()?.State;
        var isUsable = saved?.Permit?.Session.Boot == settings.Boot
            && (saved.Proposed.NeedsStorage || !_state.Proposed.NeedsStorage)
            && saved.Proposed.Ttl <= settings.Lease.NodeTtl && saved.Proposed.Overrun <= settings.Lease.Overrun;
        _state = isUsable ? saved! : _state;
        _canHoldAll = _state.Proposed.Overrun == TimeSpan.Zero;
        if (!Save(_state) && saved is not null && !isUsable)
            throw new InvalidOperationException(
                $"{settings.Boot.Node} cannot start: its run directory is not writable.");
    }

    /// <summary>How often <see cref="Tick"/> is to be called.</summary>
    public static TimeSpan Interval => AreaHistory.Interval;

    /// <summary>The node's heartbeat areas.</summary>
    public StorageHeartbeat Heartbeat { get; }

    /// <summary>The events that are still to be reported to operators.</summary>
    public FreezeNotices Notices { get; } = new();

    /// <summary>The present state.</summary>
    public FreezeState State => _state;

    /// <summary>The terms to report to the CRM; null while the feeder may have a deadline that breaks them.</summary>
    public FreezeTerms? Proposal =>
        _state.Proposed is var terms && (Feeder is null || Overrun.IsAtMost(terms.Overrun)) ? terms : null;

    internal LeaseOverrun Overrun { get; }

    internal TimeSpan LongestOverrun => _settings.Lease.Overrun;

    /// <summary>Whether the guests in the permit may run now, with or without a lease.</summary>
    public bool KeepsGuests
    {
        get
        {
            if (_state.Overrun > TimeSpan.Zero && _bootTime() < Overrun.Until)
                return true;
            lock (_lock)
                return _state.IsUnconditional || (_state.IsPermitted && (_bootTime() < _extendedUntil || IsWakingUp));
        }
    }

    /// <summary>Whether it has missed two heartbeats in an area. The storage probes take far longer to tell.</summary>
    internal bool LacksStorage
    {
        get
        {
            lock (_lock)
            {
                return _state.Permit is { } permit && permit.Terms.Areas.Any(
                    area => _bootTime() - _writtenAt.GetValueOrDefault(area) > 2.5 * Interval);
            }
        }
    }

    /// <summary>The watchdog feeder that can hold the guests; null without a watchdog.</summary>
    internal IHoldFeeder? Feeder { get; init; }

    /// <summary>Whether the feeder has confirmed that it extends the guests only after a write.</summary>
    internal bool FeederWritesFirst { get; init; }

    /// <summary>Whether the feeder is known to leave <see cref="FreezeState.Spared"/> guests alone.</summary>
    internal bool FeederSpares { get; init; }

    /// <inheritdoc cref="IHoldFeeder.Hold" />
    internal GuestHold? Hold => Feeder?.Hold;

    /// <summary>Whether guests that have no lease stay alive: they may run, are held, or are about to be held.</summary>
    internal bool SparesGuests => Hold switch
    {
        { IsInPlace: true } hold => hold.WhyEnds(_state, _bootTime()) is null,
        { Phase: HoldPhase.Over } => KeepsGuests,
        // The watchdog limits the wait for the feeder.
        _ => KeepsGuests || (_state.MayHold && Feeder is not null),
    };

    /// <summary>Why guests do not outlive the lease, as a phrase.</summary>
    public string StopReason => _state switch
    {
        { DeniedAsOf: not null } => "the other nodes have declared it lost, and take over its guests",
        _ when Hold is { } hold && hold.Describe(hold.WhyEnds(_state, _bootTime())) is { } why => why,
        _ when !_settings.Lease.Freezes => "akkaha.lease.on-quorum-loss is stop",
        { Permit: null } => "no CRM has given it a permit to ride through yet",
        _ => string.Join("; ", Heartbeat.Problems().Prepend("it has no working storage heartbeat")),
    };

    internal bool IsWakingUp => HasStalled || IsStarting || _bootTime() - _awakeSince < FirstReadTimeout;

    /// <summary>Whether a daemon that has just started is still waiting for its first lease.</summary>
    internal bool IsJoining => _leaseUntil == TimeSpan.Zero && _bootTime() - _startedAt < JoinTimeout;

    // The feeder's last extension lasts this long, and a new daemon first has to connect to the storages.
    private bool IsStarting => _extendedUntil == TimeSpan.Zero && _bootTime() - _startedAt < _settings.Lease.NodeTtl;

    private bool HasStalled => _bootTime() - _tickedAt > FirstReadTimeout;

    private bool IsHoldEnding => Hold is { IsInPlace: true } && !SparesGuests;

    private bool IsLeaseLate =>
        _leaseUntil - _bootTime() < _settings.Lease.NodeTtl - _settings.Lease.Renew - _settings.Lease.RoundTimeout;

    /// <summary>Follows a change of the storages or fence devices. The next heartbeat proposes the new terms.</summary>
    public void Reconfigure(FreezeSettings settings)
    {
        lock (_lock)
        {
            _settings = settings;
            Save(_state);
        }
    }

    /// <summary>The CRM has sent a permit.</summary>
    public void Accept(FreezePermit permit)
    {
        lock (_lock)
        {
            // If this is not saved, the next daemon finds an older permit, which allows no more than it did before.
            Set(_state.Accept(permit));
            _endedAsOf = _state.DeniedAsOf is null ? null : _endedAsOf;
        }

        // A migration begins with this permit, and its guest cannot be held.
        if (!permit.Migrating.IsEmpty)
            ProposeTerms();
    }

    /// <summary>A voter has answered a lease request.</summary>
    public void Hear(LeaseAnswer answer)
    {
        lock (_lock)
        {
            if (answer.DeniedAsOf is { } asOf && answer.Configuration?.ClusterId == _state.Permit?.Cluster)
                Set(_state.Deny(asOf));
            if (answer.GapEpoch > _state.GapEpoch)
                Set(_state with { GapEpoch = answer.GapEpoch });
        }
    }

    /// <summary>Whether a lease may be used. A late grant must not start guests after a known denial.</summary>
    /// <remarks>Nor may any grant release a hold whose guests are to be killed.</remarks>
    public bool AllowsLease(TimeSpan until, Guid cluster)
    {
        lock (_lock)
        {
            if (_state.Permit is { } permit && cluster != Guid.Empty && permit.Cluster != cluster)
            {
                Set(Initial());
                _endedAsOf = null;
            }

            if (_state.DeniedAsOf is not null || IsHoldEnding)
                return false;
            _leaseUntil = until > _leaseUntil ? until : _leaseUntil;
            return true;
        }
    }

    /// <summary>Runs one heartbeat, and passes extensions on to the watchdog.</summary>
    public void Tick(ILeaseGuard guard)
    {
        bool hasQuorum;
        lock (_lock)
        {
            _awakeSince = HasStalled ? _bootTime() : _awakeSince;
            _tickedAt = _bootTime();
            hasQuorum = !IsLeaseLate;
        }

        if (Feeder is { } feeder && (!hasQuorum || feeder.CanHold is null || Hold is not null))
            _ = feeder.ReportAsync(guard.Until);
        if (_state.Permit is not { } permit)
            return;
        if (_state.IsUnconditional)
            Extend(guard);
        ProposeTerms();
        Heartbeat.Beat(permit, mayCreate: hasQuorum, () => Record(guard), read => OnRead(guard, permit, read));
        // Last, because it inspects processes.
        if (hasQuorum && MayOverrun(permit))
            _canHoldAll = Feeder?.CanHoldAll(permit.Guests.Except(_state.Spared)) == true;
    }

    /// <summary>The denial that is still to be acknowledged, once no lease can open the gate again.</summary>
    internal LogPosition? OpenDenial()
    {
        lock (_lock)
            return _bootTime() >= _leaseUntil && _endedAsOf is null ? _state.DeniedAsOf : null;
    }

    /// <summary>Records that no guest ran, and no write was pending, after the denial became known.</summary>
    internal void Acknowledge(LogPosition denial)
    {
        lock (_lock)
            _endedAsOf =
                _state is { DeniedAsOf: not null, Permit: { } permit } && denial.IsAfter(permit.AsOf) ? denial : null;
    }

    private void OnRead(ILeaseGuard guard, FreezePermit permit, AreaRead read)
    {
        lock (_lock)
        {
            if (_state.Permit?.Cluster == permit.Cluster)
                Set(_state.Read(read.Image));
            if (read.WrittenAt is { } writtenAt)
                _writtenAt[read.Image.Id] = writtenAt;
        }

        if (!_state.IsUnconditional)
            Extend(guard);
        ProposeTerms();
    }

    private HeartbeatRecord Record(ILeaseGuard guard)
    {
        var isDisarmed = guard.LeaseFreeSince is not null;
        lock (_lock)
        {
            // A node that has lost another storage kills its guests, so the CRM must not wait for it.
            var hasLostGuests = _state.IsPermitted && !isDisarmed && !KeepsGuests && _bootTime() >= _leaseUntil;
            var pulse = hasLostGuests ? Pulse.Stopped : IsLeaseLate ? Pulse.Isolated : Pulse.Leased;
            return new(_settings.Boot, Counter: 0, pulse)
            {
                // The node has taken no lease since, so the acknowledgement holds for later positions too.
                EndedAsOf = _endedAsOf is null || isDisarmed ? null : _state.DeniedAsOf,
            };
        }
    }

    private void Extend(ILeaseGuard guard)
    {
        TimeSpan? until;
        lock (_lock)
        {
            until = _state.Extension(id => _writtenAt.TryGetValue(id, out var at) ? at : null, _bootTime());
            if (!(until > _extendedUntil))
                return;
            // Only a reset discards the writes that such a hold keeps back, and a readable area must not prevent it.
            // The old deadline is repeated, or the feeder would take over the heartbeat.
            until = _extendedUntil = IsHoldEnding ? _extendedUntil : until.Value;
        }

        _ = guard.ExtendAsync(until.Value);
    }

    private void ProposeTerms()
    {
        lock (_lock)
        {
            if (IsLeaseLate || HasStalled)
                return;
            var usesAreas = _settings.Lease.Freezes && (_settings.CoversAllStorages || !_settings.NeedsStorage);
            var used = (_state.Permit?.Storages ?? [])
                .ConvertAll(name => _settings.RecordKeepers.GetValueOrDefault(name, name));
            var areas = usesAreas ? Heartbeat.UsableAreas(_settings.Boot.Node, _state.Proposed.Areas, used) : [];
            var mayWriteFirst = !areas.IsEmpty && FeederWritesFirst && _state.Permit is { AllowsWritesFirst: true };
            // A new daemon keeps what its predecessor has proposed, although its feeder may not have answered.
            var writesFirst = mayWriteFirst || _state.Proposed.WritesFirst;
            var next = _state.Propose(Initial().Proposed with
            {
                Areas = areas,
                HoldLimit = HoldLimit(),
                WritesFirst = writesFirst,
                Overrun = NeedsOverrun() ? _settings.Lease.Overrun : TimeSpan.Zero,
                Spared = Feeder is null || FeederSpares ? _state.Permit?.Unmanaged ?? [] : [],
            });
            // The feeder and the next daemon must obey the terms before the CRM can commit them.
            if (!ReferenceEquals(next, _state) && Save(next))
                _state = next;
        }
    }

    // An operator who has turned the hold off wants the guests killed with the lease.
    private bool MayOverrun(FreezePermit permit) => permit.AllowsOverrun
        && _settings is { NeedsStorage: true, Lease: { Freezes: true, HoldLimit.Ticks: > 0, Overrun.Ticks: > 0 } };

    private bool NeedsOverrun() =>
        _state.Permit is { } permit && MayOverrun(permit) && (!_canHoldAll || !permit.Migrating.IsEmpty);

    private TimeSpan HoldLimit()
    {
        var isWanted = _settings is { NeedsStorage: true, Lease.Freezes: true } && _state.Permit is { AllowsHold: true };
        return !isWanted || Feeder is null or { CanHold: false } ? TimeSpan.Zero
            : Feeder.CanHold is null ? _state.Proposed.HoldLimit
            : _settings.Lease.HoldLimit;
    }

    // The clock puts the revision above those of earlier daemons whose state was lost.
    private FreezeState Initial() => new(
        new FreezeTerms(
            _bootTime().Ticks, _settings.NeedsStorage || !_settings.Lease.Freezes, _settings.Lease.NodeTtl, []));

    private void Set(FreezeState next)
    {
        if (!ReferenceEquals(next, _state))
            Save(_state = next);
    }

    private bool Save(FreezeState state) =>
        _store.Save(new(state, _settings.DaemonGrace, _settings.Directories) { ClusterPorts = _settings.ClusterPorts });
}
