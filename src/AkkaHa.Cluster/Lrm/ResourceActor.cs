using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Events;
using AkkaHa.Cluster.Health;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Hypervisors;
using AkkaHa.Protocol.Lrm;
using AkkaHa.Protocol.Operator;
using GuestStep = AkkaHa.Core.Node.Step<AkkaHa.Core.Node.GuestDriver, AkkaHa.Core.Node.GuestEffect>;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Executes the decisions of <see cref="GuestDriver"/> for one guest on this node.</summary>
internal sealed class ResourceActor : TimedActor
{
    private sealed record CrmLate;

    private readonly LocalNode _node;
    private readonly GuestDevices _devices;
    private readonly ResourceId _id;
    private readonly IActorRef _crm;
    private readonly HypervisorCalls _hypervisor;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private GuestDriver _guest;
    private IActorRef? _health;
    private OwnershipRecord? _holder;

    /// <summary><paramref name="stopped"/> cancels operations in progress when the LRM stops.</summary>
    public ResourceActor(LocalNode node, GuestDevices devices, ResourceId id, IActorRef crm, CancellationToken stopped)
    {
        (_node, _devices, _id, _crm) = (node, devices, id, crm);
        _hypervisor = new HypervisorCalls(node, devices, id, Self, stopped);
        _guest = new GuestDriver(id, node.Self)
        {
            AuthorityTtl = node.Times.AuthorityTtl,
            Receives = devices.VmHost is IMigrationHost,
            Migrates = devices.VmHost is IMigrationHost { Migration: not null },
            Resets = devices.VmHost is IGuestHost { Control: not null },
            ChecksHealth = devices.Checker is not null,
        };
        Receive<LocalEffect.CarryOut>(m => Take(_guest.Take(m.Order)));
        Receive<LocalEffect.Exited>(m => OnExit(m.Exit));
        Receive<LocalEffect.Found>(m => Take(_guest.Find(m)));
        Receive<LocalEffect.Halted>(m => Take(_guest.OnHalted(m.Guest)));
        Receive<LocalEffect.LeftOver>(_ => Take(_guest.KillLeftOver()));
        Receive<HypervisorCalls.Answer>(m => Take(GuestNow.Answer(m.What, Now)));
        Receive<HypervisorCalls.SourceExited>(m => Take(_guest.OnMigratedAway(m.Order)));
        Receive<LocalEffect.Arrived>(m => Take(_guest.Arrive(m.Notice)));
        Receive<MigrationProgress>(m => Take(_guest.Progress(m)));
        Receive<SetHealthCheck>(m => Take(_guest.SetHealthCheck(m.Check)));
        Receive<GuestReady>(m => Take(_guest.Ready(m.Process)));
        Receive<GuestHangs>(m => Take(GuestNow.Hang(m.Process, m.GivesUp, m.Reason)));
        Receive<DiskHolderAnswer>(m => EndQuestion(m.MayRun), m => m.Question == Question);
        Receive<CrmLate>(_ => EndQuestion(mayRun: null));
    }

    private GuestDriver GuestNow => _guest with { IsDisarmed = !_devices.IsArmed };

    /// <summary>The open question to the CRM about the guest that a disk's ownership record names.</summary>
    private DiskHolderQuestion? Question =>
        _holder is null ? null : new(_holder.Guest!.Value, _holder.Owner, _holder.Disk ?? "");

    protected override void PostStop()
    {
        _hypervisor.Dispose();
        base.PostStop();
    }

    private void EndQuestion(bool? mayRun)
    {
        _holder = null;
        Timers.Cancel("holder");
        Take(_guest.Answer(mayRun, Now));
    }

    private void OnExit(GuestExit exit)
    {
        var step = _guest.OnExit(exit);
        // FreezeActor reports kills without a lease, with their reason, and also when no LRM runs.
        var isReported = _devices.Guard.Freeze is not null && _node.BootTime() >= _devices.Guard.Until;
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
                Context.Local(ActorNames.Events)
                    .Tell(new RecordEvent(EventKinds.GuestKilled, _id.ToString(), killed.Text));
                break;
            case GuestEffect.NotSent failure:
                Context.Local(ActorNames.Events)
                    .Tell(new RecordEvent(EventKinds.ResourceMoveFailed, _id.ToString(), failure.Reason));
                break;
            case GuestEffect.MonitorHealth monitor:
                if (_health is not null)
                    Context.Stop(_health);
                _health = monitor.Guest is var (process, check) && _devices.Checker is { } checker
                    ? Context.ActorOf(
                        Props.Create(() => new HealthActor(_node.Self, _devices.VmHost, checker, _id, process, check)))
                    : null;
                break;
            case GuestEffect.Wait wait:
                Timers.StartSingleTimer("again", new HypervisorCalls.Answer(null), wait.Pause);
                break;
            case GuestEffect.AskAbout ask:
                _holder = ask.Holder;
                _crm.Tell(Question);
                Timers.StartSingleTimer("holder", new CrmLate(), _node.Times.StatusTimeout);
                break;
            case GuestEffect.NotifyTarget { Notice: var report }:
                Context.ActorSelection(_node.PathOn(report.Session.Node, ActorNames.Lrm)).Tell(report);
                break;
            default:
                _hypervisor.CarryOut(effect);
                break;
        }
    }
}
