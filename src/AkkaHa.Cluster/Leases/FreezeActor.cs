using System.Globalization;
using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Devices.Fencing.SelfFence;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Leases;

/// <summary>Records as events that this node is frozen or has resumed, and which guests it holds or has killed.</summary>
internal sealed class FreezeActor : TimedActor
{
    private sealed record PollDue;

    private readonly LocalNode _node;
    private readonly ILeaseGuard _guard;
    private readonly FreezeKeeper _keeper;
    private readonly IActorRef _events;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    /// <summary>Continues where the previous actor system stopped.</summary>
    public FreezeActor(LocalNode node, ILeaseGuard guard, FreezeKeeper keeper, IActorRef events)
    {
        (_node, _guard, _keeper, _events) = (node, guard, keeper, events);
        Receive<PollDue>(_ => Poll());
    }

    private static DateTimeOffset Clock => Context.System.Scheduler.Now;

    /// <summary>What the lack of quorum means for this node's guests; null if it has none to keep.</summary>
    /// <param name="node">This node.</param>
    /// <param name="guard">Its lease guard.</param>
    /// <param name="now">The wall clock.</param>
    internal static string? Describe(LocalNode node, ILeaseGuard guard, DateTimeOffset now) => guard switch
    {
        { LeaseFreeSince: not null } or { Freeze: null } or { Until.Ticks: 0 } => null,
        { Freeze: { Hold: { IsInPlace: true, Guests.IsEmpty: true }, SparesGuests: true } } =>
            $"{node.Self} stops its guests without quorum: they cannot be held",
        { Freeze: { Hold: { IsInPlace: true } hold, SparesGuests: true } } => Describe(node, hold, now),
        { Freeze: { KeepsGuests: true, SparesGuests: true } } =>
            $"{node.Self} rides through: its guests keep running; nothing starts, moves or recovers without quorum",
        { Freeze.SparesGuests: true } => $"{node.Self} is about to hold its guests until quorum returns",
        { Freeze: var keeper } => $"{node.Self} stops its guests without quorum: {keeper.StopReason}",
    };

    private static string Describe(LocalNode node, GuestHold hold, DateTimeOffset now)
    {
        string Clock(TimeSpan bootTime) => (now + (bootTime - node.BootTime())).UtcDateTime
            .ToString("yyyy-MM-dd HH:mm:ss 'UTC'", CultureInfo.InvariantCulture);
        return $"{node.Self} has held {string.Join(", ", hold.Guests)} since {Clock(hold.Since)}. A held guest is paused, "
            + "and continues when quorum returns. It is killed if the other nodes have taken it over, or else at "
            + Clock(hold.Until);
    }

    protected override void PreStart() => Timers.StartPeriodicTimer("poll", new PollDue(), FreezeKeeper.Interval);

    private void Poll()
    {
        // A terminating actor system may drop the events, so leave them to the next one.
        if (CoordinatedShutdown.Get(Context.System).ShutdownReason is not null)
            return;

        var notices = _keeper.Notices;
        var hasLease = _node.BootTime() < _guard.Until;
        var isExpiryExplained =
            _keeper.IsWakingUp || _keeper.IsJoining || notices.IsRetired || _keeper.State.DeniedAsOf is not null;
        if (_keeper.Hold is { Phase: HoldPhase.Holding, Guests.IsEmpty: false } hold
            && hold.Since != notices.ReportedHold)
        {
            notices.ReportedHold = hold.Since;
            Record(EventKinds.GuestsHeld, _node.Self.Value, Describe(_node, hold, Clock));
        }

        if (hasLease && notices.IsLossReported)
        {
            notices.IsLossReported = false;
            Record(EventKinds.NodeResumed, _node.Self.Value, $"{_node.Self} has quorum again");
            if (notices.HasAlerted)
                ReportReturn();
            notices.HasAlerted = false;
        }
        else if (!hasLease && !notices.IsLossReported && !isExpiryExplained)
        {
            ReportLoss();
        }

        while (notices.Killed.TryDequeue(out var killed))
        {
            var id = killed.Guest.Replace('-', ':');
            Record(EventKinds.GuestKilled, id, $"{_node.Self} killed {id}: the node has no lease, and {killed.Reason}");
        }
    }

    private void ReportReturn() => _events.Tell(
        new RecordEvent(EventKinds.ProblemCleared, _node.Self.Value, $"{_node.Self}: no-quorum has cleared")
        {
            Key = OwedAlert.KeyOf(EventKinds.QuorumLost, _node.Self.Value),
            Severity = Severity.Info,
        });

    private void ReportLoss()
    {
        if (Describe(_node, _guard, Clock) is not { } text)
            return;
        _keeper.Notices.IsLossReported = true;
        if (_keeper is { KeepsGuests: true, Hold: not { IsInPlace: true } })
            Record(EventKinds.NodeFrozen, _node.Self.Value, text);

        var cutOff = _node.Nodes.Keys
            .Where(n => n == _node.Self || _keeper.Heartbeat.Shows(n, Pulse.Isolated)).ToList();
        _keeper.Notices.HasAlerted = cutOff[0] == _node.Self;
        if (_keeper.Notices.HasAlerted)
            Record(EventKinds.QuorumLost, _node.Self.Value, $"no quorum on {string.Join(", ", cutOff)}. {text}");
    }

    private void Record(string kind, string subject, string text)
    {
        _log.Warning("{0}", text);
        _events.Tell(new RecordEvent(kind, subject, text));
    }
}
