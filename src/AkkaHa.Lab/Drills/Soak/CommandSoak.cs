using System.Collections.Immutable;
using AkkaHa.Core.Model;
using AkkaHa.Protocol.Operator;
using AkkaHa.Simulation;

namespace AkkaHa.Lab.Drills.Soak;

/// <summary>
/// Runs random operator commands and faults in chapters, and repairs the lab after each. Then every acknowledged
/// command must be in effect, every running VM must be its disk's only writer, and all VMs must start on request.
/// </summary>
/// <param name="lab">The lab.</param>
/// <param name="duration">No chapter starts after this time.</param>
/// <param name="seed">Determines the random choices, but not their exact timing.</param>
internal sealed class CommandSoak(LabCluster lab, TimeSpan duration, int seed)
{
    private static readonly TimeSpan Chapter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(180);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Chance _chance = new(seed, "soak");
    private readonly ImmutableList<TimelineEntry>.Builder _timeline = ImmutableList.CreateBuilder<TimelineEntry>();
    private long _began;

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        await lab.WaitForVms(stop).ConfigureAwait(false);
        var date = lab.Time.GetUtcNow();
        _began = lab.Time.GetTimestamp();
        var admin = new SoakOperator(lab, _chance);
        var faults = new SoakFaults(lab, _chance);
        var issues = ImmutableList.CreateBuilder<string>();
        var conflicts = 0L;
        for (var chapter = 1; issues.Count == 0 && lab.Time.GetElapsedTime(_began) < duration; chapter++)
        {
            try
            {
                await RunChapter(admin, faults, stop).ConfigureAwait(false);
                conflicts = await RepairAndVerify(admin, faults, issues, stop).ConfigureAwait(false);
            }
            catch (LabException e)
            {
                issues.Add(e.Message);
            }

            progress(FormattableString.Invariant(
                $"{lab.Time.GetElapsedTime(_began).TotalSeconds:0} s, chapter {chapter}: {admin.Acknowledged.Count} commands acknowledged, {admin.Refused} refused, {faults.Count} faults, {conflicts} conflicts{(issues.Count > 0 ? ": " + string.Join(" ", issues) : "")}"));
        }

        return new DrillReport
        {
            Drill = "soak-commands",
            Date = date,
            Method = FormattableString.Invariant(
                $"random operator commands and failures for {duration.TotalMinutes:0.#} minutes, seed {seed}: {admin.Acknowledged.Count} commands acknowledged, {admin.Refused} refused, {faults.Count} faults"),
            Expected = "after every chapter all acknowledged commands hold, every VM that is said to run writes alone, and all VMs run once they are wanted",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = _timeline.ToImmutable(),
            Vms = [],
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }

    private async Task RunChapter(SoakOperator admin, SoakFaults faults, CancellationToken stop)
    {
        for (var began = lab.Time.GetTimestamp(); lab.Time.GetElapsedTime(began) < Chapter;)
        {
            if (_chance.Below(5) == 0)
                Note("fault", await faults.InjectOrRepair(stop).ConfigureAwait(false));
            else
                Note("command", await admin.SubmitRandom().ConfigureAwait(false));
            await Task.Delay(LongestPause * _chance.NextDouble(), lab.Time, stop).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Repairs all machines, checks the state, and starts every VM again. Returns the conflict count.
    /// </summary>
    private async Task<long> RepairAndVerify(
        SoakOperator admin, SoakFaults faults, ImmutableList<string>.Builder issues, CancellationToken stop)
    {
        var status = await RepairUntil(
            faults, IsSettled, "all nodes to be back and every resource to settle", stop).ConfigureAwait(false);
        issues.AddRange(admin.LostCommands(status, await lab.Resources(status.CrmNode!.Value).ConfigureAwait(false)));
        issues.AddRange(status.Resources.Where(r => r is { Actual: "error", Node: not null })
            .Select(r => $"{r.Id}: {r.Reason}"));
        await CheckCanaries(status, issues, stop).ConfigureAwait(false);
        foreach (var rule in admin.RuleNames)
            await admin.RetryUntilAnswered(() => admin.RemoveRule(rule)).ConfigureAwait(false);
        foreach (var node in lab.Plan.Hosts)
        {
            await admin.RetryUntilAnswered(() => admin.Maintain(node, isOn: false)).ConfigureAwait(false);
            await admin.RetryUntilAnswered(() => admin.Release(node)).ConfigureAwait(false);
        }

        foreach (var vm in lab.Plan.Vms)
            await admin.RetryUntilAnswered(() => admin.Request(vm, RequestedState.Started)).ConfigureAwait(false);
        status = await RepairUntil(
            faults, s => lab.AllRun(s) && IsSettled(s), "all VMs to run once all are wanted and nothing is broken", stop)
            .ConfigureAwait(false);
        return await CheckCanaries(status, issues, stop).ConfigureAwait(false);
    }

    private async Task<long> CheckCanaries(
        StatusReply status, ImmutableList<string>.Builder issues, CancellationToken stop)
    {
        // The writers' names are not checked: a live-migrated guest keeps the name of the node that started it.
        await Task.Delay(PollInterval, lab.Time, stop).ConfigureAwait(false);
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, ImmutableDictionary<ResourceId, NodeName>.Empty, stop)
            .ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        var written = await CanaryCheck.WritingGuests(lab, stop).ConfigureAwait(false);
        issues.AddRange(status.Resources
            .Where(r => r is { Actual: "started", Requested: "started" } && !written.Contains(r.Id))
            .Select(r => $"{r.Id} is reported as running on {r.Node}, but its disk is not being written"));
        issues.AddRange(status.Resources
            .Where(r => r is { Actual: "stopped", Requested: "stopped" } && written.Contains(r.Id))
            .Select(r => $"{r.Id} is reported as stopped, but its disk is being written"));
        return conflicts;
    }

    private async Task<StatusReply> RepairUntil(
        SoakFaults faults, Func<StatusReply, bool> wanted, string what, CancellationToken stop)
    {
        for (var began = lab.Time.GetTimestamp(); lab.Time.GetElapsedTime(began) < Timeout;)
        {
            await faults.RepairAll(stop).ConfigureAwait(false);
            if (await lab.Status(lab.Plan.Hosts, PollInterval).ConfigureAwait(false) is { } status && wanted(status))
                return status;
            await Task.Delay(PollInterval, lab.Time, stop).ConfigureAwait(false);
        }

        // One last try, whose exception describes the cluster's state.
        return await lab.WaitFor(wanted, lab.Plan.Hosts, PollInterval, what, stop).ConfigureAwait(false);
    }

    private bool IsSettled(StatusReply status) =>
        !status.IsStale && status.CrmNode is not null
        && lab.Plan.Hosts.All(host => status.Nodes.Any(n => n.Name == host && IsBack(n)))
        && status.Resources.All(IsStable);

    private static bool IsBack(NodeStatus node) =>
        node is { IsMember: true, IsReachable: true, Condition: "online" or "maintenance" or "quarantined" };

    private static bool IsStable(ResourceStatus vm) =>
        vm.Actual is "started" or "stopped" or "error" || (vm.Actual == "recovery" && vm.Reason.Length > 0);

    private void Note(string kind, string text) =>
        _timeline.Add(new TimelineEntry(lab.Time.GetElapsedTime(_began), kind, "", text));
}
