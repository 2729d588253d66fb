using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Health;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Drivers.Migration;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Executes the decisions of <see cref="GuestDriver"/> for one guest on this node.</summary>
internal sealed partial class ResourceActor : ReceiveActor, IWithTimers
{
    private sealed record Answer(object? What);

    private sealed record SourceExited(Order.Send Order);

    private readonly NodeContext _node;
    private readonly ResourceId _id;
    private readonly IActorRef _crm;
    private readonly CancellationToken _stopped;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private GuestDriver _guest;
    private IActorRef? _health;
    private CancellationTokenSource? _sending;
    private CancellationTokenSource? _starting;

    /// <summary><paramref name="stopped"/> cancels operations in progress when the LRM stops.</summary>
    public ResourceActor(NodeContext node, ResourceId id, IActorRef crm, CancellationToken stopped)
    {
        _crm = crm;
        _node = node;
        _id = id;
        _stopped = stopped;
        _guest = new GuestDriver(id, node.Self)
        {
            AuthorityTtl = node.Times.AuthorityTtl,
            Receives = Host is not null,
            Migrates = Host?.Migration is not null,
            Resets = node.VmHost is IGuestHost { Control: not null },
            ChecksHealth = node.GuestChecker is not null,
        };
        Receive<LocalEffect.CarryOut>(m => Take(_guest.Take(m.Order)));
        Receive<LocalEffect.Exited>(m => OnExit(m.Exit));
        Receive<LocalEffect.Found>(m => Take(_guest.Find(m)));
        Receive<LocalEffect.Halted>(m => Take(_guest.OnHalted(m.Guest)));
        Receive<LocalEffect.LeftOver>(_ => Take(_guest.KillLeftOver()));
        Receive<Answer>(m => Take(GuestNow.Answer(m.What, Context.System.Scheduler.MonotonicClock)));
        Receive<SourceExited>(m => Take(_guest.OnMigratedAway(m.Order)));
        Receive<LocalEffect.Arrived>(m => Take(_guest.Arrive(m.Notice)));
        Receive<MigrationProgress>(m => Take(_guest.Progress(m)));
        Receive<SetHealthCheck>(m => Take(_guest.SetHealthCheck(m.Check)));
        Receive<GuestReady>(m => Take(_guest.Ready(m.Process)));
        Receive<GuestHangs>(m => Take(GuestNow.Hang(m.Process, m.GivesUp, m.Reason)));
        Receive<DiskHolderAnswer>(m => EndQuestion(m.MayRun), m => m.Question == Question);
        Receive<Step>(step => step.Run());
    }

    /// <inheritdoc />
    public ITimerScheduler Timers { get; set; } = null!;

    private GuestDriver GuestNow => _guest with { IsDisarmed = _node.LeaseGuard.LeaseFreeSince is not null };

    private IMigrationHost? Host => _node.VmHost as IMigrationHost;

    /// <inheritdoc />
    protected override void PostStop()
    {
        _sending?.Cancel();
        _sending?.Dispose();
        _starting?.Cancel();
        _starting?.Dispose();
    }

    private void OnExit(GuestExit exit)
    {
        var step = _guest.OnExit(exit);
        // FreezeActor reports kills without a lease, with their reason, and also when no LRM runs.
        var isReported = _node.LeaseGuard.Freeze is not null && _node.BootTime() >= _node.LeaseGuard.Until;
        Take(isReported ? new(step.Next, step.Effects.RemoveAll(effect => effect is GuestEffect.Killed)) : step);
    }

    private void Take(GuestStep step)
    {
        _guest = step.Next;
        foreach (var effect in step.Effects)
            CarryOut(effect);
    }

    private void CarryOut(GuestEffect effect)
    {
        switch (effect)
        {
            case GuestEffect.Report tell:
                Context.Parent.Tell(tell.Guest);
                break;
            case GuestEffect.Warn warn:
                _log.Warning("{0}: {1}", _node.Self, warn.Text);
                break;
            case GuestEffect.Killed killed:
                Context.ActorSelection($"/user/{ActorNames.Events}")
                    .Tell(new RecordEvent(EventKinds.GuestKilled, _id.ToString(), killed.Text));
                break;
            case GuestEffect.NotSent failure:
                Context.ActorSelection($"/user/{ActorNames.Events}")
                    .Tell(new RecordEvent(EventKinds.ResourceMoveFailed, _id.ToString(), failure.Reason));
                break;
            case GuestEffect.MonitorHealth monitor:
                if (_health is not null)
                    Context.Stop(_health);
                _health = monitor.Guest is var (process, check) && _node.GuestChecker is { } checker
                    ? Context.ActorOf(Props.Create(() => new HealthActor(_node, checker, _id, process, check)))
                    : null;
                break;
            case GuestEffect.BreakOff:
                _sending?.Cancel();
                break;
            case GuestEffect.CallBack:
                _starting?.Cancel();
                break;
            case GuestEffect.Wait wait:
                Timers.StartSingleTimer("again", new Answer(null), wait.Pause);
                break;
            case GuestEffect.AskAbout ask:
                AskAbout(ask.Holder);
                break;
            case GuestEffect.Forget forget:
                _node.DiskOwnership?.Forget(forget.Holder);
                break;
            case GuestEffect.Start start:
                Await(_node.VmHost.StartAsync(Definition(start.Definition), start.Token, NewStartCancellation()));
                break;
            case GuestEffect.ShutDown shutDown:
                Await(_node.VmHost.StopAsync(_id, shutDown.Within ?? _node.Times.StopTimeoutOf(shutDown.MemoryMib), _stopped));
                break;
            case GuestEffect.Kill:
                Await(_node.VmHost.KillAsync(_id, _stopped));
                break;
            case GuestEffect.Reset:
                Await(((IGuestHost)_node.VmHost).Control!.ResetAsync(_id, _stopped));
                break;
            case GuestEffect.Look:
                Await(_node.VmHost.ListAsync(_stopped), guests => guests.FirstOrDefault(g => g.Id == _id));
                break;
            case GuestEffect.Prepare prepare:
                Await(Host!.PrepareIncomingAsync(Definition(prepare.Definition), prepare.Token, ListenAddress(), _stopped));
                break;
            case GuestEffect.Continue arrived:
                Await(Host!.ContinueIncomingAsync(Definition(arrived.Definition), arrived.Token, NewStartCancellation()));
                break;
            case GuestEffect.Resume resume:
                Await(((IDirectHandOver)_node.VmHost).ResumeAsync(Definition(resume.Definition), resume.Token, NewStartCancellation()));
                break;
            case GuestEffect.NotifyTarget { Notice: var report }:
                Context.ActorSelection(_node.PathOn(report.Session.Node, ActorNames.Lrm)).Tell(report);
                break;
            case GuestEffect.Send { Order: var send }:
                var self = Self;
                _sending?.Dispose();
                _sending = CancellationTokenSource.CreateLinkedTokenSource(_stopped);
                var limits = _node.Migration with { Disks = send.ReceivedAs is { } received ? DiskUse.Written(received) : null };
                limits = limits.For(send.MemoryMib) with
                {
                    Deadline = _node.MigrationDeadline,
                    OnMigratedAway = () => self.Tell(new SourceExited(send)),
                };
                Await(Host!.Migration!.CopyToSwitchOverAsync(
                    _id, send.Address, limits, progress => self.Tell(progress), _sending.Token));
                break;
            case GuestEffect.Complete:
                Await(Host!.Migration!.CompleteAsync(_id, _stopped));
                break;
            case GuestEffect.Cancel:
                Await(Host!.Migration!.CancelMigrationAsync(_id, _stopped));
                break;
            case GuestEffect.AskStage:
                Await(Host!.Migration!.MigrationAsync(_id, _stopped));
                break;
            default:
                throw new InvariantViolation($"the resource's actor cannot carry out {effect}");
        }
    }

    private CancellationToken NewStartCancellation()
    {
        _starting?.Dispose();
        _starting = CancellationTokenSource.CreateLinkedTokenSource(_stopped);
        return _starting.Token;
    }

    private void Await<T>(Task<T> work, Func<T, object?>? read = null) =>
        work.PipeTo(Self, Self, result => new Answer(read is null ? result : read(result)), cause => new Answer(cause));

    private string ListenAddress()
    {
        var host = _node.MigrationHost ?? _node.Nodes[_node.Self].Host!;
        return host.Contains(':', StringComparison.Ordinal) ? $"tcp:[{host}]:0" : $"tcp:{host}:0";
    }

    internal static VmDefinition Definition(ResourceDefinition resource) =>
        new(resource.Id, resource.Uuid, [.. resource.Disks.Select(d => new VmDisk(d.Path)
        {
            Storage = d.Storage, Format = d.Format, Bus = d.Bus, Cache = d.Cache, Options = d.Options,
        })])
        {
            MemoryMib = resource.MemoryMib,
            Cpus = resource.Cpus,
            Driver = resource.Driver,
            StartTimeout = resource.StartTimeout,
            Hardware = resource.Hardware,
            Firmware = resource.Hardware.Firmware is { } firmware ? (firmware.Code, firmware.Variables?.Path) : null,
            VariablesLayout = resource.Hardware.Firmware?.Variables is { } variables
                ? (variables.Format, variables.Options)
                : (DiskFormat.Raw, ""),
            // The CPU count may have changed since the sockets were set.
            Sockets = resource.Hardware.Sockets is { } sockets && resource.Cpus % sockets == 0 ? sockets : null,
            HasAgent = AgentChannels.Of(resource) != AgentChannel.None,
            IsAgentInSpareSlot = resource.Hardware.AgentChannel == AgentChannel.SpareSlot,
        };
}
