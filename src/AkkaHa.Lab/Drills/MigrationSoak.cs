using System.Collections.Immutable;
using System.Security.Cryptography;
using AkkaHa.Core.Model;
using AkkaHa.Core.State;
using AkkaHa.Operator;
using AkkaHa.Protocol.Operator;

namespace AkkaHa.Lab.Drills;

/// <summary>
/// Migrates VMs repeatedly. In every second round, it powers off the source or the destination at a random moment. The
/// VM must run after each round, and its disk must never have two writers.
/// </summary>
internal sealed class MigrationSoak(LabCluster lab, int rounds)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    private const int MaxAttempts = 5;

    // The duration of the last undisturbed migration; initially an estimate.
    private TimeSpan _lastDuration = TimeSpan.FromSeconds(2);

    private enum Cut
    {
        None,
        Source,
        Destination,
    }

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        await lab.WaitForVms(stop).ConfigureAwait(false);
        var date = lab.Time.GetUtcNow();
        var issues = ImmutableList.CreateBuilder<string>();
        var vms = ImmutableList.CreateBuilder<VmRecovery>();
        var timeline = ImmutableList.CreateBuilder<TimelineEntry>();
        for (var round = 0; round < rounds && issues.Count == 0; round++)
        {
            var cut = (round % 4) switch { 1 => Cut.Source, 3 => Cut.Destination, _ => Cut.None };
            var vm = lab.Plan.Vms.ElementAt(round % lab.Plan.VmCount);
            try
            {
                var result = await Round(vm, cut, stop).ConfigureAwait(false);
                vms.Add(result.Recovery);
                var text = FormattableString.Invariant($"round {round + 1} of {rounds}: {result.Text}");
                var kind = $"cut-{cut.ToString().ToLowerInvariant()}";
                timeline.Add(new TimelineEntry(lab.Time.GetUtcNow() - date, kind, vm.ToString(), text));
                progress(text);
                issues.AddRange(result.Issues.Select(issue => FormattableString.Invariant($"round {round + 1}: {issue}")));
            }
            catch (Exception e) when (e is LabException or OperatorException)
            {
                issues.Add(FormattableString.Invariant($"round {round + 1} (cut: {cut}): {e.Message}"));
            }
        }

        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, ImmutableDictionary<ResourceId, NodeName>.Empty, stop)
            .ConfigureAwait(false);
        issues.AddRange(canaryIssues);
        return new DrillReport
        {
            Drill = "soak-migrate",
            Date = date,
            Method = FormattableString.Invariant(
                $"{rounds} migrations in a row; in every second round the power of the source or of the destination is cut at a random moment"),
            Expected = "the VM runs at the end of every round, is not started anew where nothing was cut, and no canary finds a conflict",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = lab.Plan.FenceDevice,
            Timeline = timeline.ToImmutable(),
            Vms = vms.ToImmutable(),
            Failover = null,
            Conflicts = conflicts,
            Issues = issues.ToImmutable(),
        };
    }

    private async Task<(VmRecovery Recovery, string Text, ImmutableList<string> Issues)> Round(
        ResourceId vm, Cut cut, CancellationToken stop)
    {
        var hosts = lab.Plan.Hosts.ToList();
        var before = await WaitUntilHealthy("all nodes to be online and all VMs to run before the round", stop)
            .ConfigureAwait(false);
        var source = before.Resources.Single(r => r.Id == vm).Node!.Value;
        var target = hosts[(hosts.IndexOf(source) + 1) % hosts.Count];
        var boots = lab.Plan.ReadCanary(vm).State?.Boots;
        var began = lab.Time.GetTimestamp();
        var move = new MoveResource(vm, target, MoveKind.Migrate, "a soak");
        await lab.SubmitUntilCommitted(before.CrmNode!.Value, move, stop).ConfigureAwait(false);
        if (cut == Cut.None)
        {
            var (moved, attempts) = await WaitForArrival(vm, source, target, stop).ConfigureAwait(false);
            var took = lab.Time.GetElapsedTime(began);
            _lastDuration = took;
            var writeIssues = await CheckWrites(vm, stop).ConfigureAwait(false);
            var wasRestarted = lab.Plan.UsesQemu && lab.Plan.ReadCanary(vm).State?.Boots != boots;
            return (
                new VmRecovery(vm, source, moved.Resources.Single(r => r.Id == vm).Node, took),
                FormattableString.Invariant(
                    $"{vm} moved from {source} to {target} in {took.TotalSeconds:0.00} s{(attempts > 1 ? $", at attempt {attempts}" : "")}"),
                [.. writeIssues, .. wasRestarted ? [$"{vm} was restarted instead of migrated live"] : Array.Empty<string>()]);
        }

        var moment = TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32((int)_lastDuration.TotalMilliseconds + 1));
        await Task.Delay(moment, lab.Time, stop).ConfigureAwait(false);
        var victim = cut == Cut.Source ? source : target;
        await lab.Machine(victim).PowerOffAsync(stop).ConfigureAwait(false);
        var injectedAt = lab.Time.GetTimestamp();
        var survivors = hosts.Where(n => n != victim).ToList();
        var after = await lab.WaitFor(
            s => lab.AllRun(s) && s.Resources.All(r => r.Node is { } at && at != victim),
            survivors, Timeout, $"{vm} to run without {victim}", stop).ConfigureAwait(false);
        var recovery = lab.Time.GetElapsedTime(injectedAt);
        var at = after.Resources.Single(r => r.Id == vm).Node;
        var issues = await CheckWrites(vm, stop).ConfigureAwait(false);
        // Wait for the fence first. It would power the host off again and leave it off.
        await lab.WaitFor(
            s => s.Nodes.Any(n => n.Name == victim && n.Condition == "offline"),
            survivors, Timeout, $"{victim} to be proven off", stop).ConfigureAwait(false);
        await lab.Machine(victim).PowerOnAsync(stop).ConfigureAwait(false);
        return (
            new VmRecovery(vm, source, at, recovery),
            FormattableString.Invariant(
                $"{vm} was on its way from {source} to {target} for {moment.TotalSeconds:0.00} s when {victim} lost its power; it ran on {at} {recovery.TotalSeconds:0.00} s later"),
            issues);
    }

    /// <summary>
    /// Waits until the VM runs on the target. Retries a migration that HA aborted, as it may on an overloaded host.
    /// </summary>
    private async Task<(StatusReply Status, int Attempts)> WaitForArrival(
        ResourceId vm, NodeName source, NodeName target, CancellationToken stop)
    {
        for (var attempt = 1; ; attempt++)
        {
            var after = await lab.WaitFor(HasArrivedOrAborted, lab.Plan.Hosts, Timeout, $"{vm} to move to {target}", stop)
                .ConfigureAwait(false);
            var found = after.Resources.Single(r => r.Id == vm);
            if (found.Node == target)
                return (after, attempt);
            if (attempt == MaxAttempts || found.Node != source)
                throw new LabException($"{vm} did not move from {source} to {target}: {found.Reason}.");
            var healthy = await WaitUntilHealthy("all nodes to be online before the move is tried again", stop)
                .ConfigureAwait(false);
            var move = new MoveResource(vm, target, MoveKind.Migrate, "a soak");
            await lab.SubmitUntilCommitted(healthy.CrmNode!.Value, move, stop).ConfigureAwait(false);
        }

        bool HasArrivedOrAborted(StatusReply status) =>
            status.Resources.Any(r => r.Id == vm && r.Actual == "started" && (r.Node == target || r.Reason.Length > 0));
    }

    private Task<StatusReply> WaitUntilHealthy(string what, CancellationToken stop) =>
        lab.WaitFor(IsHealthy, lab.Plan.Hosts, Timeout, what, stop);

    private bool IsHealthy(StatusReply status) =>
        lab.AllRun(status)
        && status.CrmNode is not null
        && status.Nodes.Count(n => n.Condition == "online") == lab.Plan.Nodes.Count();

    private async Task<ImmutableList<string>> CheckWrites(ResourceId vm, CancellationToken stop)
    {
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, ImmutableDictionary<ResourceId, NodeName>.Empty, stop)
            .ConfigureAwait(false);
        var silent = conflicts == 0 && !(await CanaryCheck.WritingGuests(lab, stop).ConfigureAwait(false)).Contains(vm);
        return silent ? canaryIssues.Add($"{vm} is reported as running, but its disk is not being written") : canaryIssues;
    }
}
