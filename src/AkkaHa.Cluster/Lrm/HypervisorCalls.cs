using Akka.Actor;
using AkkaHa.Core.Model;
using AkkaHa.Core.Node;
using AkkaHa.Devices.Host.Hypervisors;
using AkkaHa.Devices.Host.Migration;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Carries out one guest's effects on the hypervisor, and sends the results to the guest's actor.</summary>
internal sealed class HypervisorCalls(
    LocalNode node, GuestDevices devices, ResourceId id, IActorRef actor, CancellationToken stopped) : IDisposable
{
    /// <summary>The result or the exception of a call; null after a pause.</summary>
    public sealed record Answer(object? What);

    public sealed record SourceExited(Order.Send Order);

    private CancellationTokenSource? _sending;
    private CancellationTokenSource? _starting;
    private CancellationTokenSource? _stopping;

    private IMigrationHost? Host => devices.VmHost as IMigrationHost;

    public void CarryOut(GuestEffect effect)
    {
        switch (effect)
        {
            case GuestEffect.AbortCopy:
                _sending?.Cancel();
                break;
            case GuestEffect.AbortStart:
                _starting?.Cancel();
                break;
            case GuestEffect.AbortStop:
                _stopping?.Cancel();
                break;
            case GuestEffect.Forget forget:
                devices.Ownership?.Forget(forget.Holder);
                break;
            case GuestEffect.Start start:
                var guest = VmDefinitions.Of(start.Definition) with { MayRestoreMemory = start.MayRestoreMemory };
                Await(devices.VmHost.StartAsync(guest, start.Token, NewStartCancellation()));
                break;
            case GuestEffect.ShutDown { IsPowerOff: true }
                when devices.VmHost is IGuestHost { Control: IPowerOff platform }:
                Await(PowerOffAsync(platform));
                break;
            case GuestEffect.ShutDown shutDown:
                var timeout = shutDown.Within ?? node.Times.StopTimeoutOf(shutDown.MemoryMib);
                _stopping?.Dispose();
                _stopping = CancellationTokenSource.CreateLinkedTokenSource(stopped);
                Await(devices.VmHost.StopAsync(id, timeout, _stopping.Token));
                break;
            case GuestEffect.Kill:
                Await(devices.VmHost.KillAsync(id, stopped));
                break;
            case GuestEffect.Reset:
                Await(((IGuestHost)devices.VmHost).Control!.ResetAsync(id, stopped));
                break;
            case GuestEffect.QueryState:
                Await(devices.VmHost.ListAsync(stopped), guests => guests.FirstOrDefault(g => g.Id == id));
                break;
            case GuestEffect.Prepare prepare:
                Await(Host!.PrepareIncomingAsync(
                    VmDefinitions.Of(prepare.Definition), prepare.Token, OwnListenAddress(), stopped));
                break;
            case GuestEffect.Continue arrived:
                Await(Host!.ContinueIncomingAsync(
                    VmDefinitions.Of(arrived.Definition), arrived.Token, NewStartCancellation()));
                break;
            case GuestEffect.Resume resume:
                Await(((IDirectHandOver)devices.VmHost).ResumeAsync(
                    VmDefinitions.Of(resume.Definition), resume.Token, NewStartCancellation()));
                break;
            case GuestEffect.Send { Order: var send }:
                Send(send);
                break;
            case GuestEffect.Complete:
                Await(Host!.Migration!.CompleteAsync(id, stopped));
                break;
            case GuestEffect.Cancel:
                Await(Host!.Migration!.CancelMigrationAsync(id, stopped));
                break;
            case GuestEffect.AskStage:
                Await(Host!.Migration!.MigrationAsync(id, stopped));
                break;
            default:
                throw new InvariantViolation($"the resource's actor cannot carry out {effect}");
        }
    }

    public void Dispose()
    {
        _sending?.Cancel();
        _sending?.Dispose();
        _starting?.Cancel();
        _starting?.Dispose();
        _stopping?.Dispose();
    }

    private async Task<StopOutcome> PowerOffAsync(IPowerOff platform)
    {
        await platform.PowerOffAsync(id, stopped).ConfigureAwait(false);
        return await devices.VmHost.StopAsync(id, TimeSpan.Zero, stopped).ConfigureAwait(false);
    }

    private void Send(Order.Send send)
    {
        _sending?.Dispose();
        _sending = CancellationTokenSource.CreateLinkedTokenSource(stopped);
        var limits = devices.Migration with { Disks = send.ReceivedAs is { } guest ? DiskUse.Written(guest) : null };
        limits = limits.For(send.MemoryMib) with
        {
            Deadline = devices.MigrationDeadline,
            OnMigratedAway = () => actor.Tell(new SourceExited(send)),
        };
        Await(Host!.Migration!.CopyToSwitchOverAsync(
            id, send.Address, limits, progress => actor.Tell(progress), _sending.Token));
    }

    private CancellationToken NewStartCancellation()
    {
        _starting?.Dispose();
        _starting = CancellationTokenSource.CreateLinkedTokenSource(stopped);
        return _starting.Token;
    }

    private void Await<T>(Task<T> work, Func<T, object?>? read = null) =>
        work.PipeTo(actor, actor, result => new Answer(read is null ? result : read(result)), e => new Answer(e));

    private string OwnListenAddress() => ListenAddress.Of(devices.MigrationHost ?? node.Nodes[node.Self].Host!);
}
