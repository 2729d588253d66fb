using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>
/// Injects a network fault. Checks that isolated nodes are fenced before their VMs start elsewhere, that no other node
/// is lost, and that every VM runs once the network is restored.
/// </summary>
internal sealed class NetworkDrill(LabCluster lab, NetworkFault fault, TimeSpan limit)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        var network = lab.Network
            ?? throw new LabException($"The drill {fault.Name} needs network namespaces: add --namespaces.");
        if (fault.Victims > 0 && lab.Plan.Nodes.Count() < (2 * fault.Victims) + 1)
        {
            throw new LabException(FormattableString.Invariant(
                $"The drill {fault.Name} cuts {fault.Victims} nodes off, and the others must be a majority: give --nodes {(2 * fault.Victims) + 1} or more."));
        }
        var before = await lab.WaitForVms(stop).ConfigureAwait(false);
        var crm = before.CrmNode!.Value;
        ImmutableList<NodeName> victims = [.. lab.Plan.Hosts.OrderBy(n => n != crm).Take(fault.Victims)];
        ImmutableList<NodeName> others = [.. lab.Plan.Nodes.Except(victims)];
        var issues = ImmutableList.CreateBuilder<string>();
        progress(victims.IsEmpty ? $"{fault.Name}: striking" : $"{fault.Name}: cutting off {string.Join(" and ", victims)}");
        var injectedAt = lab.Time.GetUtcNow();
        var began = lab.Time.GetTimestamp();
        await network.ApplyAsync(fault.Faults(lab.Plan, victims), stop).ConfigureAwait(false);
        var writes = FirstWrites.Watch(lab, before, victims, injectedAt, Timeout, stop);
        if (!victims.IsEmpty)
        {
            await Expect(
                issues, s => lab.AllRun(s) && s.Resources.All(r => r.Node is { } at && !victims.Contains(at)),
                others, $"all VMs to run on {string.Join(", ", others)}", stop).ConfigureAwait(false);
        }
        if (fault.Duration - lab.Time.GetElapsedTime(began) is var left && left > TimeSpan.Zero)
            await Task.Delay(left, lab.Time, stop).ConfigureAwait(false);
        await network.ApplyAsync([], stop).ConfigureAwait(false);
        progress("the networks are whole again");
        var after = await Expect(
            issues,
            s => lab.AllRun(s)
                && s.Nodes.All(n => victims.Contains(n.Name) || n is { Condition: "online", IsReachable: true }),
            others, "all VMs to run after the networks are restored", stop).ConfigureAwait(false);
        var vms = await writes.ConfigureAwait(false);
        var owners = after?.Resources.Where(r => r.Node is not null).ToDictionary(r => r.Id, r => r.Node!.Value) ?? [];
        await WaitForWrites(issues, stop).ConfigureAwait(false);
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, owners, stop).ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        var injection = new TimelineEntry(TimeSpan.Zero, fault.Name, string.Join(",", victims), fault.Description);
        var timeline = await Timeline.Collect(lab, others, injectedAt, injection).ConfigureAwait(false);
        timeline = FirstWrites.AddTo(timeline, vms);
        issues.AddRange(FirstWrites.Missing(vms));
        var failover = vms.IsEmpty || vms.Any(v => v.Recovery is null) ? null : vms.Max(v => v.Recovery);
        CheckTimeline(timeline, victims, failover, issues);
        return new DrillReport
        {
            Drill = fault.Name,
            Date = injectedAt,
            Method = fault.Description,
            Expected = victims.IsEmpty
                ? "nobody is fenced, no VM starts anew, every VM writes on afterwards; no canary conflict"
                : $"{string.Join(" and ", victims)} proven off before their VMs run on the others, nobody else lost; no canary conflict",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = timeline,
            Vms = vms,
            Failover = failover,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }

    private async Task<StatusReply?> Expect(
        ImmutableList<string>.Builder issues, Func<StatusReply, bool> wanted, ImmutableList<NodeName> nodes,
        string what, CancellationToken stop)
    {
        try
        {
            return await lab.WaitFor(wanted, nodes, Timeout, what, stop).ConfigureAwait(false);
        }
        catch (LabException e)
        {
            issues.Add(e.Message);
            return null;
        }
    }

    /// <summary>A guest whose disk was unreachable resumes only when TCP retransmits, which can take a while.</summary>
    private async Task WaitForWrites(ImmutableList<string>.Builder issues, CancellationToken stop)
    {
        var began = lab.Time.GetTimestamp();
        var silent = lab.Plan.Vms.ToImmutableSortedSet();
        while (!silent.IsEmpty && lab.Time.GetElapsedTime(began) < Timeout)
            silent = silent.Except(await CanaryCheck.WritingGuests(lab, stop).ConfigureAwait(false));
        issues.AddRange(silent.Select(vm => $"{vm} is not writing although the networks are restored"));
    }

    private void CheckTimeline(
        ImmutableList<TimelineEntry> timeline, ImmutableList<NodeName> victims, TimeSpan? failover,
        ImmutableList<string>.Builder issues)
    {
        if (failover > limit)
        {
            issues.Add(FormattableString.Invariant(
                $"the failover took {failover.Value.TotalSeconds:0.00} s; expected at most {limit.TotalSeconds:0.#} s"));
        }
        foreach (var lost in timeline.Where(IsUnexpectedLoss))
            issues.Add($"{lost.Subject} was lost although it can reach a majority: {lost.Text}");
        foreach (var victim in victims)
        {
            if (timeline.All(m => m.Event != EventKinds.FenceConfirmed || m.Subject != victim.Value))
                issues.Add($"{victim} was never proven off");
        }

        if (victims.IsEmpty)
            issues.AddRange(timeline.Where(m => m.Event == EventKinds.ResourcePlaced)
                .Select(m => $"{m.Subject} was placed again: {m.Text}"));
        else if (timeline.FirstOrDefault(m => m.Event == EventKinds.ResourcePlaced) is { } placed && PrecedesAllProofs(placed))
            issues.Add($"{placed.Subject} was placed before any node was proven off");

        bool IsUnexpectedLoss(TimelineEntry moment) =>
            moment.Event is EventKinds.NodeLost or EventKinds.FenceStarted && victims.All(v => v.Value != moment.Subject);

        bool PrecedesAllProofs(TimelineEntry moment) =>
            timeline.All(m => m.Event != EventKinds.FenceConfirmed || m.At > moment.At);
    }
}
