using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>Measures a failover as the guest's users see it: until the guest writes on another node.</summary>
internal static class FirstWrites
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Polls the disks of the victims' VMs until another node has written each, or the time is up.</summary>
    public static async Task<ImmutableList<VmRecovery>> Watch(
        LabCluster lab, StatusReply before, IReadOnlyList<NodeName> victims, DateTimeOffset fault, TimeSpan timeout,
        CancellationToken stop)
    {
        var vms = before.Resources.Where(vm => vm.Node is { } node && victims.Contains(node))
            .Select(vm => new VmRecovery(vm.Id, vm.Node!.Value, null, null)).ToImmutableList();
        while (vms.Exists(vm => vm.Recovery is null) && lab.Time.GetUtcNow() - fault < timeout)
        {
            await Task.Delay(PollInterval, lab.Time, stop).ConfigureAwait(false);
            vms = vms.ConvertAll(vm => vm.Recovery is null && NewWriter(vm) is { } writer
                ? vm with { To = writer, Recovery = lab.Time.GetUtcNow() - fault }
                : vm);
        }

        return vms;

        NodeName? NewWriter(VmRecovery vm) =>
            lab.Plan.ReadCanary(vm.Id).State?.Writer is { } writer && writer != vm.From.Value
                ? new NodeName(writer)
                : null;
    }

    /// <summary>Adds each VM's first write to the timeline.</summary>
    public static ImmutableList<TimelineEntry> AddTo(ImmutableList<TimelineEntry> timeline, IEnumerable<VmRecovery> vms)
    {
        var writes =
            from vm in vms
            where vm.Recovery is not null
            select new TimelineEntry(vm.Recovery!.Value, "first-write", vm.Id.ToString(), $"{vm.Id} writes on {vm.To}");
        return [.. timeline.Concat(writes).OrderBy(moment => moment.At)];
    }

    public static IEnumerable<string> Missing(IEnumerable<VmRecovery> vms) =>
        from vm in vms where vm.Recovery is null select $"{vm.Id} did not fail over from {vm.From} and write in time";
}
