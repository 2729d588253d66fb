using System.Collections.Immutable;
using AkkaHa.Devices.Linux.Processes;
using AkkaHa.Lab.Machines;

namespace AkkaHa.Lab.Drills;

/// <summary>Suspends a host until Ceph has fenced its guests, resumes it, and checks that they write nothing.</summary>
internal sealed class SuspendedHostDrill(LabCluster lab, TimeSpan limit)
{
    private const string Method = "SIGSTOP of the whole machine that hosts the CRM; later SIGCONT, its daemon last";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan GuestHeadStart = TimeSpan.FromSeconds(3);

    public async Task<DrillReport> Run(Action<string> progress, CancellationToken stop)
    {
        if (lab.Plan is not { UsesCeph: true, HasFenceDevices: false, HasWatchdogs: false })
            throw new LabException("This drill needs --storage ceph --power none, and no --watchdog.");
        var before = await lab.WaitForVms(stop).ConfigureAwait(false);
        var victim = before.CrmNode!.Value;
        if (before.Resources.All(vm => vm.Node != victim))
            throw new LabException($"{victim} runs no VM. Give --vms at least the number of nodes.");
        await lab.RequireSpare(victim).ConfigureAwait(false);
        var (machine, survivors) = (lab.Machine(victim), lab.Plan.Nodes.Where(node => node != victim).ToList());

        progress($"freezing {victim}");
        var suspendedAt = lab.Time.GetUtcNow();
        await machine.SuspendAsync(stop).ConfigureAwait(false);
        var vms = await FirstWrites.Watch(lab, before, [victim], suspendedAt, Timeout, stop).ConfigureAwait(false);
        var issues = FirstWrites.Missing(vms).ToImmutableList();
        var failover = issues.IsEmpty ? vms.Max(vm => vm.Recovery) : null;
        if (failover > limit)
            issues = issues.Add(FormattableString.Invariant($"the failover took more than {limit.TotalSeconds:0.#} s"));

        progress($"thawing the guests of {victim}");
        ResumeGuests(machine);
        await Task.Delay(GuestHeadStart, lab.Time, stop).ConfigureAwait(false);
        machine.Resume();
        var after = await lab.WaitFor(
            status => lab.AllRun(status) && status.Nodes.Any(node => node.Name == victim && node.Condition == "online"),
            survivors, Timeout, $"{victim} to rejoin", stop).ConfigureAwait(false);
        var owners = after.Resources.ToDictionary(vm => vm.Id, vm => vm.Node!.Value);
        var (conflicts, canaryIssues) = await CanaryCheck.Verify(lab, owners, stop).ConfigureAwait(false);
        var fault = new TimelineEntry(TimeSpan.Zero, "host-frozen", victim.Value, Method);
        var timeline = await Timeline.Collect(lab, survivors, suspendedAt, fault).ConfigureAwait(false);
        return new DrillReport
        {
            Drill = "freeze-host",
            Date = suspendedAt,
            Method = Method,
            Expected = $"every VM of {victim} writes on a survivor; the thawed {victim} writes nothing, and rejoins",
            Hypervisor = lab.Plan.Hypervisor,
            FenceDevice = "none (Ceph's blocklist)",
            Timeline = FirstWrites.AddTo(timeline, vms),
            Vms = vms,
            Failover = failover,
            Conflicts = conflicts,
            Issues = issues.AddRange(canaryIssues),
        };
    }

    // The daemon stays suspended, or it would kill the guests before they try to write.
    private static void ResumeGuests(LabMachine machine)
    {
        var daemon = machine.DaemonPid();
        foreach (var process in machine.Processes().Where(process => process.Id != daemon))
            LibC.Kill(process.Id, LibC.SigCont);
    }
}
