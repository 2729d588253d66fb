using Akka.Actor;
using AkkaHa.Cluster.Events;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Host;
using AkkaHa.Devices.Linux.Host;
using AkkaHa.Protocol.Operator;
using AkkaHa.Protocol.Wire.Nodes;

namespace AkkaHa.Cluster.Lrm;

/// <summary>
/// Carries out this host's part in a cluster shutdown (<see cref="LocalShutdown"/>), with or without a CRM.
/// </summary>
internal sealed class ShutdownActor : TimedActor
{
    private sealed record StepDue;
    private sealed record Listed(IReadOnlyList<RunningGuest> Guests);
    private sealed record StopCall(ResourceId Id, bool IsKill);
    private sealed record PowerOffOrdered(string? Problem);

    private const string KillReason = "it did not shut down in the time that the cluster shutdown gave it";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly LocalNode _node;
    private readonly Boot _boot;
    private readonly IVmHost _guests;
    private readonly IShutdownHost _host;
    private readonly IActorRef _crm;
    private readonly IActorRef _events;
    private readonly HashSet<StopCall> _calls = [];
    private LocalShutdown? _shutdown;
    private Epoch _epoch = Epoch.None;
    private bool _isListing;
    private DateTimeOffset? _poweredOffFor;

    public ShutdownActor(LocalNode node, Boot boot, IVmHost guests, IShutdownHost host, IActorRef crm, IActorRef events)
    {
        (_node, _boot, _guests, _host, _crm, _events) = (node, boot, guests, host, crm, events);
        Receive<ShutdownStatus>(OnStatus);
        Receive<StepDue>(_ => Step());
        Receive<Listed>(listed => OnListed(listed.Guests));
        Receive<StopCall>(ended => _calls.Remove(ended));
        Receive<PowerOffOrdered>(OnPowerOffOrdered);
        Receive<CommandRefused>(_ => { });
    }

    private LocalShutdown? Active => _shutdown?.AppliesTo(_boot, _node.BootTime()) == true ? _shutdown : null;

    protected override void PreStart() => Follow(ShutdownMapping.FromText(_host.Timetable));

    private void OnStatus(ShutdownStatus status)
    {
        if (status.Epoch < _epoch)
            return;
        _epoch = status.Epoch;
        Follow(status.Plan is { } plan
            ? LocalShutdown.Updated(_shutdown, new(plan, _node.BootTime() - status.Elapsed, status.FinishedStages))
            : null);
    }

    private void Follow(LocalShutdown? shutdown)
    {
        if (shutdown is null && _shutdown is null)
            return;
        (_shutdown, _host.Timetable) = (shutdown, ShutdownMapping.ToText(shutdown));
        _events.Tell(new ExpectQuorumLoss(shutdown is not null));
        (_guests as IKillReasons)?.PendingReason = shutdown is null ? null : KillReason;
        if (shutdown is null)
            AbandonStops();
        else if (!Timers.IsTimerActive("step"))
            Timers.StartPeriodicTimer("step", new StepDue(), TimeSpan.Zero, Interval);
    }

    private void AbandonStops()
    {
        Timers.CancelAll();
        using var stops = _host.Stops;
        _host.Stops = new();
        stops.Cancel();
    }

    private void Step()
    {
        // The CRM announces a cancellation only once.
        _crm.Tell(new ShutdownQuery());
        if (Active is not { } shutdown)
            return;

        if (shutdown.IsPowerOffDue(_node.BootTime()) && _poweredOffFor != shutdown.Plan.At)
        {
            _poweredOffFor = shutdown.Plan.At;
            _host.PowerOffAsync()
                .PipeTo(Self, Self, why => new PowerOffOrdered(why), e => new PowerOffOrdered(e.Message));
        }

        if (!_isListing)
            _guests.ListAsync(Stopped).PipeTo(Self, Self, guests => new Listed(guests), _ => new Listed([]));
        _isListing = true;
    }

    private void OnListed(IReadOnlyList<RunningGuest> guests)
    {
        _isListing = false;
        foreach (var (id, timeout) in Active?.DueStops(guests, _node.BootTime()) ?? [])
        {
            var call = new StopCall(id, IsKill: timeout == TimeSpan.Zero);
            if (_calls.Add(call))
                (call.IsKill ? _guests.KillAsync(id) : _guests.StopAsync(id, timeout, _host.Stops.Token))
                    .PipeTo(Self, Self, _ => call, _ => call);
        }
    }

    private void OnPowerOffOrdered(PowerOffOrdered order)
    {
        if (order.Problem is { } why)
            _events.Tell(
                new RecordEvent(EventKinds.ClusterShutdown, _node.Self.Value, $"{_node.Self} stays on: {why}"));
    }
}
