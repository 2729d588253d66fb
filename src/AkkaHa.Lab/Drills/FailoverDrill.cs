using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Devices.Fencing;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>
/// Injects a node fault. Checks that the node is fenced first, and that each of its VMs then runs on one survivor
/// within the limit.
/// </summary>
internal sealed class FailoverDrill(LabCluster lab, NodeFault fault, TimeSpan limit)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(60);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var before = await (fault.HitsCrm ? lab.WaitForVmBesideCrm(stop) : lab.WaitForVms(stop))
            .ConfigureAwait(false);
        var crm = before.CrmNode!.Value;
        var victim = fault.HitsCrm ? crm : before.Resources.First(r => r.Node is { } at && at != crm).Node!.Value;
        var from = before.Resources.Where(r => r.Node == victim).Select(r => r.Id).ToImmutableSortedSet();
        await lab.RequireSpare(victim).ConfigureAwait(false);
        var survivors = lab.Plan.Nodes.Where(n => n != victim).ToList();
        var date = lab.Time.GetUtcNow();
        progress($"{fault.Name}: {victim} hosts {(fault.HitsCrm ? "the CRM and " : "")}{from.Count} VMs; striking");
        var injectedAt = lab.Time.GetUtcNow();
        await fault.Inject(lab.Machine(victim), stop).ConfigureAwait(false);
        // The status is polled afterwards, because that takes CPU time from the failover that is being timed.
        var vms = await FirstWrites.Watch(lab, before, [victim], injectedAt, Timeout, stop).ConfigureAwait(false);
        var issues = ImmutableList.CreateBuilder<string>();
        StatusReply? after = null;
        try
        {
            after = await lab.WaitFor(
                s => lab.AllRun(s) && s.Resources.All(r => r.Node != victim) && IsVictimOffline(s),
                survivors, StatusTimeout, $"all VMs to run on {string.Join(" and ", survivors)}", stop)
                .ConfigureAwait(false);
        }
        catch (LabException e)
        {
            issues.Add(e.Message);
        }

        var owners = after?.Resources.Where(r => r.Node is not null).ToDictionary(r => r.Id, r => r.Node!.Value) ?? [];
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, owners, stop).ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        var timeline = await Timeline.Collect(
            lab, survivors, injectedAt, new TimelineEntry(TimeSpan.Zero, fault.Event, victim.Value, fault.Method))
            .ConfigureAwait(false);
        timeline = FirstWrites.AddTo(timeline, vms);
        issues.AddRange(FirstWrites.Missing(vms));
        var failover = vms.IsEmpty || vms.Any(v => v.Recovery is null) ? null : vms.Max(v => v.Recovery);
        CheckTimeline(timeline, victim, failover, issues);
        if (await lab.Machine(victim).StatusAsync(stop).ConfigureAwait(false) != PowerState.Off)
            issues.Add($"{victim} still has power although it was fenced");
        return new DrillReport
        {
            Drill = fault.Name,
            Date = date,
            Method = fault.Method,
            Expected = FormattableString.Invariant(
                $"every VM of {victim} writes on a survivor within {limit.TotalSeconds:0.#} s; {victim} is proven off first; no canary conflict"),
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = timeline,
            Vms = vms,
            Failover = failover,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };

        bool IsVictimOffline(StatusReply status) => status.Nodes.Any(n => n.Name == victim && n.Condition == "offline");
    }

    private void CheckTimeline(
        ImmutableList<TimelineEntry> timeline, NodeName victim, TimeSpan? failover, ImmutableList<string>.Builder issues)
    {
        if (failover > limit)
        {
            issues.Add(FormattableString.Invariant(
                $"the failover took {failover.Value.TotalSeconds:0.00} s; expected at most {limit.TotalSeconds:0.#} s"));
        }
        var proof = timeline.FirstOrDefault(m => m.Event == EventKinds.FenceConfirmed && m.Subject == victim.Value);
        var placed = timeline.FirstOrDefault(m => m.Event == EventKinds.ResourcePlaced);
        if (proof is null)
            issues.Add($"{victim} was never proven off");
        else if (placed is not null && placed.At < proof.At)
            issues.Add($"{placed.Subject} was placed before {victim} was proven off");
    }
}
