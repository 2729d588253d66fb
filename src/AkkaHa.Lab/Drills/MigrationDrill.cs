using System.Collections.Immutable;
using AkkaHa.Core.State;

namespace AkkaHa.Lab.Drills;

/// <summary>Migrates each VM in turn to the next node. Checks that none restarts or has two writers.</summary>
internal sealed class MigrationDrill(LabCluster lab)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var before = await lab.WaitForVms(stop).ConfigureAwait(false);
        var hosts = lab.Plan.Hosts.ToList();
        var boots = lab.Plan.Vms.ToDictionary(vm => vm, vm => lab.Plan.ReadCanary(vm).State?.Boots);
        var date = lab.Time.GetUtcNow();
        var issues = ImmutableList.CreateBuilder<string>();
        var vms = ImmutableList.CreateBuilder<VmRecovery>();
        foreach (var vm in before.Resources.Where(r => r.Node is not null))
        {
            var from = vm.Node!.Value;
            var to = hosts[(hosts.IndexOf(from) + 1) % hosts.Count];
            var began = lab.Time.GetTimestamp();
            var move = new MoveResource(vm.Id, to, MoveKind.Migrate, "a drill");
            await lab.SubmitUntilCommitted(before.CrmNode!.Value, move, stop).ConfigureAwait(false);
            var after = await lab.WaitFor(
                s => s.Resources.Any(r => r.Id == vm.Id && r.Actual is "started" or "error"),
                hosts, Timeout, $"{vm.Id} to move to {to}", stop).ConfigureAwait(false);
            var found = after.Resources.Single(r => r.Id == vm.Id);
            vms.Add(new VmRecovery(vm.Id, from, found.Node, lab.Time.GetElapsedTime(began)));
            progress($"{vm.Id}: {from} → {found.Node}");
            if (found.Node != to)
            {
                issues.Add(
                    $"{vm.Id} did not move from {from} to {to}: it is {found.Actual} on {found.Node?.Value ?? "no node"}. {found.Reason}");
            }
        }

        var owners = vms.Where(v => v.To is not null).ToDictionary(v => v.Id, v => v.To!.Value);
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, owners, stop).ConfigureAwait(false);
        // After a live migration, the canary still writes the name of the node that started it.
        issues.AddRange(canaryIssues.Where(w => !lab.Plan.UsesQemu || !w.Contains("expected", StringComparison.Ordinal)));
        if (lab.Plan.UsesQemu)
        {
            issues.AddRange(lab.Plan.Vms.Where(vm => lab.Plan.ReadCanary(vm).State?.Boots != boots[vm])
                .Select(vm => $"{vm} was restarted instead of migrated live"));
        }
        return new DrillReport
        {
            Drill = "migrate",
            Date = date,
            Method = "every VM moved to the next node, one after the other",
            Expected = "every VM runs on the next node, none was started anew, no canary conflict",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = await Timeline.Collect(
                lab, hosts, date, new TimelineEntry(TimeSpan.Zero, "moves-begin", "cluster", "the moves begin"))
                .ConfigureAwait(false),
            Vms = vms.ToImmutable(),
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }
}
