using AkkaHa.Core.Log;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Guests;
using AkkaHa.Core.State;
using AkkaHa.Core.State.Maintenance;

namespace AkkaHa.Core.Decisions.Moves;

/// <summary>Advances a migration from the answers of its two nodes, with one method per phase.</summary>
internal sealed class MigrationSteps
{
    /// <summary>
    /// The source or the target. <c>Answer</c> is <c>Guest</c> if that report answers the newest order.
    /// </summary>
    private sealed record Side(Session Session, GuestReport? Guest, GuestReport? Answer);

    private readonly ClusterState _state;
    private readonly ResourceRecord _resource;
    private readonly Observations _seen;
    private readonly Side _source;
    private readonly Side _target;

    private MigrationSteps(ClusterState state, ResourceRecord resource, Migration migration, Observations seen)
    {
        (_state, _resource, _seen) = (state, resource, seen);
        _source = SideOf(migration.Source);
        _target = SideOf(migration.Target);
    }

    // It was resumed or started there manually during the migration.
    private bool RunsOnTarget => _target.Guest is { State: GuestState.Incoming, IsSeenRunning: true };

    /// <summary>The next command; null while an answer is awaited.</summary>
    public static LogCommand? Decide(ClusterState state, ResourceRecord resource, Observations seen)
    {
        if (resource.Migration is not { } migration)
            throw new InvariantViolation($"{resource.Id} is migrating without a migration");
        var steps = new MigrationSteps(state, resource, migration, seen);
        return migration.Phase switch
        {
            MigrationPhase.Preparing => steps.Preparing(),
            MigrationPhase.HandingOver => steps.HandingOver(),
            MigrationPhase.Arriving => steps.Arriving(),
            MigrationPhase.Aborting => steps.Gone(steps._target) ?? steps.Gone(steps._source),
            _ => throw new InvariantViolation($"{resource.Id}: its migration is in the unknown phase {migration.Phase}"),
        };
    }

    /// <summary>A node that runs a copy outside the migration. After the hand-over this includes the source.</summary>
    public static NodeName? CopyElsewhere(ClusterState state, ResourceRecord resource, Observations seen) => (
        from node in state.Nodes.Values
        let migration = resource.Migration!
        where node.IsOnline && node.Name != migration.Target.Node
            && (node.Name != migration.Source.Node || migration.Phase == MigrationPhase.Arriving)
            && seen.ReportOf(node)?.Of(resource.Id) is { State: GuestState.Running } copy
            && (!copy.IsStill || PauseReasons.IsResumable(copy.Standstill))
        select (NodeName?)node.Name).FirstOrDefault();

    private LogCommand? Preparing()
    {
        if (Gone(_target) is { } refused)
            return refused;
        // A paused source may have sent everything. It is not resumed: its memory may now be older than the disks.
        if (RunsOnTarget && _source.Guest is not { IsStill: true })
            return (LogCommand?)CopyOnTarget() ?? Abort($"it is already running on {_target.Session.Node}");
        // Once the target waits, libvirt may kill the source at any moment, so an abort could kill both copies. That
        // is acceptable for a guest that is to stop, but not for one that is only ignored or disabled.
        if (_resource.Requested == RequestedState.Stopped
            || (_resource.Requested != RequestedState.Started && _target.Answer is not { State: GuestState.Incoming }))
            return Abort($"its requested state is {_resource.Requested.Word()}");
        if (_state.Shutdown is not null)
            return Abort(BeginShutdown.InProgress);

        // When armed, HA declares the node lost, which aborts the migration.
        if (!_state.IsArmed && !_seen.Members.Contains(_target.Session.Node))
            return Abort($"{_target.Session.Node} is unreachable");
        if (_source.Guest is { IsReleased: true } ended)
            return Abort($"it exited on {_source.Session.Node}: {ended.Reason ?? "no reason given"}");
        if (_source.Answer is { State: GuestState.Running or GuestState.StopFailed } stays)
            return Abort(stays.Reason ?? $"{_source.Session.Node} failed to send it", stays.Token);
        // The target would run beside that copy, even one that is paused now. The auditor handles it afterwards.
        if (CopyElsewhere(_state, _resource, _seen) is { } third)
            return Abort($"it also runs on {third}");
        if (_target.Answer is { State: GuestState.Running } && CopyOnTarget() is { } incident)
            return incident;
        if (_target.Answer is { State: not (GuestState.Incoming or GuestState.Starting) } closed)
            return Abort(closed.Reason ?? $"{_target.Session.Node} failed to receive it");
        // Not at the switch-over: libvirt has killed the source by then.
        if (_source.Guest is not { State: GuestState.AtSwitchOver } && StorageLostOnTarget() is { } storage)
            return Abort($"{_target.Session.Node} cannot access storage {storage}");
        if (_source.Guest is not { State: GuestState.AtSwitchOver } && StoppingNode() is { } stopping)
            return Abort($"the daemon on {stopping} is stopping");
        // The hand-over kills the source. Waiting lets the source resume if the target is lost.
        if (_seen.Unreachable.Contains(_target.Session.Node))
            return null;
        return _source.Answer?.State == GuestState.AtSwitchOver && _target.Answer?.State == GuestState.Incoming
            ? new HandOver(_resource.Id)
            : null;
    }

    private LogCommand? HandingOver() =>
        Gone(_source) is { } gone ? gone
        : _source.Answer is { State: GuestState.Running } stays
            ? (LogCommand?)(RunsOnTarget ? CopyOnTarget() : null)
                ?? Abort(stays.Reason ?? $"it is still running on {_source.Session.Node}", stays.Token)
        : Gone(_target);

    private LogCommand? Arriving() => Gone(_target) is { } gone ? gone : _target.Answer?.State switch
    {
        GuestState.Running => new ConfirmStart(_resource.Id, _target.Session, _resource.Token),
        GuestState.StopFailed => new ParkResource(_resource.Id,
            $"{_resource.Id} arrived on {_target.Session.Node} but could be neither resumed nor killed: "
            + $"{_target.Answer.Reason ?? "no reason given"}. Kill it manually, then clear the error."),
        // While the target waits for its storage, an operator may start the paused guest elsewhere. The migrated memory
        // is then older than the disks.
        _ when CopyElsewhere(_state, _resource, _seen) is { } other && !IsExitingOn(other) =>
            (LogCommand?)StartedMeanwhile(other) ?? Abort($"it was started on {other} meanwhile"),
        _ => null,
    };

    // A large source takes a moment to exit after its kill, and a new session may still find it. It is no second copy,
    // so the target only waits for it.
    private bool IsExitingOn(NodeName node) =>
        node == _source.Session.Node && _source.Guest is { KnowsNoCopy: true }
        && _resource.MayStartOn(_target.Session.Boot);

    // A stopping daemon would not wait for a long migration, and the guest would end up paused on the target.
    private NodeName? StoppingNode() => new[] { _source, _target }
        .Select(side => _state.Nodes.GetValueOrDefault(side.Session.Node))
        .FirstOrDefault(node => node is { IsStopped: true })?.Name;

    private string? StorageLostOnTarget() => _resource.Running.Storages.FirstOrDefault(
        storage => Reaches(_source, storage) == true && Reaches(_target, storage) == false);

    private bool? Reaches(Side side, string storage) =>
        _state.Nodes.TryGetValue(side.Session.Node, out var node) && _seen.ReportOf(node) is { } report
        && report.Storages.TryGetValue(storage, out var status) ? status.IsReachable : null;

    private RecordIncident? CopyOnTarget() => SplitBrain(
        $"ran there already. That copy is stopped, and may have written its disks: stop {_resource.Id}, and check them.");

    private RecordIncident? StartedMeanwhile(NodeName other) =>
        SplitBrain($"was started on {other} meanwhile. That copy goes on, and the one that was moved is stopped. Both may have written its disks: stop {_resource.Id}, and check them.");

    // Aborting kills one copy, so the auditor would never see two. Null once the incident is recorded.
    private RecordIncident? SplitBrain(string what)
    {
        var text = $"split-brain: {_resource.Id} was to move from {_source.Session.Node} to {_target.Session.Node} (by entry {_resource.Token.Index}), and {what}";
        return _state.Incidents.Any(recorded => recorded.Text == text)
            ? null
            : RecordIncident.OfSecondCopy(_resource.Id, text);
    }

    private AbortMigration Abort(string reason, Token token = default) => new(_resource.Id, token, reason);

    private ReleaseGuest? Gone(Side side)
    {
        if (side.Answer is not { IsReleased: true } guest || !_resource.MayRun.Contains(side.Session.Boot))
            return null;
        // The source exited without an order, so the guest may just have been migrated manually.
        var mayLiveOn = side == _source && (guest.State != GuestState.Departed || guest.IsMovedByHand);
        var cause = guest.State == GuestState.Departed ? ReleaseCause.Departed : ReleaseCause.Stopped;
        return new ReleaseGuest(_resource.Id, side.Session, guest.Token, cause, guest.Reason)
        {
            MayLiveOn = mayLiveOn,
            IsMovedByHand = side == _source && guest.IsMovedByHand,
            LostLately = mayLiveOn ? _seen.LostLately(_state) : [],
        };
    }

    private Side SideOf(Session session)
    {
        var guest = _state.Nodes.TryGetValue(session.Node, out var node) && node.Session == session
            ? _seen.ReportOf(node)?.Of(_resource.Id)
            : null;
        return new Side(session, guest, guest?.Token >= _resource.Token ? guest : null);
    }
}
