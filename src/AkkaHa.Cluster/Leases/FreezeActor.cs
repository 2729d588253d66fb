using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Leases;
using AkkaHa.Core.Model;
using AkkaHa.Devices.SelfFence;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Cluster.Leases;

/// <summary>Records as events that this node is frozen, that it has resumed, and which guests it had to kill.</summary>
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

    /// <summary>What the lack of quorum means for this node's guests; null if it has none to keep.</summary>
    internal static string? Describe(NodeName self, ILeaseGuard guard) => guard switch
    {
        { LeaseFreeSince: not null } or { Freeze: null } or { Until.Ticks: 0 } => null,
        { Freeze.KeepsGuests: true } =>
            $"{self} is frozen: its guests keep running; nothing is started, moved or recovered without quorum",
        { Freeze: var keeper } => $"{self} stops its guests without quorum: {keeper.StopReason}",
    };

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
        if (hasLease && notices.IsLossReported)
        {
            notices.IsLossReported = false;
            Record(EventKinds.NodeResumed, _node.Self.Value, $"{_node.Self} has quorum again");
            if (notices.HasAlerted)
                Record(EventKinds.ProblemCleared, _node.Self.Value, $"{_node.Self}: no-quorum has cleared");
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

    private void ReportLoss()
    {
        if (Describe(_node.Self, _guard) is not { } text)
            return;
        _keeper.Notices.IsLossReported = true;
        if (_keeper.KeepsGuests)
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
