using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Drills.Canary;

namespace AkkaHa.Lab.Drills;

/// <summary>Reads from the guests' disks which node writes each, and whether two ever did at once.</summary>
internal static class CanaryCheck
{
    /// <summary>
    /// Samples every disk twice. A VM in <paramref name="owners"/> must be written by that node alone.
    /// </summary>
    /// <returns>The conflicts that the guests counted, and the problems found.</returns>
    public static async Task<(long Conflicts, ImmutableList<string> Issues)> Verify(
        LabCluster lab, IReadOnlyDictionary<ResourceId, NodeName> owners, CancellationToken stop)
    {
        var before = Read(lab);
        await Task.Delay(SampleInterval(lab), lab.Time, stop).ConfigureAwait(false);
        var after = Read(lab);
        var issues = ImmutableList.CreateBuilder<string>();
        foreach (var vm in lab.Plan.Vms)
        {
            if (after[vm].State is not { } state)
            {
                issues.Add($"{vm}: its disk was never written");
                continue;
            }

            if (state.Conflicts > 0)
            {
                issues.Add(FormattableString.Invariant(
                    $"{vm}: the guest detected another writer on its disk {state.Conflicts} times"));
            }
            if (!owners.TryGetValue(vm, out var owner))
                continue;
            if (state.Counter == before[vm].State?.Counter)
                issues.Add($"{vm}: reported as running on {owner}, but its disk is not being written");
            var writers = after[vm].Writers.Where(w => w.LastCounter > (before[vm].State?.Counter ?? 0))
                .Select(w => w.Writer).Distinct().ToList();
            if (writers.Any(w => w != owner.Value))
                issues.Add($"{vm}: {string.Join(" and ", writers)} write on its disk; expected {owner} alone");
        }

        return (after.Values.Sum(r => (long)(r.State?.Conflicts ?? 0)), issues.ToImmutable());
    }

    /// <summary>The guests whose disks are being written, by any node.</summary>
    public static async Task<ImmutableList<ResourceId>> WritingGuests(LabCluster lab, CancellationToken stop)
    {
        var before = Read(lab);
        await Task.Delay(SampleInterval(lab), lab.Time, stop).ConfigureAwait(false);
        var after = Read(lab);
        return [.. lab.Plan.Vms.Where(vm => after[vm].State?.Counter != before[vm].State?.Counter)];
    }

    private static TimeSpan SampleInterval(LabCluster lab) => TimeSpan.FromSeconds(lab.Plan.HasSlowGuests ? 5 : 1);

    private static Dictionary<ResourceId, CanaryReport> Read(LabCluster lab) =>
        lab.Plan.Vms.ToDictionary(vm => vm, vm => lab.Plan.ReadCanary(vm));
}
