using Akka.Actor;
using Akka.Event;
using AkkaHa.Cluster.Storage;
using AkkaHa.Core.Decisions.Drills;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Handles the CRM's requests that concern the host: load samples, maintenance jobs and drills.</summary>
internal sealed class HostDuties(LrmContext lrm, HostDevices devices)
{
    public sealed record LoadMeasured(IActorRef Crm, NodeLoad? Load);

    public sealed record MemoryMeasured(MemoryUse? Use);

    public sealed record JobPolled(IActorRef Crm, HostJobResult? Result, string? Warning = null);

    public sealed record FaultInjected(IActorRef Crm, DrillFault Fault, string? Problem);

    private static readonly TimeSpan MemoryInterval = TimeSpan.FromSeconds(4);

    private bool _isPolling;
    private TimeSpan _memoryDueAt;

    private IReadOnlyList<RunningGuest> Guests { get; set; } = [];

    /// <param name="guests">What the scan has found.</param>
    /// <param name="managed">The guests that HA manages. The memory of the others simply is not available.</param>
    public void OnScan(IReadOnlyList<RunningGuest> guests, IReadOnlyDictionary<ResourceId, GuestReport> managed)
    {
        var now = lrm.Node.BootTime();
        var isDue = now >= _memoryDueAt || guests.Count != Guests.Count;
        Guests = guests;
        if (!isDue || devices.LoadMeter is not { } meter)
            return;
        _memoryDueAt = now + MemoryInterval;
        var own = guests.Where(guest => guest.Id is { } id && managed.GetValueOrDefault(id) is { IsReleased: false });
        lrm.Await(meter.MeasureMemoryAsync([.. own]), use => new MemoryMeasured(use), _ => new MemoryMeasured(null));
    }

    public void OnLoadRequest(IActorRef crm)
    {
        if (devices.LoadMeter?.MeasureAsync(Guests) is { } work)
            lrm.Await(work, load => new LoadMeasured(crm, load), why => new LrmWarning($"cannot measure load: {why}"));
    }

    public void OnJob(HostJob job, Boot boot, IReadOnlyCollection<GuestReport> managed, IActorRef crm)
    {
        if (_isPolling || devices.Jobs is null || !job.MayRunOn(boot, managed))
            return;
        _isPolling = true;
        lrm.Await(
            PollAsync(job, [.. managed.Select(guest => guest.Uuid)]),
            result => new JobPolled(crm, result),
            why => new JobPolled(crm, null, $"maintenance: {why}"));
    }

    public void OnJobPolled(JobPolled polled)
    {
        _isPolling = false;
        lrm.Warn(polled.Warning);
        if (polled.Result is { } result)
            polled.Crm.Tell(result);
    }

    public void Inject(DrillFault fault, IActorRef crm)
    {
        if (fault.Kind == DrillKind.Storage)
        {
            lrm.Actor.Local(ActorNames.Storage).Tell(new InjectStorageFault(fault.Lasts));
            return;
        }

        var (name, seconds) = (DrillTexts.Name(fault.Kind), (int)fault.Lasts.TotalSeconds);
        lrm.Log.Warning(
            "{0}: a drill is injecting a fault on this node ({1}) for up to {2} s", lrm.Node.Self, name, seconds);
        if (devices.Faults() is not { } faults)
            OnFaultInjected(Result("it does not support fault injection"));
        else if (fault.Kind == DrillKind.Partition)
            lrm.Await(faults.PartitionAsync(fault.Lasts, fault.Spared), Result, Result);
        else if (fault.Kind == DrillKind.PowerOff)
            lrm.Await(faults.HangAsync(fault.Lasts), Result, Result);
        else
            lrm.Await(faults.StandStillAsync(fault.Lasts), Result, Result);

        FaultInjected Result(string? problem) => new(crm, fault, problem);
    }

    public void OnFaultInjected(FaultInjected m)
    {
        if (m.Problem is not null)
            m.Crm.Tell(new DrillProblem(m.Fault.Drill, $"{lrm.Node.Self} could not inject the fault: {m.Problem}"));
    }

    // A guest may have been started since the last report.
    private async Task<HostJobResult?> PollAsync(HostJob job, HashSet<Guid> managed)
    {
        var protectsUnmanaged = job is { Reboots: true, AllowsDowntime: false, Phase: not RollingPhase.Executing };
        var found = protectsUnmanaged && lrm.VmHost is IGuestFinder finder
            ? await finder.FindAsync(managed).ConfigureAwait(false)
            : [];
        return found.FirstOrDefault(guest => !guest.IsOff) is { Name: var name }
            ? new(job.Id, $"rebooting {lrm.Node.Self} would stop the unmanaged guest {name}; "
                + "move it, or give --allow-downtime")
            : await devices.Jobs!.PollAsync(job).ConfigureAwait(false);
    }
}
