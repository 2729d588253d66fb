using Akka.Actor;
using AkkaHa.Core.Decisions.Maintenance;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Devices.Hypervisors;

namespace AkkaHa.Cluster.Lrm;

/// <summary>Handles the CRM's requests that concern the host itself: load samples and maintenance jobs.</summary>
internal sealed class HostDuties(NodeContext node, IActorRef lrm, Action<string> warn)
{
    private bool _isPolling;

    /// <summary>The guests of the last scan.</summary>
    public IReadOnlyList<RunningGuest> Guests { get; set; } = [];

    public void OnLoadRequest(IActorRef crm) => node.LoadMeter?.MeasureAsync(Guests).PipeTo(
        lrm, lrm, load => new Step(() => Reply(crm, load)), e => new Step(() => warn($"cannot measure load: {e.Message}")));

    public void OnJob(HostJob job, Boot boot, IReadOnlyCollection<GuestReport> managed, IActorRef crm)
    {
        if (_isPolling || node.HostJobs is null || !job.MayRunOn(boot, managed))
            return;
        _isPolling = true;
        PollAsync(job, [.. managed.Select(guest => guest.Uuid)])
            .PipeTo(lrm, lrm, result => End(() => Reply(crm, result)), e => End(() => warn($"maintenance: {e.Message}")));

        Step End(Action then) => new(() =>
        {
            _isPolling = false;
            then();
        });
    }

    // Reports do not list the guests that only the hypervisor knows.
    private async Task<HostJobResult?> PollAsync(HostJob job, HashSet<Guid> managed)
    {
        var protectsUnmanaged = job is { Reboots: true, AllowsDowntime: false, Phase: not RollingPhase.Executing };
        var found = protectsUnmanaged && node.VmHost is IGuestFinder finder
            ? await finder.FindAsync(managed).ConfigureAwait(false)
            : [];
        return found.FirstOrDefault(guest => !guest.IsOff) is { Name: var name }
            ? new(job.Id, $"rebooting {node.Self} would stop the unmanaged guest {name}; move it, or give --allow-downtime")
            : await node.HostJobs!.PollAsync(job).ConfigureAwait(false);
    }

    private static void Reply(IActorRef crm, object? message)
    {
        if (message is not null)
            crm.Tell(message);
    }
}
