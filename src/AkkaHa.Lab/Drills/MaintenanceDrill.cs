using System.Collections.Immutable;
using AkkaHa.Core.State;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>
/// Puts the CRM's node into maintenance, checks that it is evacuated and all VMs run, and ends the maintenance.
/// </summary>
internal sealed class MaintenanceDrill(LabCluster lab)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var before = await lab.WaitForVmBesideCrm(stop).ConfigureAwait(false);
        var node = before.CrmNode!.Value;
        var hosts = lab.Plan.Hosts.ToList();
        var date = lab.Time.GetUtcNow();
        var began = lab.Time.GetTimestamp();
        var issues = ImmutableList.CreateBuilder<string>();
        StatusReply? empty = null;
        await lab.SubmitUntilCommitted(node, new SetMaintenance(node, true), stop).ConfigureAwait(false);
        progress($"{node} is in maintenance");
        try
        {
            empty = await lab.WaitFor(
                s => lab.AllRun(s) && s.Resources.All(r => r.Node != node),
                hosts, Timeout, $"{node} to be empty", stop).ConfigureAwait(false);
        }
        catch (LabException e)
        {
            issues.Add(e.Message);
        }

        var took = lab.Time.GetElapsedTime(began);
        if (empty is not null && empty.Nodes.Single(n => n.Name == node).Condition != "maintenance")
            issues.Add($"the status does not show {node} in maintenance");
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(
            lab, ImmutableDictionary<Core.Model.ResourceId, Core.Model.NodeName>.Empty, stop).ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        await lab.SubmitUntilCommitted(node, new SetMaintenance(node, false), stop).ConfigureAwait(false);
        await lab.WaitFor(
            s => s.Nodes.Single(n => n.Name == node).Condition == "online",
            hosts, Timeout, $"{node} to be online again", stop).ConfigureAwait(false);
        return new DrillReport
        {
            Drill = "maintenance",
            Date = date,
            Method = $"maintenance of {node}, which hosts the CRM, begun and ended",
            Expected = "the node is emptied while every VM goes on; no canary conflict",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = await Timeline.Collect(
                lab, hosts, date, new TimelineEntry(TimeSpan.Zero, "maintenance-begin", node.Value, "the maintenance begins"))
                .ConfigureAwait(false),
            Vms = [.. before.Resources.Where(r => r.Node == node)
                .Select(r => new VmRecovery(r.Id, node, empty?.Resources.Single(e => e.Id == r.Id).Node, took))],
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }
}
