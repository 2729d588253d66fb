using System.Collections.Immutable;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>
/// Powers off the CRM's node while a VM migrates between two others. The next CRM must complete or abort the migration.
/// Set <c>--migration-bandwidth</c> so that it is still in progress at the power cut.
/// </summary>
internal sealed class MigrationCutDrill(LabCluster lab)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var before = await lab.WaitForVms(stop).ConfigureAwait(false);
        var crm = before.CrmNode!.Value;
        var survivors = lab.Plan.Hosts.Where(n => n != crm).ToList();
        var moved = before.Resources.First(r => r.Node is { } at && at != crm);
        var target = survivors.First(n => n != moved.Node);
        var date = lab.Time.GetUtcNow();
        var issues = ImmutableList.CreateBuilder<string>();
        await lab.SubmitUntilCommitted(crm, new MoveResource(moved.Id, target, MoveKind.Migrate, "a drill"), stop)
            .ConfigureAwait(false);
        var during = await lab.WaitFor(
            s => s.Resources.Any(r => r.Id == moved.Id && r.Actual != "started"),
            lab.Plan.Hosts, Timeout, $"{moved.Id} to begin to move", stop).ConfigureAwait(false);
        var state = during.Resources.Single(r => r.Id == moved.Id).Actual;
        progress($"{moved.Id} moves from {moved.Node} to {target} ({state}); cutting the CRM's node {crm}");
        var injectedAt = lab.Time.GetUtcNow();
        await lab.Machine(crm).PowerOffAsync(stop).ConfigureAwait(false);
        StatusReply? after = null;
        try
        {
            after = await lab.WaitFor(
                s => lab.AllRun(s) && s.Resources.All(r => r.Node is { } at && at != crm),
                survivors, Timeout, "all VMs to run on the survivors", stop).ConfigureAwait(false);
        }
        catch (LabException e)
        {
            issues.Add(e.Message);
        }

        var owners = after?.Resources.Where(r => r.Node is not null).ToDictionary(r => r.Id, r => r.Node!.Value) ?? [];
        var restarted = owners.Where(o => o.Key != moved.Id).ToDictionary(o => o.Key, o => o.Value);
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, restarted, stop).ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        var powerCut = new TimelineEntry(TimeSpan.Zero, "power-cut", crm.Value, "the CRM's node is cut during a migration");
        var timeline = await Timeline.Collect(lab, survivors, injectedAt, powerCut).ConfigureAwait(false);
        progress($"{moved.Id} ended on {owners.GetValueOrDefault(moved.Id)}");
        return new DrillReport
        {
            Drill = "migrate-cut",
            Date = date,
            Method = "SIGKILL of the machine that hosts the CRM while a VM moves between the two others",
            Expected = "all VMs run on the survivors, the moving one on either of its two nodes; no canary conflict",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = timeline,
            Vms = [.. owners.Select(o =>
                new VmRecovery(o.Key, before.Resources.First(r => r.Id == o.Key).Node!.Value, o.Value, null))],
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }
}
