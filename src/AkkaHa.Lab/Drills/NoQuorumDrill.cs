using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Core.Model.Problems;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>
/// Powers off all nodes but one. Checks that the survivor starts nothing, reports why, and keeps its guests running for
/// <paramref name="watch"/> after that report, which must be longer than a lease.
/// </summary>
internal sealed class NoQuorumDrill(LabCluster lab, TimeSpan watch)
{
    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var before = await lab.WaitForVms(stop).ConfigureAwait(false);
        var survivor = lab.Plan.Nodes.First(n => n != before.CrmNode);
        var victims = lab.Plan.Nodes.Where(n => n != survivor).ToList();
        var own = before.Resources.Where(r => r.Node == survivor).Select(r => r.Id).ToImmutableSortedSet();
        progress($"no-quorum: cutting {string.Join(" and ", victims)}; {survivor} is left");
        var injectedAt = lab.Time.GetUtcNow();
        await Task.WhenAll(victims.Select(v => lab.Machine(v).PowerOffAsync(stop))).ConfigureAwait(false);
        var issues = ImmutableList.CreateBuilder<string>();
        TimelineEntry? quorumLoss = null;
        try
        {
            var status = await lab.WaitFor(
                s => s.Votes == 1 && s.Findings.Exists(problem => problem.Kind == ProblemKinds.QuorumAdvice), [survivor],
                TimeSpan.FromSeconds(60), $"{survivor} to say that it has no quorum", stop).ConfigureAwait(false);
            quorumLoss = new TimelineEntry(lab.Time.GetUtcNow() - injectedAt, "no-quorum", survivor.Value, status.WaitsFor);
        }
        catch (LabException e)
        {
            issues.Add(e.Message);
        }

        await Task.Delay(watch, lab.Time, stop).ConfigureAwait(false);
        foreach (var vm in lab.Plan.Vms.Where(vm => !own.Contains(vm)))
        {
            if (lab.Plan.ReadCanary(vm).State?.Writer == survivor.Value)
                issues.Add($"{vm} was started on {survivor}, which has no quorum");
        }

        var powerCut = new TimelineEntry(TimeSpan.Zero, "power-cut", string.Join(",", victims), "SIGKILL of the machines");
        var timeline = await Timeline.Collect(lab, [survivor], injectedAt, powerCut).ConfigureAwait(false);
        if (quorumLoss is not null)
            timeline = timeline.Add(quorumLoss);
        foreach (var moment in timeline.Where(m => m.Event is EventKinds.ResourcePlaced or EventKinds.FenceStarted))
            issues.Add($"{survivor} acted without quorum: {moment.Text}");
        foreach (var vm in own.Except(await CanaryCheck.WritingGuests(lab, stop).ConfigureAwait(false)))
            issues.Add($"{vm} has stopped, although {survivor} is healthy");
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, ImmutableDictionary<ResourceId, NodeName>.Empty, stop)
            .ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        return new DrillReport
        {
            Drill = "no-quorum",
            Date = injectedAt,
            Method = "SIGKILL of all machines but one",
            Expected = $"{survivor} starts and fences nothing, keeps its guests running, and its status says that it has no quorum",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = timeline,
            Vms = [],
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }
}
