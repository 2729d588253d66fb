using System.Collections.Immutable;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>Injects a <see cref="SecondFault"/>, and checks that every VM still runs exactly once.</summary>
internal sealed class SecondFaultDrill(LabCluster lab, SecondFault fault)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        if (lab.Plan.Nodes.Count() < fault.MinNodes)
        {
            throw new LabException(FormattableString.Invariant(
                $"{fault.Name} leaves no majority of {lab.Plan.Nodes.Count()} nodes; give --nodes {fault.MinNodes}."));
        }
        var before = await lab.WaitForVms(stop).ConfigureAwait(false);
        var crm = before.CrmNode!.Value;
        var victim = before.Resources.First(r => r.Node is { } at && at != crm).Node!.Value;
        var vms = before.Resources.Where(r => r.Node == victim).Select(r => r.Id).ToImmutableSortedSet();
        var others = lab.Plan.Nodes.Where(n => n != victim).ToList();
        var date = lab.Time.GetUtcNow();
        var issues = ImmutableList.CreateBuilder<string>();
        await fault.First(lab.Machine(victim), stop).ConfigureAwait(false);
        StatusReply? after = null;
        try
        {
            await lab.WaitFor(
                s => fault.IsDue(s, victim, vms), others, Timeout, $"the cluster to deal with the loss of {victim}", stop)
                .ConfigureAwait(false);
            progress($"{fault.Name}: {victim} is lost and {crm} hosts the CRM; now the second blow");
            await fault.Second(lab, victim, crm, stop).ConfigureAwait(false);
            after = await lab.WaitFor(
                s => lab.AllRun(s) && s.Nodes.All(n => n.Condition != "lost"), lab.Plan.Nodes, Timeout,
                "all VMs to run and no node to be lost", stop)
                .ConfigureAwait(false);
        }
        catch (LabException e)
        {
            issues.Add(e.Message);
        }

        var owners = after?.Resources.Where(r => r.Node is not null).ToDictionary(r => r.Id, r => r.Node!.Value) ?? [];
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, owners, stop).ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        return new DrillReport
        {
            Drill = fault.Name,
            Date = date,
            Method = fault.Method,
            Expected = "every VM runs once, on a node that is sound; no canary conflict",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = await Timeline.Collect(
                lab, others, date, new TimelineEntry(TimeSpan.Zero, "first-blow", victim.Value, fault.Method))
                .ConfigureAwait(false),
            Vms = [.. owners.Select(o =>
                new VmRecovery(o.Key, before.Resources.First(r => r.Id == o.Key).Node!.Value, o.Value, null))],
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }
}
